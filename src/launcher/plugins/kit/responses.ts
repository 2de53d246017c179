import { once } from 'node:events'
import { hostname } from 'node:os'
import type { Writable } from 'node:stream'
import { errorMessage } from '../../../errors.ts'
import { encodeFrame, MAX_MESSAGE_BYTES } from '../../service/frames.ts'
import { onlyFields } from '../../service/job.ts'
import { PLUGIN_ERROR, PluginError } from '../../service/plugin-error.ts'
import type { RequestOf } from '../../service/plugin-requests.ts'
import { RESPONSE } from '../../service/protocol.ts'
import { type JobRecord, maySee } from './job-record.ts'

/** A response without its ids. */
export interface PluginResponse {
  readonly messageType: number
  readonly [field: string]: unknown
}

/** A request in a response for several requests, with the number of the response for that request. */
interface Sequence {
  readonly requestId: number
  readonly seqId: number
}

export class ResponseWriter {
  readonly #output: Writable
  #nextId = 0
  #drained: Promise<unknown> | undefined

  constructor({ output }: { output: Writable }) {
    this.#output = output
    // Ignored, because our input ends too if the Launcher exits.
    output.on('error', () => {})
  }

  /**
   * Responds to one request. Resolves when there is room for more output. Throws a ProtocolError if the response is too
   * large.
   */
  async send(requestId: number, response: PluginResponse): Promise<void> {
    await this.#write({ ...response, requestId, responseId: this.#nextId++ })
  }

  /** Responds to a heartbeat, or sends a message without a request. Both ids are 0 and not counted. */
  async sendUnrequested(message: PluginResponse): Promise<void> {
    await this.#write({ ...message, requestId: 0, responseId: 0 })
  }

  /** Sends the same response to several streams. */
  async sendToAll(sequences: readonly Sequence[], response: PluginResponse): Promise<void> {
    if (sequences.length > 0) await this.send(0, { ...response, sequences })
  }

  async fail(requestId: number, error: unknown): Promise<void> {
    const known = error instanceof PluginError
    await this.send(requestId, {
      messageType: RESPONSE.error,
      errorCode: known ? error.errorCode : PLUGIN_ERROR.unknown,
      errorMessage: errorMessage(error),
    })
  }

  async #write(message: object): Promise<void> {
    if (this.#output.write(encodeFrame(message)) || this.#output.destroyed) return
    // An error here means that the Launcher has exited, which must not fail the request.
    this.#drained ??= once(this.#output, 'drain')
      .catch(() => {})
      .finally(() => (this.#drained = undefined))
    await this.#drained
  }
}

/** A request for a stream about one job, or about all jobs (`*`) that its user may see. */
interface Subscription {
  readonly requestId: number
  readonly jobId: string
  readonly username: string
}

/** An open stream with the number of its responses. */
type Subscriber = Subscription & { sent: number }

/** The open streams about jobs. */
export class Subscribers {
  readonly #byRequest = new Map<number, Subscriber>()
  readonly #byJob = new Map<string, Set<Subscriber>>()

  get isEmpty(): boolean {
    return this.#byRequest.size === 0
  }

  add({ requestId, jobId, username }: Subscription): void {
    this.delete(requestId)
    const subscriber = { requestId, jobId, username, sent: 0 }
    this.#byRequest.set(requestId, subscriber)
    this.#byJob.set(jobId, (this.#byJob.get(jobId) ?? new Set<Subscriber>()).add(subscriber))
  }

  /** Returns whether a stream is about this single job. */
  has(jobId: string): boolean {
    return this.#byJob.has(jobId)
  }

  /** Closes the stream of this request, and returns its job. */
  delete(requestId: number): string | undefined {
    const subscriber = this.#byRequest.get(requestId)
    if (subscriber === undefined) return undefined
    this.#byRequest.delete(requestId)
    const ofJob = this.#byJob.get(subscriber.jobId)
    ofJob?.delete(subscriber)
    if (ofJob?.size === 0) this.#byJob.delete(subscriber.jobId)
    return subscriber.jobId
  }

  deleteJob(jobId: string): void {
    for (const { requestId } of this.#byJob.get(jobId) ?? []) this.delete(requestId)
  }

  /** Returns the next sequence number of each stream about this job. */
  sequences({ id, user }: { readonly id: string; readonly user: string }): Sequence[] {
    return [...(this.#byJob.get('*') ?? []), ...(this.#byJob.get(id) ?? [])]
      .filter((each) => maySee(each, user))
      .map((each) => ({ requestId: each.requestId, seqId: each.sent++ }))
  }

  /** Returns the next sequence number of this request's stream. */
  sequence(requestId: number): Sequence[] {
    const each = this.#byRequest.get(requestId)
    return each === undefined ? [] : [{ requestId, seqId: each.sent++ }]
  }
}

/** Streams the status of jobs: first the current one, then each change. */
export class StatusStream {
  readonly #responses: ResponseWriter
  readonly #subscribers = new Subscribers()

  constructor({ responses }: { responses: ResponseWriter }) {
    this.#responses = responses
  }

  /** Opens the stream of a request about these jobs. */
  async open(request: RequestOf<4>, jobs: readonly JobRecord[]): Promise<void> {
    const { requestId } = request
    this.#subscribers.add(request)
    // All at the same time, because a job may change while the output waits for the Launcher.
    await Promise.all(
      jobs.map((job) =>
        this.#responses.sendToAll(this.#subscribers.sequence(requestId), statusResponse(job)),
      ),
    )
  }

  close({ requestId }: { readonly requestId: number }): void {
    this.#subscribers.delete(requestId)
  }

  /** Sends the new status of a job to all open streams. */
  async send(job: JobRecord): Promise<void> {
    await this.#responses.sendToAll(this.#subscribers.sequences(job), statusResponse(job))
  }
}

function statusResponse({ id, name, status, statusMessage }: JobRecord): PluginResponse {
  return { messageType: RESPONSE.status, id, name, status, statusMessage }
}

/** Converts a job for a response to the Launcher. `cluster` is the name of the plugin. */
function reportJob(record: JobRecord, cluster: string, host: string): object {
  const { uid: _, killRequested: __, noticedAt: ___, details, exitCode, pid, ...fields } = record
  return {
    ...details,
    host,
    ...fields,
    cluster,
    // The protocol has no null values.
    ...(exitCode === null ? {} : { exitCode }),
    ...(pid === null ? {} : { pid }),
  }
}

/** How many bytes of details fit into one response with the other fields of its jobs. */
const ROOM_FOR_DETAILS = MAX_MESSAGE_BYTES / 2

/**
 * Returns the response with the state of jobs, with only these fields if there are any. If the details of many jobs are
 * too large for one message, they are omitted, so that the state always arrives.
 */
export function jobsResponse(
  records: readonly JobRecord[],
  cluster: string,
  fields: readonly string[],
): PluginResponse {
  const isTooMuch = records.length > 1 && !detailsFit(records, fields)
  const shown = isTooMuch ? records.map((record) => ({ ...record, details: {} })) : records
  const host = hostname()
  const jobs = shown.map((record) => onlyFields(reportJob(record, cluster, host), fields))
  return { messageType: RESPONSE.jobs, jobs }
}

function detailsFit(records: readonly JobRecord[], fields: readonly string[]): boolean {
  let room = ROOM_FOR_DETAILS
  return records.every(({ details }) => {
    room -= Buffer.byteLength(JSON.stringify(onlyFields(details, fields)))
    return room >= 0
  })
}
