import { once } from 'node:events'
import { chmodSync, rmSync } from 'node:fs'
import type { BenchContext } from '../cases/bench-case.ts'
import { privateMachine, removeCgroups } from './private-machine.ts'

/**
 * Runs a script as the first process of a private machine with these accounts. Its arguments are the machine's folder and
 * `args`. It sends its progress as texts, and then the measurements, which this returns.
 */
export async function runPrivately(
  { workplace, say }: BenchContext,
  name: string,
  accounts: readonly string[],
  [script, ...args]: readonly [string, ...string[]],
): Promise<unknown> {
  const directory = workplace.folder(name)
  chmodSync(workplace.directory, 0o755)
  workplace.onClear(() => removeCgroups(directory))
  const machine = privateMachine(directory, accounts)
  const program = workplace.processes.start(
    [...machine, process.execPath, script, directory, ...args],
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
  return measured
}
