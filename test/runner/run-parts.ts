import type { Outcome } from './outcome.ts'

/** The result of one test process. */
export interface Result {
  readonly name: string
  readonly passed: boolean
  readonly seconds: number
  readonly processorSeconds: number
  readonly outcome: Outcome
  /** True if it has passed, but has also failed on the same code, in this run or an earlier one. */
  readonly isFlaky?: boolean
  /** True if the result is that of an earlier run on the same code. */
  readonly isKept?: boolean
}

/** How parts run their processes, and where they keep the results. */
export interface PartRunner {
  /** Installs what a process needs, and returns whether that has succeeded; undefined if the time has run out. */
  prepare(name: string): boolean | undefined
  /** Runs the processes with these names, and calls `onEnd` as each ends. Those for which the time runs out have no result. */
  run(names: readonly string[], onEnd: (result: Result) => void, isRetry: boolean): Promise<unknown>
  /** Returns the last result on the present code. */
  kept(name: string): Result | undefined
  /** Stores a result. Without one, forgets the stored result. */
  keep(name: string, result: Result | undefined): void
}

/**
 * Runs the processes that have not passed yet, or all with `again`. Runs each failed one once more alone. Returns the last
 * result of each.
 */
export async function runParts(
  names: readonly string[],
  runner: PartRunner,
  { again = false } = {},
): Promise<readonly Result[]> {
  const results = new Map<string, Result>()
  const note = (ended: Result) => {
    const earlier = runner.kept(ended.name)
    const hasFailed = earlier?.passed === false || earlier?.isFlaky === true
    const result = { ...ended, isFlaky: ended.passed && hasFailed }
    results.set(result.name, result)
    const isIncomplete = result.passed && result.outcome.skipped.length > 0
    runner.keep(result.name, isIncomplete ? undefined : result)
  }
  for (const name of names) {
    const kept = runner.kept(name)
    if (kept?.passed && !again) results.set(name, { ...kept, isKept: true })
  }
  const open = names.filter((name) => !results.has(name))
  const prepared = new Map(open.map((name) => [name, runner.prepare(name)]))
  const ready = open.filter((name) => prepared.get(name))
  for (const name of open.filter((other) => prepared.get(other) === false)) {
    const outcome = { passed: 0, failed: 1, skipped: [] }
    // It is not stored, because a failed installation says nothing about the test.
    results.set(name, { name, passed: false, seconds: 0, processorSeconds: 0, outcome })
  }
  if (ready.length > 0) await runner.run(ready, note, false)
  for (const name of ready.filter((each) => results.get(each)?.passed === false)) {
    await runner.run([name], note, true)
  }
  return [...results.values()]
}

/** Returns the result of a part in a few words. `processCount` includes the processes for which no time was left. */
export function verdictOf(results: readonly Result[], processCount = results.length): string {
  if (processCount === 0) return 'skipped'
  if (results.some(({ passed }) => !passed)) return 'FAILED'
  if (results.length < processCount) return `${results.length} of ${processCount} ran`
  if (results.some(({ isFlaky }) => isFlaky)) return 'flaky'
  return results.every(({ isKept }) => isKept) ? 'passed before' : 'passed'
}
