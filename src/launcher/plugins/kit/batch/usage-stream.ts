import { createInterface } from 'node:readline'
import type { Log } from '../../../../log.ts'
import { parseStat } from '../../../../system/proc-stat.ts'
import { PLUGIN_ERROR, PluginError } from '../../../service/plugin-error.ts'
import type { RequestOf } from '../../../service/plugin-requests.ts'
import { RESPONSE } from '../../../service/protocol.ts'
import { type Answer, Subscribers } from '../answers.ts'
import { cpuPercent, cpuSeconds } from '../processes.ts'
import type { StreamParts } from './output-stream.ts'
import { accountOf, batchJobOf, isArray } from './record.ts'
import { programText } from '../../../../system/program-text.ts'

const MEASURE = programText(new URL('scripts/measure-job.sh', import.meta.url))

/** A job that is being measured. */
interface Measurement {
  readonly end: AbortController
  before: { readonly at: number; readonly cpuSeconds: number } | undefined
}

/**
 * Streams the resource usage of running jobs while there are subscribers. It measures on the compute node, in a small step of the job
 * that needs no resources of its own, because the figures of batch systems are missing on some clusters and up to a minute old on others.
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
    const { system } = this.#parts
    if (system.inside === undefined || system.idVariable === undefined) {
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
    const { system, commands } = this.#parts
    const { idVariable: name = '' } = system
    const script = ['env', '-u', name, '/bin/sh', '-c', MEASURE, 'sh', `${name}=${job.batchId}`]
    const step = system.inside?.(batchJobOf(job), script)
    if (step === undefined) return
    const process = commands.start(step, accountOf(job))
    // SIGTERM lets the batch system end the step on the compute node.
    signal.addEventListener('abort', () => process.kill('SIGTERM'), { once: true })
    process.on('error', (error) => {
      this.#parts.log.warn(
        { err: error, job: job.id },
        'Cannot measure the resource usage of a job',
      )
    })
    let lines: string[] = []
    createInterface({ input: process.stdout }).on('line', (line) => {
      if (line !== '.') return lines.push(line)
      const usage = usageAnswer(lines, measurement)
      lines = []
      void this.#parts.answers.sendToAll(this.#subscribers.sequences(job), usage).catch(() => {})
    })
  }
}

function usageAnswer(lines: readonly string[], measurement: Measurement): Answer {
  const stats = lines.map((line) => parseStat(line)).filter((stat) => stat !== undefined)
  const now = { at: performance.now(), cpuSeconds: cpuSeconds(stats) }
  const before = measurement.before ?? now
  measurement.before = now
  return {
    messageType: RESPONSE.usage,
    cpuPercent: cpuPercent(before, now),
    cpuTime: now.cpuSeconds,
    residentMemory: megabytes(lines, 'VmRSS'),
    virtualMemory: megabytes(lines, 'VmSize'),
    complete: false,
  }
}

/** Adds up the lines of /proc/PID/status with this name, which are in KiB. */
function megabytes(lines: readonly string[], name: string): number {
  const own = lines.filter((line) => line.startsWith(`${name}:`))
  return own.reduce((sum, line) => sum + Number.parseInt(line.slice(name.length + 1), 10), 0) / 1024
}
