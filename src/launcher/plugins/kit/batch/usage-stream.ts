import { join } from 'node:path'
import { createInterface } from 'node:readline'
import type { Log } from '../../../../log.ts'
import { PLUGIN_ERROR, PluginError } from '../../../service/plugin-error.ts'
import type { RequestOf } from '../../../service/plugin-requests.ts'
import { RESPONSE } from '../../../service/protocol.ts'
import { type Answer, Subscribers } from '../answers.ts'
import { cpuPercent, cpuSeconds } from '../processes.ts'
import type { StreamParts } from './output-stream.ts'
import { accountOf, isArray } from './record.ts'
import { programText } from '../../../../system/program-text.ts'

const MIB = 1024 * 1024
const FOLLOW = programText(new URL('scripts/follow-usage.sh', import.meta.url))

/** A job that is being measured. */
interface Measurement {
  readonly end: AbortController
  before: { readonly at: number; readonly cpuSeconds: number } | undefined
}

/**
 * Streams the resource usage of running jobs while there are subscribers. Each job measures itself (measure-job.sh), because
 * the figures of batch systems are missing on some clusters and up to a minute old on others.
 */
export class UsageStream {
  readonly #parts: StreamParts & { readonly log: Log }
  readonly #subscribers = new Subscribers()
  readonly #measured = new Map<string, Measurement>()
  /** The job of each open stream. */
  readonly #open = new Map<number, string>()

  constructor(parts: StreamParts & { readonly log: Log }) {
    this.#parts = parts
  }

  /** Opens or closes the stream of a request. Throws a PluginError if the job is not running. */
  handle(request: RequestOf<7>): void {
    const { requestId } = request
    if (request.cancel) {
      const id = this.#open.get(requestId)
      this.#open.delete(requestId)
      this.#subscribers.delete(requestId)
      if (id !== undefined && ![...this.#open.values()].includes(id)) this.#stop(id)
      return
    }
    const job = this.#parts.jobs.findRunning(request)
    if (this.#parts.system.idVariable === undefined) {
      throw new PluginError(PLUGIN_ERROR.notSupported, 'This plugin cannot measure resource usage.')
    }
    if (isArray(job))
      throw new PluginError(
        PLUGIN_ERROR.notSupported,
        'The resource usage of an array is not measured.',
      )
    this.#open.set(requestId, job.id)
    this.#subscribers.add(request)
    if (!this.#measured.has(job.id)) void this.#measure(job.id)
  }

  /** Ends the streams of a job that has ended. */
  async end(job: { readonly id: string; readonly user: string }): Promise<void> {
    const sequences = this.#subscribers.sequences(job)
    this.#subscribers.deleteJob(job.id)
    for (const [requestId, id] of this.#open) if (id === job.id) this.#open.delete(requestId)
    this.#stop(job.id)
    await this.#parts.answers.sendToAll(sequences, { messageType: RESPONSE.usage, complete: true })
  }

  /** Stops all measurements. */
  stop(): void {
    for (const id of this.#measured.keys()) this.#stop(id)
  }

  #stop(id: string): void {
    this.#measured.get(id)?.end.abort()
    this.#measured.delete(id)
  }

  async #measure(id: string): Promise<void> {
    const measurement: Measurement = { end: new AbortController(), before: undefined }
    this.#measured.set(id, measurement)
    const { signal } = measurement.end
    const job = await this.#parts.jobs.whenBegun(id, signal)
    if (job === undefined || signal.aborted) return
    const words = ['bash', '-c', FOLLOW, 'bash', join(job.folder, 'usage')]
    const process = this.#parts.commands.start({ words }, accountOf(job))
    signal.addEventListener('abort', () => process.kill('SIGKILL'), { once: true })
    process.on('error', (error) => {
      this.#parts.log.warn(
        { err: error, job: job.id },
        'Cannot measure the resource usage of a job',
      )
    })
    createInterface({ input: process.stdout }).on('line', (line) => {
      const usage = usageAnswer(line, measurement)
      if (usage === undefined) return
      void this.#parts.answers.sendToAll(this.#subscribers.sequences(job), usage).catch(() => {})
    })
  }
}

/** Converts a line of measure-job.sh; undefined if it is incomplete or known. */
function usageAnswer(line: string, measurement: Measurement): Answer | undefined {
  if (!/^\d+\.\d+( \d+){3}$/.test(line)) return undefined
  const [uptime = 0, cpuTicks = 0, resident = 0, virtual = 0] = line.split(' ').map(Number)
  const now = { at: uptime * 1000, cpuSeconds: cpuSeconds([{ cpuTicks }]) }
  if (now.at === measurement.before?.at) return undefined
  const before = measurement.before ?? now
  measurement.before = now
  return {
    messageType: RESPONSE.usage,
    cpuPercent: cpuPercent(before, now),
    cpuTime: now.cpuSeconds,
    residentMemory: resident / MIB,
    virtualMemory: virtual / MIB,
    complete: false,
  }
}
