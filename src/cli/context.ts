import type { SendHandle } from 'node:child_process'
import type { Readable, Writable } from 'node:stream'

/** What commands need from their process. Only main accesses the process itself. */
export interface CliContext {
  readonly version: string
  /** The program's entry file and the Node that runs it, to start child processes. */
  readonly script: string
  readonly execPath: string
  /** The folder with the built pages. */
  readonly webDirectory: string
  readonly environment: NodeJS.ProcessEnv
  /** The account that this process runs as. */
  readonly account: { readonly name: string; readonly home: string; readonly root: boolean }
  readonly stdin: Readable
  readonly stdout: Output & Writable
  readonly stderr: Output
  /** The channel to the `atelier start` that started this process, if there is one. */
  readonly parent: ParentChannel | undefined
  /**
   * Returns a signal that SIGTERM, SIGINT, a closed terminal and the death of the parent process abort. SIGHUP calls
   * `onHangUp` if it is set, unless the terminal is closing.
   */
  stopSignal(onHangUp?: () => void): AbortSignal
}

export interface Output {
  readonly isTTY?: boolean
  write(text: string | Buffer): unknown
}

/** The channel between a process and the `atelier start` that supervises it. */
export interface ParentChannel {
  send(message: object, handle?: SendHandle): void
  /** Calls `listener` with each message, including those that arrived before this call. */
  onMessage(listener: (message: unknown, handle: unknown) => void): void
}
