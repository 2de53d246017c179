import type { Log } from '../../../../log.ts'
import { formatCount } from '../../../../system/formats/format-count.ts'
import type { GpuReport } from '../../../gpu-report.ts'
import { GPU_LIMIT, type ResourceLimit } from '../../../service/job.ts'
import { invalidRequest, PLUGIN_ERROR, PluginError } from '../../../service/plugin-error.ts'
import type { Assignment, JobDirectory } from '../job-directory.ts'
import type { DeviceCgroups } from './device-cgroups.ts'
import type { GpuWatch } from './gpu-watch.ts'
import type { Gpu } from './nvidia-smi.ts'

interface GpuAssignmentsDeps {
  /** Without it, all GPUs are denied to all jobs, because another plugin of this server assigns them. */
  readonly watch:
    | Pick<GpuWatch, 'gpus' | 'problem' | 'start' | 'stop' | 'refreshOrGiveUp'>
    | undefined
  readonly cgroups: Pick<DeviceCgroups, 'confine' | 'problem' | 'isInUse' | 'removeOthers'>
  readonly log: Log
}

/**
 * Gives whole GPUs to jobs. Only this class decides which job has which GPU; the counts of the nodes are estimates. Each
 * job's directory has its assignment, so the next plugin continues with the same ones.
 */
export class GpuAssignments {
  readonly #deps: GpuAssignmentsDeps
  readonly #byJob = new Map<string, Assignment>()
  #alive: () => ReadonlySet<string> | undefined = () => undefined
  #denyProblem: string | null = null

  constructor(deps: GpuAssignmentsDeps) {
    this.#deps = deps
  }

  /** `alive` returns the ids of the jobs that have not ended; undefined while some may be unknown. */
  async start(alive: () => ReadonlySet<string> | undefined): Promise<void> {
    this.#alive = alive
    this.#denyProblem = this.#deps.cgroups.problem()
    if (this.#denyProblem !== null) {
      const text = 'The kernel cannot deny GPUs, so only CUDA_VISIBLE_DEVICES separates jobs'
      this.#deps.log.error({ problem: this.#denyProblem }, text)
    }
    await this.#deps.watch?.start()
  }

  stop(): void {
    this.#deps.watch?.stop()
  }

  /** Records the assignment of a job, also of one that an earlier plugin has started. */
  hold(id: string, assignment: Assignment | undefined): void {
    if (assignment !== undefined) this.#byJob.set(id, assignment)
  }

  /** Reads the cards again if a job would get some, because the job before it may have broken one. Throws as `choose` does. */
  async checkCards(limits: readonly ResourceLimit[]): Promise<void> {
    if (this.choose(limits).length > 0) await this.#deps.watch?.refreshOrGiveUp()
  }

  /**
   * Returns the free GPUs for a job with these limits. Call `give` before the next await, so that no other job gets
   * them. Throws a PluginError, with the code `gpusInUse` if a later attempt may succeed.
   */
  choose(limits: readonly ResourceLimit[]): readonly Gpu[] {
    const wanted = wantedGpus(limits)
    if (wanted === 0) return []
    const { gpus = [], problem = null } = this.#deps.watch ?? {}
    if (problem !== null || this.#alive() === undefined) {
      const message = 'The server cannot assign GPUs at the moment. Please tell an administrator.'
      throw new PluginError(PLUGIN_ERROR.gpusInUse, message)
    }
    if (wanted > gpus.length) {
      const message = `This server has ${formatCount(gpus.length, 'GPU')} for this cluster, so it cannot assign ${wanted}.`
      throw invalidRequest(message)
    }
    const holders = this.#holders()
    const free = gpus.filter(({ uuid, fault }) => fault === undefined && !holders.has(uuid))
    if (free.length >= wanted) return free.slice(0, wanted)
    throw new PluginError(PLUGIN_ERROR.gpusInUse, 'Waiting until a GPU of the server is free.')
  }

  /** Gives the chosen GPUs to a job that has its other cgroups, and denies the others if the kernel can. Throws an Error. */
  give(id: string, gpus: readonly Gpu[], directory: Pick<JobDirectory, 'assign'>): void {
    const [uuids, minors] = [gpus.map(({ uuid }) => uuid), gpus.map(({ minor }) => minor)]
    const isConfined = this.#denyProblem === null
    directory.assign(uuids, isConfined ? this.#deps.cgroups.confine(id, minors) : undefined)
    this.hold(id, { uuids, isConfined })
  }

  /** Returns how busy a job's GPUs are, in percent of one; null if that is unknown, and undefined if it has none. */
  percentOf(id: string): number | null | undefined {
    const { uuids = [] } = this.#byJob.get(id) ?? {}
    if (uuids.length === 0) return undefined
    const { gpus = [] } = this.#deps.watch ?? {}
    const known = uuids.flatMap((own) => gpus.find(({ uuid }) => uuid === own)?.percent ?? [])
    return known.length < uuids.length ? null : known.reduce((sum, percent) => sum + percent)
  }

  /** Returns the GPUs with their holders; undefined if this plugin assigns none. */
  report(): GpuReport | undefined {
    const { watch } = this.#deps
    if (watch === undefined) return undefined
    const holders = this.#holders()
    const alive = [...(this.#alive() ?? [])]
    return {
      devices: watch.gpus.map((gpu) => ({
        ...gpu,
        jobId: holders.get(gpu.uuid) ?? null,
      })),
      readProblem: watch.problem,
      denyProblem: this.#denyProblem,
      unconfined: alive.filter((id) => this.#byJob.get(id)?.isConfined !== true).length,
    }
  }

  /** Forgets jobs that have ended, and removes cgroups that an interrupted submission has left. */
  cleanUp(): void {
    this.#release()
    const alive = this.#alive()
    if (alive !== undefined) this.#deps.cgroups.removeOthers(alive)
  }

  /** Returns the ids of jobs by the UUIDs of their GPUs. */
  #holders(): ReadonlyMap<string, string> {
    this.#release()
    return new Map([...this.#byJob].flatMap(([id, { uuids }]) => uuids.map((uuid) => [uuid, id])))
  }

  // A process that hangs in the driver survives SIGKILL and the end of its job, and still has the GPU.
  #release(): void {
    const alive = this.#alive()
    for (const id of this.#byJob.keys()) {
      if (alive?.has(id) === false && !this.#deps.cgroups.isInUse(id)) this.#byJob.delete(id)
    }
  }
}

function wantedGpus(limits: readonly ResourceLimit[]): number {
  const { value = '0' } = limits.findLast(({ type }) => type === GPU_LIMIT) ?? {}
  if (/^\d{1,4}$/.test(value)) return Number(value)
  throw invalidRequest(`The resource limit ${GPU_LIMIT} must be a whole number.`)
}
