import type { Task } from '../system/task.ts'

interface ReportMissedHintsDeps {
  /** Returns how many statements of this node have failed so far. */
  readonly failures: () => number
  /** Asks all nodes to read everything again. Throws DATABASE_UNAVAILABLE. */
  readonly report: () => Promise<unknown>
}

/**
 * Reports that this node may have made changes without their hints. A hint follows its commit, so it is lost if the
 * connection or the process ends between the two.
 */
export class ReportMissedHints implements Task {
  readonly name = 'report-missed-hints'
  readonly period = 2000
  readonly #deps: ReportMissedHintsDeps
  /** The number of failures at the last report. The first run reports for the previous process. */
  #reported: number | undefined

  constructor(deps: ReportMissedHintsDeps) {
    this.#deps = deps
  }

  /** Reports once if a statement has failed since the last report. */
  async run(): Promise<void> {
    const failures = this.#deps.failures()
    if (failures === this.#reported) return
    try {
      await this.#deps.report()
      this.#reported = failures
    } catch {
      // The database logs its outage itself.
    }
  }
}
