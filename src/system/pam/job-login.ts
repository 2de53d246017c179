/**
 * Node's options for src/system/pam/session.ts. They avoid garbage collection in its short life, because that needs more
 * memory (in MiB), and let `reserveHeap` collect garbage beforehand.
 */
export const SESSION_FLAGS = ['--single-threaded', '--min-semi-space-size=16', '--expose-gc']

/**
 * The prefix of the variables that carry a login's environment until the job has switched to its account. They are
 * numbered from 0 and contain `NAME=value`. The variable with the suffix `COUNT` contains their number.
 */
export const LOGIN_VARIABLE = 'ATELIER_LOGIN_'

/** The descriptor for the reason why a job cannot start. Each line replaces the previous one, and an empty line clears it. */
export const TROUBLE_DESCRIPTOR = 3

/** The file in a job's directory that describes its open PAM session. */
export const SESSION_FILE = 'pam-session'

/** The content of this file, as JSON: everything that another process needs to close the session. */
export interface OpenSession {
  readonly service: string
  readonly user: string
  /** The id of the system boot that the session belongs to. */
  readonly bootId: string
  /** The variables set by PAM's modules, in the form `NAME=value`. */
  readonly environment: readonly string[]
}
