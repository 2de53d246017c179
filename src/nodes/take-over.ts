import type { Membership } from '../../cluster/index.ts'
import type { JobStore } from '../jobs/job-store.ts'
import type { RunningJobs } from '../jobs/running-jobs.ts'
import type { ExternalClusters } from '../launcher/external-clusters.ts'
import type { Log } from '../log.ts'
import type { Task } from '../system/task.ts'
import type { SessionCache } from '../sessions/session-cache.ts'
import { takesSessions } from '../placement/placement-strategies.ts'
import type { SessionStore } from '../sessions/session-store.ts'
import { isFinal } from '../placement/session-state.ts'
import type { KnownNodes } from './known-nodes.ts'

interface TakeOverDeps {
  readonly node: string
  readonly nodes: Pick<KnownNodes, 'get' | 'readAll'>
  readonly membership: Pick<Membership, 'members'>
  readonly clusters: Pick<ExternalClusters, 'isShared' | 'shared'>
  readonly sessions: Pick<SessionStore, 'takeOver'>
  readonly jobs: Pick<JobStore, 'takeOver'>
  readonly sessionCache: SessionCache
  readonly unfinished: RunningJobs
  readonly log: Log
}

/**
 * Takes over the management of sessions and jobs on external clusters whose node is lost or removed.
 * They run elsewhere and continue, so only the node in their rows changes. If the old node returns,
 * it reads the rows and no longer manages them.
 */
export class TakeOver implements Task {
  readonly name = 'take-over'
  readonly period = 2000
  readonly #deps: TakeOverDeps

  constructor(deps: TakeOverDeps) {
    this.#deps = deps
  }

  /** Takes this node's share of them. Throws DATABASE_UNAVAILABLE. */
  async run(): Promise<void> {
    const { node, nodes, membership, clusters, sessions, jobs, sessionCache, unfinished } =
      this.#deps
    if (this.#left().length === 0) return
    // A node may have returned in the meantime.
    await nodes.readAll()
    const takers = membership.members().filter(takesSessions)
    // Draining nodes take part only if there are no others.
    if (takers.length > 0 && !takers.some(({ name }) => name === node)) return
    for (const from of new Set(this.#left())) {
      const count = this.#left().filter((each) => each === from).length
      const share = { from, to: node, most: Math.ceil(count / Math.max(1, takers.length)) }
      const taken = await sessions.takeOver(share)
      const takenJobs = await jobs.takeOver({ ...share, clusters: clusters.shared })
      sessionCache.apply(taken)
      unfinished.apply(takenJobs)
      if (taken.length + takenJobs.length === 0) continue
      const counts = { sessions: taken.length, jobs: takenJobs.length }
      this.#deps.log.info({ from, ...counts }, 'took over sessions and jobs on external clusters')
    }
  }

  /** Returns the node of each session and job that needs another one. */
  #left(): readonly string[] {
    const { nodes, clusters, sessionCache, unfinished } = this.#deps
    return [
      ...sessionCache.all().filter(({ cluster, state }) => cluster !== null && !isFinal(state)),
      ...unfinished.all().filter(({ cluster }) => clusters.isShared(cluster)),
    ].flatMap(({ node }) => {
      const row = nodes.get(node)
      return row === undefined || row.lostAt !== null ? [node] : []
    })
  }
}
