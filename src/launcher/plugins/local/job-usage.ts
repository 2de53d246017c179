import type { Log } from '../../../log.ts'
import { BackgroundPrograms } from '../kit/background-programs.ts'
import type { GpuAssignments } from './gpus/assignments.ts'
import type { LocalJob } from './job.ts'
import type { LocalJobs } from './jobs.ts'
import {
  cpuPercent,
  cpuSeconds,
  type Process,
  readMemory,
  type UsageSample,
} from '../kit/processes.ts'
import { measureTerminals } from '../kit/terminal-programs.ts'
import type { ReportUsage, UsageMeter } from '../kit/usage-streams.ts'

const MEGABYTE = 1_048_576

interface JobUsageDeps {
  readonly jobs: LocalJobs
  readonly gpus?: Pick<GpuAssignments, 'percentOf'> | undefined
  /** The time between two reports, in ms. */
  readonly interval: number
  readonly log: Log
}

/** Measures all running jobs together, so that it reads the process list once. */
export class JobUsage implements UsageMeter {
  readonly #deps: JobUsageDeps
  #samples = new Map<string, UsageSample>()
  readonly #background = new WeakMap<LocalJob, BackgroundPrograms>()
  #timer: NodeJS.Timeout | undefined

  constructor(deps: JobUsageDeps) {
    this.#deps = deps
  }

  start(_id: string, report: ReportUsage): void {
    if (this.#timer !== undefined) return
    this.#timer = setInterval(() => void this.#send(report), this.#deps.interval).unref()
    // CPU usage needs two measurements. This is the first one.
    this.#measure()
  }

  stop(): void {
    clearInterval(this.#timer)
    this.#timer = undefined
    this.#samples.clear()
  }

  async #send(report: ReportUsage): Promise<void> {
    try {
      for (const [job, usage] of this.#measure()) await report(job.record, usage)
    } catch (error) {
      this.#deps.log.warn({ err: error }, 'Cannot report the resource usage of jobs')
    }
  }

  #measure(): Map<LocalJob, object> {
    const earlier = this.#samples
    this.#samples = new Map()
    const running = [...this.#deps.jobs.running()]
    return new Map(
      running.map(([job, processes]) => [
        job,
        this.#usage(job, processes, earlier.get(job.record.id)),
      ]),
    )
  }

  #usage(job: LocalJob, processes: readonly Process[], before: UsageSample | undefined): object {
    const { id } = job.record
    const now = { at: performance.now(), cpuSeconds: job.cpuSeconds ?? cpuSeconds(processes) }
    this.#samples.set(id, now)
    const memory = processes.map(({ pid }) => readMemory(pid))
    const megabytes = (kind: 'residentBytes' | 'virtualBytes') =>
      memory.reduce((sum, each) => sum + each[kind], 0) / MEGABYTE
    const together = job.memory
    const heldBytes = job.heldMemory
    // This also reaches jobs without a cgroup, and processes that were just starting at the last call.
    job.yieldAboveRequest(heldBytes ?? megabytes('residentBytes') * MEGABYTE)
    const background = this.#background.get(job) ?? new BackgroundPrograms()
    this.#background.set(job, background)
    return {
      cpuPercent: cpuPercent(before ?? now, now),
      cpuTime: now.cpuSeconds,
      // The cgroup counts pages that several processes share only once.
      residentMemory: together === undefined ? megabytes('residentBytes') : together / MEGABYTE,
      virtualMemory: megabytes('virtualBytes'),
      heldBytes,
      peakBytes: memory.reduce((largest, { peakBytes }) => Math.max(largest, peakBytes), 0),
      memoryKills: job.memoryKills,
      ...measureTerminals(processes, background.find(processes)),
      gpuPercent: this.#deps.gpus?.percentOf(id),
    }
  }
}
