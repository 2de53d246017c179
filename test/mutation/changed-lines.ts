/** Returns the first and last line of each range that a unified diff without context adds or changes. */
export function changedLines(diff: string): readonly (readonly [number, number])[] {
  return [...diff.matchAll(/^@@ \S+ \+(\d+)(?:,(\d+))? @@/gm)]
    .map(([, first, count = '1']) => [Number(first), Number(first) + Number(count) - 1] as const)
    .filter(([first, last]) => first <= last)
}
