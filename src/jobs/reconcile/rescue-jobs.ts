import { asAtelierError } from '../../errors.ts'
import { jobPlacementRequest } from '../held-job.ts'
import type { JobStore } from '../job-store.ts'
import type { RunningJobs } from '../running-jobs.ts'
import type { TakeBackGate } from '../take-back/take-back-jobs.ts'
import type { WorkbenchJob } from '../workbench-job.ts'
import type { ExternalClusters } from '../../launcher/external-clusters.ts'
import type { Log } from '../../log.ts'
import type { Placement } from '../../placement/placement.ts'
import type { Task } from '../../system/task.ts'

interface RescueJobsDeps {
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

  readonly #deps: RescueJobsDeps

  constructor(deps: RescueJobsDeps) {
    this.#deps = deps
  }

  /** Checks once. Throws DATABASE_UNAVAILABLE. */
  async run(): Promise<void> {
    if (this.#orphans().length === 0) return
    // A node may have returned in the meantime.
    await this.#deps.nodes.readAll()
    const orphans = this.#orphans()
    const behind = await this.#deps.gate.behind()
    const waiting = orphans.filter(({ submittedAt }) => submittedAt === null)
    // The database may have lost the submission, and only the Launcher of that node knows.
    for (const { id, version, node } of waiting) {
      if (behind.includes(node)) await this.#deps.store.handOver(id, version, null)
    }
    for (const node of new Set(orphans.map((job) => job.node))) {
      const lost = await this.#deps.store.lose(node, this.#deps.externalClusters.shared)
      this.#deps.unfinished.apply(lost)
      if (lost.length > 0) this.#deps.log.warn({ node, jobs: lost.length }, 'marked jobs as lost')
    }
    for (const job of waiting) if (!behind.includes(job.node)) await this.#move(job)
  }

  /** Returns jobs of lost and removed nodes that are not marked as lost yet. */
  #orphans(): readonly WorkbenchJob[] {
    return this.#deps.unfinished.all().filter(({ node, state, cluster }) => {
      if (this.#deps.externalClusters.isShared(cluster)) return false
      const row = this.#deps.nodes.get(node)
      return state !== 'Lost' && (row === undefined || row.lostAt !== null)
    })
  }

  async #move(job: WorkbenchJob): Promise<void> {
    const { id, version, node } = job
    try {
      const moved = await this.#deps.placement.place(
        { ...jobPlacementRequest(job), last: node },
        (to) => this.#deps.store.move(id, version, to),
      )
      if (moved === undefined) return
      this.#deps.unfinished.apply([moved])
      this.#deps.log.info({ job: id, from: node, to: moved.node }, 'moved a job to another node')
    } catch (error) {
      if (asAtelierError(error).code !== 'NO_NODE') throw error
    }
  }
}
