import { ownCommand } from '../system/own-command.ts'
import type { CliContext } from './context.ts'
import { atelierProgram } from './program.ts'
import { runProgram } from './run-program.ts'

/** Runs a command of the whole package, and returns its exit code. */
export async function runCommand(context: CliContext, args: readonly string[]): Promise<number> {
  const program = await atelierProgram(context, args[0])
  return runProgram(program.addHelpText('afterAll', howToType), context, args)
}

/** Returns the end of each help text if the command `atelier` of the examples does not exist here. */
function howToType(): string {
  const line = ownCommand('…')
  return line === 'atelier …' ? '' : `\nIn this folder, type "${line}" instead of "atelier …".`
}
