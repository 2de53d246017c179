import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Duplex } from 'node:stream'
import type { History } from '../../versions/history.ts'
import type { PageParts } from './page-parts.ts'
import type { Environment } from './protocol.ts'
import type { RunFiles } from './run-files.ts'
import type { SessionState } from './session-state.ts'

/** What serves RStudio's pages and starts R: an RStudio Server, or the front itself. */
export interface Backend {
  respond(request: IncomingMessage, response: ServerResponse): Promise<void>
  readonly upgrade: (request: IncomingMessage, socket: Duplex, head: Buffer) => void
  /** Resolves with an exit code if the backend ends. */
  readonly ended: Promise<number>
  /** Ends the backend, but not R. */
  close(): void
}

/** What a backend is built from. */
export interface BackendDeps {
  /** The path of the session without a trailing slash: `/s/<id>`. */
  readonly prefix: string
  /** The private folder of this run of the session. */
  readonly directory: string
  readonly environment: Environment
  readonly state: SessionState
  readonly history: History
  readonly pageParts: PageParts
  readonly stop: AbortSignal
  readonly log: (line: string) => void
  /** Reports that R has ended unexpectedly. RStudio Server tells its page itself. */
  readonly onCrash: (isKilled: boolean) => void
  /** Writes the files through which this rsession starts. */
  readonly prepare: (start: RSessionStart) => Promise<RunFiles>
}

/** How a backend starts rsession. */
export interface RSessionStart {
  /** The program; null if its place is unknown. */
  readonly rsession: string | null
  /** The variables with which rsession finds R. */
  readonly rVariables: Environment
  /** What to add to the environment of the session. */
  readonly variables?: Environment
}

/** The maximum length of a unix socket's path, in bytes. */
const MAX_SOCKET_PATH_BYTES = 107

/** Throws if RStudio cannot create a socket at this path. */
export function checkSocketPath(path: string): void {
  if (Buffer.byteLength(path) <= MAX_SOCKET_PATH_BYTES) return
  throw new Error(
    `The path of its socket is too long. An administrator must set data.directory to a shorter path: ${path}`,
  )
}
