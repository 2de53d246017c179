import type { Log } from '../../../log.ts'
import { listProcesses, type Process, readJobDirectory, sweep } from '../kit/processes.ts'
import type { TrackingCgroups } from './tracking-cgroups.ts'

interface OrphansDeps {
  /** The folder with the private directories of our jobs, which distinguishes them from jobs of other Ateliers. */
  readonly root: string
  readonly tracking: TrackingCgroups
  /** Returns the ids of all jobs that may have processes; undefined if that is unknown or no longer our responsibility. */
  readonly liveJobIds: () => ReadonlySet<string> | undefined
  readonly log: Log
}

/** Kills leftover processes of our jobs, whose job has ended or whose directory is gone. */
export class Orphans {
  readonly #deps: OrphansDeps
  #sweeping: Promise<void> | undefined

  constructor(deps: OrphansDeps) {
    this.#deps = deps
  }

  /** Stops leftover processes, first with SIGTERM, and removes their cgroups. Never throws. */
  sweep(): Promise<void> {
    this.#sweeping ??= this.#sweep()
      .catch((error: unknown) =>
        this.#deps.log.error({ err: error }, 'Cannot stop leftover processes'),
      )
      .finally(() => (this.#sweeping = undefined))
    return this.#sweeping
  }

  /** Returns whether there are leftover processes now. */
  exist(): boolean {
    return this.#find().length > 0
  }

  async #sweep(): Promise<void> {
    const found = this.#find()
    if (found.length > 0) {
      const processes = found.map(({ pid, jobId, command }) => ({ pid, job: jobId, command }))
      this.#deps.log.warn({ processes }, 'Stopping leftover processes of ended jobs')
      const remaining = await sweep(this.#find, 'SIGTERM', async () => {
        await Promise.all(this.#strays().map((folder) => this.#deps.tracking.kill(folder)))
      })
      if (remaining.length > 0)
        this.#deps.log.error({ pids: remaining }, 'Cannot kill all leftover processes')
    }
    for (const folder of this.#strays()) this.#deps.tracking.remove(folder)
  }

  readonly #find = (): Process[] => {
    const wanted = this.#deps.liveJobIds()
    if (wanted === undefined) return []
    const confined = new Set(this.#strays().flatMap((folder) => this.#deps.tracking.pids(folder)))
    return listProcesses().filter(
      (process) => confined.has(process.pid) || isOrphan(process, wanted, this.#deps.root),
    )
  }

  #strays(): readonly string[] {
    const wanted = this.#deps.liveJobIds()
    return wanted === undefined ? [] : this.#deps.tracking.strays(wanted)
  }
}

/**
 * Checks the environment, which any user can set. Processes of root never count, because root has no jobs and may have
 * inherited the variable.
 */
function isOrphan(
  { pid, uid, jobId }: Process,
  wanted: ReadonlySet<string>,
  root: string,
): boolean {
  if (jobId === undefined || uid === 0 || wanted.has(jobId)) return false
  return readJobDirectory(pid) === `${root}/${jobId}`
}
