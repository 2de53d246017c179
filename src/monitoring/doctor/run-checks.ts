import { setTimeout as delay } from 'node:timers/promises'
import { Listr } from 'listr2'
import { AREAS, type Check } from './check.ts'
import { examine, type Examined } from './examine.ts'
import type { DoctorContext } from './doctor-context.ts'

/** Where to show progress. */
export interface Terminal {
  readonly isTTY?: boolean
  write(text: string): unknown
}

/** The number of checks that run at the same time. Some start programs, and a busy server must keep serving. */
const AT_ONCE = 6
const TICK_MS = 1000

/**
 * Runs all checks, several at a time, and returns the results in the order of the areas. On a terminal, it shows the
 * running checks and clears them at the end.
 */
export async function runChecks(
  all: readonly Check[],
  context: DoctorContext,
  terminal: Terminal | undefined,
): Promise<readonly Examined[]> {
  const fitting = all.filter((check) => check.isFor?.(context.config) ?? true)
  // Checks that the user named on the command line say why they do not apply.
  const suite = fitting.length > 0 ? fitting : all
  const found = new Map<Check, Examined>()
  const run = async (check: Check) => {
    found.set(check, await examine(check, context, context.signal))
  }
  const tasks = suite.map((check) => ({
    title: check.looksAt,
    task: async (_: unknown, task: { title: string }) => {
      const over = new AbortController()
      void countSeconds(task, check.looksAt, over.signal)
      await run(check).finally(() => over.abort())
    },
  }))
  const shown = terminal?.isTTY === true
  await new Listr(tasks, {
    concurrent: AT_ONCE,
    exitOnError: true,
    registerSignalListeners: false,
    fallbackRendererCondition: false,
    renderer: shown ? 'default' : 'silent',
    rendererOptions: { clearOutput: true },
  }).run()
  const ordered = AREAS.flatMap((area) => suite.filter((check) => check.area === area))
  return withoutConsequences(ordered.flatMap((check) => found.get(check) ?? []))
}

async function countSeconds(
  task: { title: string },
  title: string,
  signal: AbortSignal,
): Promise<void> {
  const begin = performance.now()
  try {
    for (;;) {
      await delay(TICK_MS, undefined, { signal })
      task.title = `${title} (${Math.round((performance.now() - begin) / 1000)} s)`
    }
  } catch {
    // The check has ended.
  }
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
