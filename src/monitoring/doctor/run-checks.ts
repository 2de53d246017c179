import { Semaphore } from '../../system/semaphore.ts'
import { AREAS, type Check } from './check.ts'
import { examine, type Examined } from './examine.ts'
import type { DoctorContext } from './doctor-context.ts'
import { Progress, type Terminal } from './progress.ts'

/** The number of checks that run at the same time. Some start programs, and a busy server must keep serving. */
const AT_ONCE = 6

/**
 * Runs all checks, several at a time, and returns the results in the order of the areas. On a terminal, it shows
 * the progress.
 */
export async function runChecks(
  all: readonly Check[],
  context: DoctorContext,
  terminal: Terminal | undefined,
): Promise<readonly Examined[]> {
  const fitting = all.filter((check) => check.isFor?.(context.config) ?? true)
  // Checks that the user named on the command line say why they do not apply.
  const suite = fitting.length > 0 ? fitting : all
  const places = new Semaphore({ atOnce: AT_ONCE })
  const progress = new Progress(terminal, suite.length)
  const run = (check: Check) =>
    places.take(
      () => progress.track(check.looksAt, () => examine(check, context, context.signal)),
      context.signal,
    )
  const examined = await progress.show(() => Promise.all(suite.map(run)))
  return withoutConsequences(AREAS.flatMap((area) => examined.filter((one) => one.area === area)))
}

/**
 * Turns each failure that follows from another one into a skipped check that names the cause, so that one cause gives
 * one finding. Failures that only name each other stay failures.
 */
export function withoutConsequences(examined: readonly Examined[]): readonly Examined[] {
  const failures = examined.filter(({ result }) => result === 'failed')
  const rootOf = (failure: Examined, path: readonly Examined[]): Examined | undefined => {
    if (path.includes(failure)) return undefined
    const causes = failures.filter(({ name }) => failure.dependsOn?.includes(name))
    if (causes.length === 0) return failure
    return causes.map((cause) => rootOf(cause, [...path, failure])).find(Boolean)
  }
  return examined.map((each) => {
    const { dependsOn: _, ...plain } = each
    const root = each.result === 'failed' ? rootOf(each, []) : undefined
    if (root === undefined || root === each) return plain
    const { mend: __, ...check } = plain
    return { ...check, result: 'skipped', says: `Fix the check "${root.name}" first.` }
  })
}
