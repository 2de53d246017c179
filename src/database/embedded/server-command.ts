import { Buffer } from 'node:buffer'

/** Maximum path length of a unix socket in bytes: `sun_path` of unix(7) without its final NUL. */
const MAX_SOCKET_PATH_BYTES = 107

/** Settings for a small server that only one machine uses. */
const SETTINGS = {
  listen_addresses: '',
  port: '5432',
  unix_socket_permissions: '0700',
  max_connections: '100',
  shared_buffers: '64MB',
  min_wal_size: '32MB',
  max_wal_size: '512MB',
  io_method: 'sync',
  jit: 'off',
  log_checkpoints: 'off',
  log_line_prefix: '%m [%p] %q%a ',
  log_timezone: 'UTC',
  timezone: 'UTC',
} as const

/**
 * Returns the command line of the built-in server, which also identifies a server from an earlier
 * process.
 */
export function serverCommand(postgres: string, data: string, socket: string): readonly string[] {
  const settings = Object.entries({ ...SETTINGS, unix_socket_directories: socket })
  return [postgres, '-D', data, ...settings.flatMap(([key, value]) => ['-c', `${key}=${value}`])]
}

/** Throws an Error if the path of a unix socket in `directory` would be too long. */
export function assertSocketFits(directory: string): void {
  const length = Buffer.byteLength(`${directory}/.s.PGSQL.${SETTINGS.port}`)
  if (length >= MAX_SOCKET_PATH_BYTES) {
    throw new Error(
      `The path of the database socket below ${directory} has ${length} bytes, which is too long for a unix socket. ` +
        'Choose a shorter data.directory, or set database.url.',
    )
  }
}
