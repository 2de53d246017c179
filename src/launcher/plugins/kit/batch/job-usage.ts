import { join } from 'node:path'
import { createInterface } from 'node:readline'
import type { Log } from '../../../../log.ts'
import { PLUGIN_ERROR, PluginError } from '../../../service/plugin-error.ts'
import { cpuPercent, cpuSeconds } from '../processes.ts'
import type { StreamDeps } from './job-output.ts'
import { accountOf, isArray } from './record.ts'
import { programText } from '../../../../system/program-text.ts'
import type { ReportUsage, UsageMeter } from '../usage-streams.ts'

const MIB = 1024 * 1024
const FOLLOW = programText(new URL('scripts/follow-usage.sh', import.meta.url))

interface Measurement {
  readonly end: AbortController
  before: { readonly at: number; readonly cpuSeconds: number } | undefined
}

/**
 * Reads the resource usage of running jobs. Each job measures itself (measure-job.sh), because
 * the figures of batch systems are missing on some clusters and up to a minute old on others.
 */
export class JobUsage implements UsageMeter {
  readonly #deps: StreamDeps & { readonly log: Log }
  readonly #measured = new Map<string, Measurement>()

  constructor(deps: StreamDeps & { readonly log: Log }) {
    this.#deps = deps
  }

  start(id: string, report: ReportUsage): void {
    const job = this.#deps.jobs.find({ jobId: id, username: '*' })
    if (this.#deps.system.idVariable === undefined) {
      throw new PluginError(PLUGIN_ERROR.notSupported, 'This plugin cannot measure resource usage.')
    }
    if (isArray(job))
      throw new PluginError(
        PLUGIN_ERROR.notSupported,
        'The resource usage of an array is not measured.',
      )
    if (!this.#measured.has(id)) void this.#measure(id, report)
  }

  stop(): void {
    for (const id of this.#measured.keys()) this.release(id)
  }

  release(id: string): void {
    this.#measured.get(id)?.end.abort()
    this.#measured.delete(id)
  }

  async #measure(id: string, report: ReportUsage): Promise<void> {
    const measurement: Measurement = { end: new AbortController(), before: undefined }
    this.#measured.set(id, measurement)
    const { signal } = measurement.end
    const job = await this.#deps.jobs.whenBegun(id, signal)
    if (job === undefined || signal.aborted) return
    const words = ['bash', '-c', FOLLOW, 'bash', join(job.folder, 'usage')]
    const process = this.#deps.commands.start({ words }, accountOf(job))
    signal.addEventListener('abort', () => process.kill('SIGKILL'), { once: true })
    process.on('error', (error) => {
      this.#deps.log.warn({ err: error, job: job.id }, 'Cannot measure the resource usage of a job')
    })
    createInterface({ input: process.stdout }).on('line', (line) => {
      const usage = usageResponse(line, measurement)
      if (usage !== undefined) void report(job, usage).catch(() => {})
    })
  }
}

/** Converts a line of measure-job.sh; undefined if it is incomplete or known. */
function usageResponse(line: string, measurement: Measurement): object | undefined {
  if (!/^\d+\.\d+( \d+){3}$/.test(line)) return undefined
  const [uptime = 0, cpuTicks = 0, resident = 0, virtual = 0] = line.split(' ').map(Number)
  const now = { at: uptime * 1000, cpuSeconds: cpuSeconds([{ cpuTicks }]) }
  if (now.at === measurement.before?.at) return undefined
  const before = measurement.before ?? now
  measurement.before = now
  return {
    cpuPercent: cpuPercent(before, now),
    cpuTime: now.cpuSeconds,
    residentMemory: resident / MIB,
    virtualMemory: virtual / MIB,
  }
}
