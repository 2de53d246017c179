import {
  emptyReport,
  type TeamReport,
  type UnchangedReason,
} from '../../launcher/service/team-folders.ts'

const REPORT_INTERVAL_MS = 1000
const MAX_EXAMPLES = 5
/** For each reason. Reports are stored with the team, and pages poll them. */
const MAX_PATHS = 100

/** Collects the report of an order, and sends it about once a second. */
export class Progress {
  readonly report = emptyReport()
  readonly #send: (report: TeamReport) => void
  #sentAt = performance.now()

  constructor(send: (report: TeamReport) => void) {
    this.#send = send
  }

  /** Counts an entry as checked. */
  count(): void {
    this.report.checked += 1
    this.sendIfDue()
  }

  /** Lists an entry that keeps other permissions. `below` is its path in a walk. */
  leave(below: string, reason: UnchangedReason): void {
    const { report } = this
    const path = Buffer.from(below.slice(1) || '.', 'latin1').toString()
    if ((report.left += 1) <= MAX_EXAMPLES) report.examples.push(path)
    const known = report.unchanged.find((each) => each.reason === reason)
    if (known === undefined) report.unchanged.push({ reason, count: 1, paths: [path] })
    else if ((known.count += 1) <= MAX_PATHS) known.paths.push(path)
  }

  sendIfDue(): void {
    if (performance.now() - this.#sentAt >= REPORT_INTERVAL_MS) this.send()
  }

  /** Throws if the node has given up the order. */
  send(): void {
    this.#sentAt = performance.now()
    this.#send(this.report)
  }
}
