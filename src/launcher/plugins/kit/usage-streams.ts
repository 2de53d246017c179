import type { RequestOf } from '../../service/plugin-requests.ts'
import { RESPONSE } from '../../service/protocol.ts'
import { type ResponseWriter, Subscribers } from './responses.ts'
import { type JobRecord, requireRunning } from './job-record.ts'

type Job = Pick<JobRecord, 'id' | 'user'>

/** Sends figures of the protocol to the streams about a job. */
export type ReportUsage = (job: Job, usage: object) => Promise<void>

export interface UsageMeter {
  /** Begins to measure a job, unless it does. Throws a PluginError if it cannot. */
  start(id: string, report: ReportUsage): void | Promise<void>
  /** Called when the last stream about a job has closed. */
  release?(id: string): void
  stop(): void
}

export class UsageStreams {
  readonly #responses: ResponseWriter
  readonly #meter: UsageMeter
  readonly #subscribers = new Subscribers()

  constructor(responses: ResponseWriter, meter: UsageMeter) {
    this.#responses = responses
    this.#meter = meter
  }

  /** Throws a PluginError if the job does not run, or cannot be measured. */
  async open(request: RequestOf<7>, job: JobRecord): Promise<void> {
    requireRunning(job)
    this.#subscribers.add(request)
    try {
      await this.#meter.start(job.id, (each, usage) =>
        this.#send(each, { ...usage, complete: false }),
      )
    } catch (error) {
      this.close(request)
      throw error
    }
  }

  close({ requestId }: RequestOf<7>): void {
    const id = this.#subscribers.delete(requestId)
    if (id !== undefined) this.#release(id)
  }

  /** Ends the streams about a job that has ended. */
  async end(job: Job): Promise<void> {
    const sent = this.#send(job, { complete: true })
    this.#subscribers.deleteJob(job.id)
    this.#release(job.id)
    await sent
  }

  #send(job: Job, fields: object): Promise<void> {
    const answer = { messageType: RESPONSE.usage, ...fields }
    return this.#responses.sendToAll(this.#subscribers.sequences(job), answer)
  }

  #release(id: string): void {
    if (!this.#subscribers.has(id)) this.#meter.release?.(id)
    if (this.#subscribers.isEmpty) this.#meter.stop()
  }
}
