/** Labels of a value. Each label has few different values, and never a user or a session id. */
export type Labels = Readonly<Record<string, string>>

/**
 * A histogram of durations: counts by upper bound in seconds, the last one for longer durations,
 * and the sum.
 */
export interface Took {
  readonly bounds: readonly number[]
  readonly counts: readonly number[]
  readonly sumSeconds: number
}

interface Declared {
  /** In base units. The name of a counter ends in `_total`. */
  readonly name: `atelier_${string}`
  /** A description for administrators. */
  readonly help: string
  readonly labels?: readonly string[]
}

/** A metric whose value is read from a source at each scrape. */
export type Metric<Source> = Declared &
  (
    | {
        readonly type: 'gauge' | 'counter'
        /** Returns the value, or one value per set of labels; undefined if unknown. */
        readonly read: (source: Source) => readonly Reading<number>[] | number | undefined
      }
    | {
        readonly type: 'histogram'
        readonly read: (source: Source) => readonly Reading<Took>[] | Took
      }
  )

export type Reading<Value> = readonly [labels: Labels, value: Value]

/** Converts a record to readings, with its keys as values of one label. */
export function by(label: string, counts: Readonly<Record<string, number>>): Reading<number>[] {
  return Object.entries(counts).map(([value, count]) => [{ [label]: value }, count])
}

export function count<T>(all: readonly T[], labelsOf: (each: T) => Labels): Reading<number>[] {
  const counted = new Map<string, [Labels, number]>()
  for (const each of all) {
    const labels = labelsOf(each)
    const key = Object.values(labels).join('\n')
    const known = counted.get(key)
    if (known === undefined) counted.set(key, [labels, 1])
    else known[1] += 1
  }
  return [...counted.values()]
}
