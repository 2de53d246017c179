import type { Examined } from './examine.ts'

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
