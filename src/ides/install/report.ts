import type { Log } from '../../log.ts'
import { HEARTBEAT_MS, type InstallState, writeInstallState } from './state.ts'
import type { InstallProgress } from './steps.ts'

/** Reports the progress of an installation to its caller and, through the family's state file, to other processes. */
export class InstallReport {
  readonly #deps
  readonly #heartbeatMs: number
  #last = ''
  #writes: Promise<void> = Promise.resolve()
  #heartbeat: NodeJS.Timeout | undefined

  constructor(options: {
    file: string
    log: Log
    report: (progress: InstallProgress) => void
    heartbeatMs?: number
  }) {
    this.#deps = options
    this.#heartbeatMs = options.heartbeatMs ?? HEARTBEAT_MS
  }

  /** Reports progress if it has changed. Until `end`, the state file is written regularly, which shows that we work. */
  progress(progress: InstallProgress): void {
    const reported = JSON.stringify(progress)
    if (reported === this.#last) return
    this.#last = reported
    this.#deps.report(progress)
    const state = { state: 'installing', ...progress, message: null, mend: null } as const
    this.#write(state)
    clearInterval(this.#heartbeat)
    this.#heartbeat = setInterval(() => this.#write(state), this.#heartbeatMs).unref()
  }

  /** Reports the result, and resolves when it is in the state file. */
  async end(outcome: { message: string; mend: string } | 'installed'): Promise<void> {
    clearInterval(this.#heartbeat)
    const nothing = { step: null, percent: null, message: null, mend: null }
    this.#write(
      outcome === 'installed'
        ? { ...nothing, state: 'installed' }
        : { ...nothing, state: 'failed', message: outcome.message, mend: outcome.mend },
    )
    await this.#writes
  }

  #write(state: Omit<InstallState, 'time'>): void {
    const time = new Date().toISOString()
    this.#writes = this.#writes
      .then(() => writeInstallState(this.#deps.file, { ...state, time }))
      .catch((error: unknown) => {
        this.#deps.log.warn({ err: error }, 'cannot write the state of an installation')
      })
  }
}
