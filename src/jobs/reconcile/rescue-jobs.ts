import { asAtelierError } from '../../errors.ts'
import { jobPlacementWish } from '../held-job.ts'
import type { JobStore } from '../job-store.ts'
import type { RunningJobs } from '../running-jobs.ts'
import type { TakeBackGate } from '../take-back/take-back-jobs.ts'
import type { WorkbenchJob } from '../workbench-job.ts'
import type { ExternalClusters } from '../../launcher/external-clusters.ts'
import type { Log } from '../../log.ts'
import type { Placement } from '../../sessions/placement.ts'
import type { Task } from '../../system/task.ts'

interface RescueJobsParts {
  readonly store: Pick<JobStore, 'lose' | 'move' | 'handOver'>
  readonly gate: Pick<TakeBackGate, 'behind'>
  readonly unfinished: RunningJobs
  readonly nodes: {
    get(name: string): { readonly lostAt: Date | null } | undefined
    readAll(): Promise<void>
  }
  readonly placement: Pick<Placement, 'place'>
  readonly externalClusters: Pick<ExternalClusters, 'isShared' | 'shared'>
  readonly log: Log
}

/**
 * Marks submitted jobs on lost nodes as Lost, and moves the others to different nodes. Any node can
 * do it, and only one handles each job. `TakeOver` handles the jobs on external clusters.
 */
export class RescueJobs implements Task {
  readonly name = 'rescue-jobs'
  readonly period = 2000

  readonly #parts: RescueJobsParts

  constructor(parts: RescueJobsParts) {
    this.#parts = parts
  }

  /** Checks once. Throws DATABASE_UNAVAILABLE. */
  async activate(): Promise<void> {
    if (this.#orphans().length === 0) return
    // A node may have returned in the meantime.
    await this.#parts.nodes.readAll()
    const orphans = this.#orphans()
    const behind = await this.#parts.gate.behind()
    const waiting = orphans.filter(({ submittedAt }) => submittedAt === null)
    // The database may have lost the submission, and only the Launcher of that node knows.
    for (const { id, version, node } of waiting) {
      if (behind.includes(node)) await this.#parts.store.handOver(id, version, null)
    }
    for (const node of new Set(orphans.map((job) => job.node))) {
      const lost = await this.#parts.store.lose(node, this.#parts.externalClusters.shared)
      this.#parts.unfinished.apply(lost)
      if (lost.length > 0) this.#parts.log.warn({ node, jobs: lost.length }, 'marked jobs as lost')
    }
    for (const job of waiting) if (!behind.includes(job.node)) await this.#move(job)
  }

  /** Returns jobs of lost and removed nodes that are not marked as lost yet. */
  #orphans(): readonly WorkbenchJob[] {
    return this.#parts.unfinished.all().filter(({ node, state, cluster }) => {
      if (this.#parts.externalClusters.isShared(cluster)) return false
      const row = this.#parts.nodes.get(node)
      return state !== 'Lost' && (row === undefined || row.lostAt !== null)
    })
  }

  async #move(job: WorkbenchJob): Promise<void> {
    const { id, version, node } = job
    try {
      const moved = await this.#parts.placement.place(
        { ...jobPlacementWish(job), last: node },
        (to) => this.#parts.store.move(id, version, to),
      )
      if (moved === undefined) return
      this.#parts.unfinished.apply([moved])
      this.#parts.log.info({ job: id, from: node, to: moved.node }, 'moved a job to another node')
    } catch (error) {
      if (asAtelierError(error).code !== 'NO_NODE') throw error
    }
  }
}
