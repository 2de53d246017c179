/** Upper bounds in seconds for response times of a server, from a few milliseconds to a minute. */
const ANSWER_BOUNDS = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60]

/** A histogram of durations. Adding a value takes only a few comparisons, so hot paths can use it. */
export class Durations {
  readonly bounds: readonly number[]
  /** The number of durations in each bucket. The last bucket has no upper bound. */
  readonly counts: number[]
  #sumSeconds = 0

  /** `bounds` are in seconds, in ascending order. */
  constructor(bounds: readonly number[] = ANSWER_BOUNDS) {
    this.bounds = bounds
    this.counts = [...bounds.map(() => 0), 0]
  }

  get sumSeconds(): number {
    return this.#sumSeconds
  }

  add(seconds: number): void {
    const { bounds, counts } = this
    let bucket = 0
    while (bucket < bounds.length && seconds > (bounds[bucket] ?? Infinity)) bucket += 1
    counts[bucket] = (counts[bucket] ?? 0) + 1
    this.#sumSeconds += seconds
  }
}
