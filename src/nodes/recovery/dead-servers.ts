import { deadServerSentence } from '../../jobs/job-sentences.ts'
import type { JobStore } from '../../jobs/job-store.ts'
import type { RunningJobs } from '../../jobs/running-jobs.ts'
import type { ExternalClusters } from '../../launcher/external-clusters.ts'
import { afterServerFailure } from '../../sessions/server-failures.ts'
import type { SessionCache } from '../../sessions/session-cache.ts'
import type { SessionStore } from '../../sessions/session-store.ts'
import type { NodeRow, NodeStore } from '../cluster-node.ts'

interface DeadServersDeps {
  readonly nodeStore: Pick<NodeStore, 'markDead'>
  readonly sessionStore: Pick<SessionStore, 'lose' | 'all' | 'update'>
  readonly jobStore: Pick<JobStore, 'lose' | 'unfinished' | 'update'>
  readonly sessionCache: SessionCache
  readonly unfinished: RunningJobs
  readonly externalClusters: Pick<ExternalClusters, 'names' | 'shared'>
}

/** Ends the work of servers that are certainly off. `ResumeSessions` then starts their sessions again. */
export class DeadServers {
  readonly #deps: DeadServersDeps

  constructor(deps: DeadServersDeps) {
    this.#deps = deps
  }

  /** Returns the node; undefined if it has a valid lease or does not exist. Can be repeated after DATABASE_UNAVAILABLE. */
  async declare(name: string): Promise<NodeRow | undefined> {
    const row = await this.#deps.nodeStore.markDead(name)
    if (row === undefined) return undefined
    await this.#endJobs(row)
    await this.#endSessions(row)
    return row
  }

  async #endSessions({ name, renewedAt }: NodeRow): Promise<void> {
    const { sessionStore, sessionCache } = this.#deps
    sessionCache.apply(await sessionStore.lose(name))
    for (const session of await sessionStore.all()) {
      const { id, version, node, state } = session
      if (node !== name || state !== 'Lost') continue
      const ended = await sessionStore.update(id, version, afterServerFailure(session, renewedAt))
      if (ended !== undefined) sessionCache.apply([ended])
    }
  }

  async #endJobs({ name }: NodeRow): Promise<void> {
    const { jobStore, unfinished, externalClusters } = this.#deps
    unfinished.apply(await jobStore.lose(name, externalClusters.shared))
    const reason = deadServerSentence(name)
    for (const { id, version, state, stateAt, cluster } of await jobStore.unfinished(name)) {
      // A plugin's job may still run on another host.
      if (state !== 'Lost' || externalClusters.names.includes(cluster ?? '')) continue
      const ended = await jobStore.update(id, version, {
        state: 'Failed',
        reason,
        endedAt: stateAt,
      })
      if (ended !== undefined) unfinished.apply([ended])
    }
  }
}
