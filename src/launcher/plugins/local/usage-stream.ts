import type { Log } from '../../../log.ts'
import { PLUGIN_ERROR, PluginError } from '../../service/plugin-error.ts'
import type { RequestOf } from '../../service/plugin-requests.ts'
import { RESPONSE } from '../../service/protocol.ts'
import { type Answer, type Answers, Subscribers } from '../kit/answers.ts'
import type { JobRecord } from '../kit/job-record.ts'
import type { LocalJob } from './job.ts'
import type { LocalJobs } from './jobs.ts'
import {
  countTerminalPrograms,
  cpuPercent,
  cpuSeconds,
  type Process,
  readMemory,
  type UsageSample,
} from '../kit/processes.ts'

const MEGABYTE = 1_048_576

/** Streams the resource usage of running jobs while there are subscribers. It reads the process list once for all jobs. */
export class UsageStream {
  readonly #jobs: LocalJobs
  readonly #answers: Answers
  readonly #interval: number
  readonly #log: Log
  readonly #subscribers = new Subscribers()
  readonly #samples = new Map<string, UsageSample>()
  #timer: NodeJS.Timeout | undefined

  /** `interval` is the time between two reports, in ms. */
  constructor(options: { jobs: LocalJobs; answers: Answers; interval: number; log: Log }) {
    this.#jobs = options.jobs
    this.#answers = options.answers
    this.#interval = options.interval
    this.#log = options.log
  }

  /** Opens or closes the stream of a request. Throws a PluginError if the job is not running. */
  handle(request: RequestOf<7>): void {
    if (request.cancel) {
      this.#subscribers.delete(request.requestId)
      return this.#stopIfUnused()
    }
    if (this.#jobs.find(request).record.status !== 'Running') {
      throw new PluginError(PLUGIN_ERROR.jobNotRunning, 'The job is not running.')
    }
    this.#subscribers.add(request)
    if (this.#timer !== undefined) return
    this.#timer = setInterval(() => void this.#send(), this.#interval).unref()
    // CPU usage needs two measurements. This is the first one.
    this.#measure()
  }

  /** Ends the streams of a job that has ended. */
  async end(job: Pick<JobRecord, 'id' | 'user'>): Promise<void> {
    const sequences = this.#subscribers.sequences(job)
    this.#subscribers.deleteJob(job.id)
    this.#samples.delete(job.id)
    this.#stopIfUnused()
    await this.#answers.sendToAll(sequences, { messageType: RESPONSE.usage, complete: true })
  }

  /** Stops all measurements. */
  stop(): void {
    clearInterval(this.#timer)
    this.#timer = undefined
    this.#samples.clear()
  }

  #stopIfUnused(): void {
    if (this.#subscribers.isEmpty) this.stop()
  }

  async #send(): Promise<void> {
    try {
      for (const [job, usage] of this.#measure()) {
        await this.#answers.sendToAll(this.#subscribers.sequences(job.record), usage)
      }
    } catch (error) {
      this.#log.warn({ err: error }, 'Cannot report the resource usage of jobs')
    }
  }

  #measure(): Map<LocalJob, Answer> {
    const running = [...this.#jobs.running()]
    return new Map(running.map(([job, processes]) => [job, this.#usage(job, processes)]))
  }

  #usage(job: LocalJob, processes: readonly Process[]): Answer {
    const { id } = job.record
    const now = { at: performance.now(), cpuSeconds: cpuSeconds(processes) }
    const before = this.#samples.get(id) ?? now
    this.#samples.set(id, now)
    const memory = processes.map(({ pid }) => readMemory(pid))
    const megabytes = (kind: 'residentBytes' | 'virtualBytes') =>
      memory.reduce((sum, each) => sum + each[kind], 0) / MEGABYTE
    const together = job.memory
    return {
      messageType: RESPONSE.usage,
      cpuPercent: cpuPercent(before, now),
      cpuTime: now.cpuSeconds,
      // The cgroup counts pages that several processes share only once.
      residentMemory: together === undefined ? megabytes('residentBytes') : together / MEGABYTE,
      virtualMemory: megabytes('virtualBytes'),
      terminalPrograms: countTerminalPrograms(processes),
      complete: false,
    }
  }
}
