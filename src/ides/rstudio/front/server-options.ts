import { join } from 'node:path'

/** What the options of a session's RStudio Server depend on. */
interface ServerPlaces {
  readonly user: string
  readonly prefix: string
  readonly socketPath: string
  /** The server's folder for sockets. */
  readonly data: string
  readonly folder: string
  readonly sessionConfig: string
  /** The programs that start rsession and R; null lets the server find them. */
  readonly rsession: string | null
  readonly r: string | null
}

/** Returns the options of rserver by their names. An option with null is left out. */
export function serverOptions(places: ServerPlaces): Readonly<Record<string, string | null>> {
  const { user, prefix, socketPath, data, folder, sessionConfig, rsession, r } = places
  return {
    'server-daemonize': '0',
    'server-user': user,
    'server-working-dir': '/',
    // No authentication, because only this account and the node, which authorizes users, can reach the socket.
    'auth-none': '1',
    'auth-validate-users': '0',
    'auth-minimum-user-id': '0',
    // Disables the timeout that would sign out an inactive page after an hour.
    'auth-timeout-minutes': '0',
    'www-socket': socketPath,
    'www-root-path': prefix,
    'www-frame-origin': 'same',
    'www-verify-user-agent': '0',
    'www-same-site': 'lax',
    'www-thread-pool-size': '2',
    'secure-cookie-key-file': join(folder, 'secure-cookie-key'),
    // RStudio Server makes this folder public, but its parent folder is private.
    'server-data-dir': data,
    'server-pid-file': join(folder, 'rserver.pid'),
    'database-config-file': join(folder, 'database.conf'),
    'rsession-config-file': sessionConfig,
    'rsession-path': rsession,
    'rsession-which-r': r,
  }
}

export const SERVER_OPTIONS = Object.keys(
  serverOptions({
    user: '',
    prefix: '',
    socketPath: '',
    data: '',
    folder: '',
    sessionConfig: '',
    rsession: null,
    r: null,
  }),
)
