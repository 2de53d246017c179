import { SAMPLE_SECONDS, type SampleStore } from './history/cluster-sample.ts'
import type { Task } from '../system/task.ts'

/** Writes a sample of the cluster once a minute. Every node tries, and one succeeds. */
export class TakeSample implements Task {
  readonly name = 'take-sample'
  readonly #samples: Pick<SampleStore, 'take'>
  readonly #seconds: number

  constructor({
    samples,
    seconds = SAMPLE_SECONDS,
  }: {
    samples: Pick<SampleStore, 'take'>
    /** The interval of samples in seconds. */
    seconds?: number
  }) {
    this.#samples = samples
    this.#seconds = seconds
  }

  /** Run several times per interval, so that a small clock difference does not cause a gap. */
  get period(): number {
    return (this.#seconds * 1000) / 4
  }

  /** Tries once. */
  async run(): Promise<void> {
    await this.#samples.take(this.#seconds)
  }
}
