import { fileURLToPath } from 'node:url'
import { type HallMeasurements, hallResult } from '../many-sessions/hall-result.ts'
import { accountNames } from '../many-sessions/load-plan.ts'
import { type LoadMeasurements, loadResult } from '../many-sessions/load-result.ts'
import { machineRoom, whatIsLacking } from '../many-sessions/machine-needs.ts'
import { runPrivately } from '../many-sessions/run-privately.ts'
import type { Result } from '../report/result.ts'
import type { BenchCase, BenchContext } from './bench-case.ts'

const SCENARIO = fileURLToPath(new URL('../many-sessions/scenario-process.js', import.meta.url))

/** Measures what each session costs a cluster of three nodes at two sizes, and whether anything stays behind. */
export const loadCase: BenchCase = {
  name: 'load',
  run: (context) =>
    runScenario(context, 'load', accountNames(context.effort.load), (measured) =>
      loadResult(measured as LoadMeasurements),
    ),
}

/** Measures how long a class waits for accounts that Atelier creates, and for the submission of jobs. */
export const lectureHallCase: BenchCase = {
  name: 'lecture-hall',
  partOf: 'load',
  run: (context) =>
    runScenario(context, 'lecture-hall', [], (measured) =>
      hallResult(...(measured as [HallMeasurements, HallMeasurements])),
    ),
}

/** Runs a scenario on a private machine that has these accounts. */
async function runScenario(
  context: BenchContext,
  benchmark: string,
  accounts: readonly string[],
  toResult: (measured: unknown) => Result,
): Promise<Result> {
  const plan = context.effort.load
  const lacking = whatIsLacking(plan, machineRoom())
  if (lacking.length > 0) {
    const title = [`${benchmark}: cannot run on this machine.`, ...lacking].join('\n  ')
    return { benchmark, title, unit: 'sessions', series: [], figures: [] }
  }
  return toResult(
    await runPrivately(context, benchmark, accounts, [SCENARIO, benchmark, JSON.stringify(plan)]),
  )
}
