import { THINNINGS, type SampleStore } from './history/cluster-sample.ts'
import type { HistoryStore } from './history/history-store.ts'
import type { SessionStore } from '../sessions/session-store.ts'
import type { Session } from '../sessions/session.ts'
import type { Task } from '../system/task.ts'

/** How many days an ended session stays in its owner's list. */
const ENDED_DAYS = 30

interface KeepHistoryDeps {
  readonly samples: Pick<SampleStore, 'thin' | 'prune'>
  readonly history: Pick<HistoryStore, 'prune'>
  readonly sessions: Pick<SessionStore, 'prune'>
  /** Moves what a removed session has saved to its owner's bin. */
  readonly removeState: (session: Session) => Promise<void>
  /** Returns how many days the history is kept. */
  readonly days: () => number
}

/** Merges old samples and deletes expired history. Any node can do it. */
export class KeepHistory implements Task {
  readonly name = 'keep-history'
  readonly period = 15 * 60_000

  readonly #deps: KeepHistoryDeps

  constructor(deps: KeepHistoryDeps) {
    this.#deps = deps
  }

  /** Runs once; repeated runs have no further effect. */
  async run(): Promise<void> {
    for (const thinning of THINNINGS) await this.#deps.samples.thin(thinning)
    await this.#deps.samples.prune(this.#deps.days())
    await this.#deps.history.prune(this.#deps.days())
    const ended = await this.#deps.sessions.prune(Math.min(this.#deps.days(), ENDED_DAYS))
    for (const session of ended) await this.#deps.removeState(session)
  }
}
