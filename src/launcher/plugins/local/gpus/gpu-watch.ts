import { setTimeout as delay } from 'node:timers/promises'
import { errorMessage } from '../../../../errors.ts'
import type { Log } from '../../../../log.ts'
import { unmeasured } from '../../../gpu-report.ts'
import type { Gpu, NvidiaSmi } from './nvidia-smi.ts'

const MEASURE_EVERY_MS = 5000
const STALE_MS = 20_000
/** How long the start of the plugin or of a job waits for an answer. A broken driver may never give one. */
const PATIENCE_MS = 10_000

/** Keeps the latest list of GPUs and their use. It asks once at a time, so that hanging programs do not pile up. */
export class GpuWatch {
  readonly #deps: { readonly smi: Pick<NvidiaSmi, 'read'>; readonly log: Log }
  #gpus: readonly Gpu[] = []
  #readAt = -Infinity
  #problem: string | null = null
  #reading: Promise<void> | undefined
  #timer: NodeJS.Timeout | undefined

  constructor(deps: { smi: Pick<NvidiaSmi, 'read'>; log: Log }) {
    this.#deps = deps
  }

  /** The GPUs of the last answer. Their use is unknown if that answer is old. */
  get gpus(): readonly Gpu[] {
    return this.problem === null ? this.#gpus : this.#gpus.map(unmeasured)
  }

  /** Why `gpus` may be out of date, as a sentence; null if it is current. */
  get problem(): string | null {
    const isStale = performance.now() - this.#readAt > STALE_MS
    return this.#problem ?? (isStale ? 'nvidia-smi does not answer.' : null)
  }

  async start(): Promise<void> {
    this.#timer = setInterval(() => void this.refresh(), MEASURE_EVERY_MS).unref()
    await this.refreshOrGiveUp()
  }

  /** Reads the GPUs now, but does not wait long for a driver that hangs. */
  async refreshOrGiveUp(): Promise<void> {
    await Promise.race([this.refresh(), delay(PATIENCE_MS, undefined, { ref: false })])
  }

  stop(): void {
    clearInterval(this.#timer)
  }

  /** Reads the GPUs now. Never throws. */
  refresh(): Promise<void> {
    this.#reading ??= this.#read().finally(() => (this.#reading = undefined))
    return this.#reading
  }

  async #read(): Promise<void> {
    try {
      this.#gpus = await this.#deps.smi.read()
      this.#readAt = performance.now()
      this.#problem = null
    } catch (error) {
      const problem = errorMessage(error)
      if (problem !== this.#problem) this.#deps.log.warn({ problem }, 'Cannot read the GPUs')
      this.#problem = problem
    }
  }
}
