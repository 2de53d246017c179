export interface Sort<K extends string> {
  readonly by: K
  readonly descending: boolean
}

/** Returns the first order of a column: names and states ascending, numbers and times descending. */
export function firstSort<K extends string>(by: K): Sort<K> {
  return { by, descending: by !== 'name' && by !== 'state' }
}

/** Writes an order as a word: `name`, or `-cpu` for descending. */
export function sortWord({ by, descending }: Sort<string>): string {
  return `${descending ? '-' : ''}${by}`
}

/** Parses a word into an order; undefined if it names none of the `keys`. */
export function readSort<K extends string>(
  word: string | null,
  keys: readonly K[],
): Sort<K> | undefined {
  const descending = word?.startsWith('-') ?? false
  const by = keys.find((key) => key === (descending ? word?.slice(1) : word))
  return by === undefined ? undefined : { by, descending }
}

/** Sorts items by a value. Unknown values come last in both directions, and equal ones keep their order. */
export function sortedBy<T>(
  items: readonly T[],
  valueOf: (item: T) => string | number | null,
  descending: boolean,
): readonly T[] {
  const sign = descending ? -1 : 1
  return items
    .map((item) => ({ item, value: valueOf(item) }))
    .toSorted(({ value: a }, { value: b }) => {
      if (a === null || b === null) return Number(a === null) - Number(b === null)
      return sign * compared(a, b)
    })
    .map(({ item }) => item)
}

function compared(a: string | number, b: string | number): number {
  if (typeof a === 'number' && typeof b === 'number') return a - b
  return NAMES.compare(String(a), String(b))
}

// Sorts `run 9` before `run 10` and ignores case.
const NAMES = new Intl.Collator(undefined, { numeric: true, sensitivity: 'base' })
