import type { History } from '../../versions/history.ts'

/** The body of a response in RStudio's JSON-RPC. */
export interface Reply {
  readonly result?: unknown
  readonly error?: { readonly code: number; readonly message: string }
}

/** A call of RStudio's page that the front watches. */
export interface Call {
  readonly params: readonly unknown[]
  readonly home: string
  readonly history: History
  readonly log: (line: string) => void
  /** Makes another call in the name of the same page. */
  readonly request: (method: string, params: readonly unknown[]) => Promise<Reply>
  /** Passes the call to R. Returns whether R has reported success. */
  readonly send: () => Promise<boolean>
}

/** Handles a call. Returns the reply for the page, or undefined if the page gets that of R. */
export type Watcher = (call: Call) => Promise<Reply | undefined>

/** Resolves the `~` with which RStudio names the home directory. */
export function inHome(path: string, home: string): string {
  return path.replace(/^~(?=\/|$)/, () => home)
}
