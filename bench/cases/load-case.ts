import { once } from 'node:events'
import { chmodSync, rmSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { type HallMeasurements, hallResult } from '../many-sessions/hall-result.ts'
import { accountNames } from '../many-sessions/load-plan.ts'
import { type LoadMeasurements, loadResult } from '../many-sessions/load-result.ts'
import { machineRoom, whatIsLacking } from '../many-sessions/machine-needs.ts'
import { privateMachine, removeCgroups } from '../many-sessions/private-machine.ts'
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
  { workplace, effort: { load: plan }, say }: BenchContext,
  benchmark: string,
  accounts: readonly string[],
  toResult: (measured: unknown) => Result,
): Promise<Result> {
  const lacking = whatIsLacking(plan, machineRoom())
  if (lacking.length > 0) {
    const title = [`${benchmark}: cannot run on this machine.`, ...lacking].join('\n  ')
    return { benchmark, title, unit: 'sessions', series: [], figures: [] }
  }
  const directory = workplace.folder(benchmark)
  chmodSync(workplace.directory, 0o755)
  workplace.onClear(() => removeCgroups(directory))
  const machine = privateMachine(directory, accounts)
  const program = workplace.processes.start(
    [...machine, process.execPath, SCENARIO, directory, benchmark, JSON.stringify(plan)],
    { ipc: true },
  )
  let measured: unknown
  program.child.on('message', (message) => {
    if (typeof message === 'string') return say(message)
    measured = message
    program.stop()
  })
  await once(program.child, 'close')
  if (measured === undefined) program.requireRunning()
  removeCgroups(directory)
  rmSync(directory, { recursive: true, force: true, maxRetries: 5 })
  return toResult(measured)
}
