/** A test or a test file that did not run. */
export interface Skipped {
  readonly what: string
  readonly why: string
}

/** The counts of a process or of a whole run. `passed` and `failed` count the tests at the top level of their files. */
export interface Outcome {
  readonly passed: number
  readonly failed: number
  readonly skipped: readonly Skipped[]
}

/** The test with which a process of several files begins. It checks nothing, so it is not counted. */
export const LOADING_TEST = 'all files are loaded'

/** Matches a skipped test, or the empty plan of a whole process. */
const SKIPPED = /^(?: *ok \d+ - (.*?) # (?:SKIP|TODO)|1\.\.0(?: #)?) ?(.*)$/

/** Reads the TAP output of the process `name`. A process that prints no tests, like the linter, counts as one test. */
export function outcomeOf(name: string, output: string, hasSucceeded: boolean): Outcome {
  const lines = output.split('\n')
  const skipped = lines.flatMap((line) => {
    const [match, title, why] = SKIPPED.exec(line) ?? []
    if (match === undefined) return []
    return { what: title === undefined ? name : `${name}: ${title}`, why: why || 'gives no reason' }
  })
  const ran = lines.filter((line) => !SKIPPED.test(line) && !line.includes(` - ${LOADING_TEST}`))
  const count = (start: RegExp) => ran.filter((line) => start.test(line)).length
  const passed = count(/^ok \d/)
  return {
    passed: hasSucceeded && passed + skipped.length === 0 ? 1 : passed,
    // A process may also fail outside of its tests.
    failed: Math.max(count(/^not ok \d/), hasSucceeded ? 0 : 1),
    skipped,
  }
}

/** Returns the last lines of a run, and whether the run has succeeded. In CI, no test may be skipped. */
export function conclusion(
  outcomes: readonly Outcome[],
  isCi: boolean,
): { readonly lines: readonly string[]; readonly hasSucceeded: boolean } {
  const passed = outcomes.reduce((sum, each) => sum + each.passed, 0)
  const failed = outcomes.reduce((sum, each) => sum + each.failed, 0)
  const skipped = outcomes.flatMap((each) => each.skipped)
  const counts = `${passed} passed, ${failed} failed`
  if (skipped.length === 0) return { lines: ['', counts], hasSucceeded: failed === 0 && passed > 0 }
  const list = [...new Set(skipped.map(({ why }) => why))].toSorted().flatMap((reason) => [
    `  ${reason}`,
    ...skipped
      .filter(({ why }) => why === reason)
      .map(({ what }) => `    ${what}`)
      .toSorted(),
  ])
  const advice = isCi
    ? 'This run fails, because no test may be skipped with CI=true. Run the tests as root.'
    : 'As root, the tests install what they need, and all of them run.'
  return {
    lines: ['', 'Skipped:', ...list, advice, '', `${counts}, ${skipped.length} skipped`],
    hasSucceeded: failed === 0 && !isCi,
  }
}
