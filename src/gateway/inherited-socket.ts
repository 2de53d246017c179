/** The first inherited descriptor, according to sd_listen_fds(3). */
const FIRST_DESCRIPTOR = 3

const VARIABLES = ['LISTEN_FDS', 'LISTEN_PID', 'LISTEN_FDNAMES', 'LISTEN_PIDFDID'] as const

/** A listening socket that was open when this process started. */
export interface InheritedSocket {
  readonly fd: number
}

/**
 * The inherited sockets by purpose. For all but the first, the socket unit sets FileDescriptorName= to
 * the same name.
 */
export interface InheritedSockets {
  /** For browsers and other nodes; it has any other name, or none. */
  readonly main?: InheritedSocket
  readonly redirect?: InheritedSocket
  readonly metrics?: InheritedSocket
  readonly peer?: InheritedSocket
}

/**
 * Returns the sockets that systemd passed to the process `pid`, and removes the variables from
 * `environment`, because child processes must not see them. Throws like `inheritedSockets`.
 */
export function takeInheritedSockets(
  environment: Record<string, string | undefined>,
  pid: number,
): InheritedSockets {
  try {
    return inheritedSockets(environment, pid)
  } finally {
    for (const name of VARIABLES) delete environment[name]
  }
}

/**
 * Returns the sockets that the environment describes (sd_listen_fds(3)); none if they are for
 * another process. Throws if two sockets have the same purpose, or if a value is not a number.
 */
export function inheritedSockets(
  environment: Readonly<Record<string, string | undefined>>,
  pid: number,
): InheritedSockets {
  const { LISTEN_PID, LISTEN_FDS, LISTEN_FDNAMES } = environment
  // A unit may clear the variables with Environment=LISTEN_PID=, which leaves them empty.
  if (!LISTEN_PID || !LISTEN_FDS) return {}
  if (number('LISTEN_PID', LISTEN_PID) !== pid) return {}
  const names = LISTEN_FDNAMES?.split(':') ?? []
  const sockets: { -readonly [Purpose in keyof InheritedSockets]: InheritedSocket } = {}
  for (let index = 0; index < number('LISTEN_FDS', LISTEN_FDS); index++) {
    const purpose = purposeOf(names[index])
    if (sockets[purpose] !== undefined) throw new Error(twice(purpose, names))
    sockets[purpose] = { fd: FIRST_DESCRIPTOR + index }
  }
  return sockets
}

/**
 * Returns the missing configuration keys for inherited sockets. Without them, clients of those
 * sockets would wait forever.
 */
export function missingKeys(
  { redirect, metrics }: InheritedSockets,
  config: {
    readonly server: { readonly redirect_port?: number | undefined }
    readonly metrics: { readonly port?: number | undefined }
  },
): readonly string[] {
  return [
    ...(redirect && config.server.redirect_port === undefined ? ['server.redirect_port'] : []),
    ...(metrics && config.metrics.port === undefined ? ['metrics.port'] : []),
  ]
}

function purposeOf(name: string | undefined): keyof InheritedSockets {
  return name === 'redirect' || name === 'metrics' || name === 'peer' ? name : 'main'
}

function twice(purpose: keyof InheritedSockets, names: readonly string[]): string {
  const given = names.length === 0 ? '' : ` (${names.join(', ')})`
  const what = purpose === 'main' ? 'browsers' : purpose
  return `systemd passed more than one socket for ${what}${given}. Use one ListenStream= per socket unit, and set FileDescriptorName=redirect or FileDescriptorName=metrics in the units for redirect_port and metrics.port.`
}

function number(name: string, text: string): number {
  if (/^\d{1,9}$/.test(text)) return Number(text)
  throw new Error(
    `${name} must be a number, but is ${JSON.stringify(text)}. systemd sets it for a socket unit.`,
  )
}
