/**
 * Returns the test processes in the order in which CI takes them, as one list for each part. The start moves on by one
 * with each commit, so every process gets its turn. Neighbours stay together, because they share what they install.
 */
export function rotation(names: readonly string[], commitCount: number): readonly string[][] {
  const sorted = names.toSorted()
  const start = commitCount % sorted.length
  const parts: string[][] = []
  for (const name of [...sorted.slice(start), ...sorted.slice(0, start)]) {
    const last = parts.at(-1)
    if (last?.every((other) => partOf(other) === partOf(name))) last.push(name)
    else parts.push([name])
  }
  return parts
}

/** Returns the folder below test/long/ of a test process. */
export function partOf(name: string): string {
  return name.split('/')[2] ?? ''
}
