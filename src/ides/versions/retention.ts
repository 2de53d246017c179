// Decides which earlier versions stay. Jupyter shares their folder, so atelier_history/retention.py must decide the same.
import { dirname } from 'node:path'

const HOUR_MS = 3_600_000
export const DAY_MS = 24 * HOUR_MS
const MAX_RECENT = 100
/** The length of an interval of which one version stays, and for how long. */
const INTERVALS = [
  { lengthMs: HOUR_MS, maxAgeMs: 2 * DAY_MS },
  { lengthMs: DAY_MS, maxAgeMs: 30 * DAY_MS },
]
/** Quotas also limit the number of files. */
const MAX_VERSIONS = 5000
const MIN_SIZE = 4096

export interface Version {
  /** In ms since 1970. */
  readonly replacedAt: number
  readonly file: string
  readonly size: number
}

/** Returns the versions that their age allows. The first one of an interval is what the file was when the interval began. */
export function thinOut(versions: readonly Version[], now: number): Version[] {
  return byFile(versions).flatMap((group) =>
    group.filter(({ replacedAt }, index) => {
      const age = now - replacedAt
      const previous = group[index - 1]?.replacedAt ?? -Infinity
      const isFirstIn = (lengthMs: number) =>
        Math.floor(previous / lengthMs) !== Math.floor(replacedAt / lengthMs)
      return (
        (index >= group.length - MAX_RECENT && age <= DAY_MS) ||
        INTERVALS.some(({ lengthMs, maxAgeMs }) => age <= maxAgeMs && isFirstIn(lengthMs))
      )
    }),
  )
}

export function totalSize(versions: readonly Version[]): number {
  return versions.reduce((sum, { size }) => sum + Math.max(size, MIN_SIZE), 0)
}

/** Returns the versions that fit. The file whose versions take most space loses its oldest, so it displaces no other file. */
export function fit(versions: readonly Version[], maxBytes: number): Version[] {
  const groups = byFile(versions).map((kept) => ({ kept, size: totalSize(kept) }))
  let total = totalSize(versions)
  for (let count = versions.length; count > 0; count--) {
    if (count <= MAX_VERSIONS && total <= maxBytes) break
    const largest = groups.reduce((a, b) => (b.size > a.size ? b : a))
    const freed = totalSize(largest.kept.splice(0, 1))
    largest.size -= freed
    total -= freed
  }
  return groups.flatMap(({ kept }) => kept)
}

/** Returns the versions of each file, oldest first. */
function byFile(versions: readonly Version[]): Version[][] {
  const groups = new Map<string, Version[]>()
  for (const version of versions.toSorted((a, b) => a.replacedAt - b.replacedAt)) {
    const group = groups.get(dirname(version.file)) ?? []
    group.push(version)
    groups.set(dirname(version.file), group)
  }
  return [...groups.values()]
}
