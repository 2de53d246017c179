import { setTimeout as delay } from 'node:timers/promises'
import type { JobUsage } from '../../launcher/service/job.ts'
import type { LauncherClusters } from '../../launcher/service/launcher.ts'
import type { Log } from '../../log.ts'
import type { OutputFiles } from './output-files.ts'
import { UsageWriter, type UsageTotals } from './usage-writer.ts'

/** Delay before asking again about a job that is not running yet or has no measurements, in ms. */
const AGAIN_MS = 2000

interface UsageCollectorDeps {
  readonly runId: string
  readonly files: OutputFiles
  readonly launcher: Pick<LauncherClusters, 'usageOf'>
  /** Called with each measurement. */
  readonly measured?: ((usage: JobUsage) => void) | undefined
  readonly log: Log
}

/** Stores the resource use of a running job. Samples that cannot be written are dropped. */
export class UsageCollector {
  readonly #deps: UsageCollectorDeps
  readonly #stopping = new AbortController()
  #writer: UsageWriter | undefined
  #keeping: Promise<void> | undefined

  constructor(deps: UsageCollectorDeps) {
    this.#deps = deps
  }

  /** The totals so far. */
  get totals(): UsageTotals {
    return this.#writer?.totals ?? { cpuSeconds: null, peakMemoryBytes: null }
  }

  /** Starts measuring, until `stop`. */
  start(): void {
    this.#keeping ??= this.#keep(this.#stopping.signal)
  }

  /** Stops measuring, and writes the last sample. */
  async stop(): Promise<void> {
    this.#stopping.abort()
    await this.#keeping
    await this.#writer?.flush().catch(() => undefined)
  }

  async #keep(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      try {
        this.#writer ??= await UsageWriter.open(this.#deps.files)
        for await (const usage of this.#deps.launcher.usageOf(this.#deps.runId, signal)) {
          this.#deps.measured?.(usage)
          await this.#writer.take({ ...usage, at: Date.now() })
        }
      } catch (error) {
        this.#deps.log.debug(
          { err: error, job: this.#deps.runId },
          'cannot store the resource use of a job',
        )
      }
      await delay(AGAIN_MS, undefined, { signal }).catch(() => undefined)
    }
  }
}
