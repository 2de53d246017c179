import { once } from 'node:events'
import { chmodSync, rmSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { accountNames } from '../many-sessions/load-plan.ts'
import { type LoadMeasurements, loadResult } from '../many-sessions/load-result.ts'
import { machineRoom, whatIsLacking } from '../many-sessions/machine-needs.ts'
import { privateMachine, removeCgroups } from '../many-sessions/private-machine.ts'
import type { BenchCase } from './bench-case.ts'

const SCENARIO = fileURLToPath(new URL('../many-sessions/scenario-process.js', import.meta.url))

/** Measures what each session costs a cluster of three nodes at two sizes, and whether anything stays behind. */
export const loadCase: BenchCase = {
  name: 'load',
  async run({ workplace, effort: { load: plan }, say }) {
    const lacking = whatIsLacking(plan, machineRoom())
    if (lacking.length > 0) {
      const title = ['load: cannot run on this machine.', ...lacking].join('\n  ')
      return { benchmark: 'load', title, unit: 'sessions', series: [], figures: [] }
    }
    const directory = workplace.folder('load')
    chmodSync(workplace.directory, 0o755)
    workplace.onClear(() => removeCgroups(directory))
    const machine = privateMachine(directory, accountNames(plan))
    const program = workplace.processes.start(
      [...machine, process.execPath, SCENARIO, directory, JSON.stringify(plan)],
      { ipc: true },
    )
    let measured: LoadMeasurements | undefined
    program.child.on('message', (message) => {
      if (typeof message === 'string') return say(message)
      measured = message as LoadMeasurements
      program.stop()
    })
    await once(program.child, 'close')
    if (measured === undefined) program.requireRunning()
    removeCgroups(directory)
    rmSync(directory, { recursive: true, force: true, maxRetries: 5 })
    return loadResult(measured as LoadMeasurements)
  },
}
