import { type Command, CommanderError } from 'commander'
import { ownCommand } from '../system/own-command.ts'
import type { CliContext, Output } from './context.ts'
import { asFailure, CommandFailure, EXIT, ExitWith, describeError } from './failure.ts'
import { nameFlags } from './name-flags.ts'

/** Improves commander's message about an invalid command line. */
type Hint = (command: Command, said: string) => Promise<string> | string

/** Adds commands to a program, and makes all of them print through the context and throw their errors. */
export function withCommands(
  program: Command,
  commands: readonly Command[],
  context: CliContext,
  withHint: Hint = (_command, said) => said,
): Command {
  for (const command of commands) program.addCommand(command)
  const throughContext = (command: Command) => {
    // Otherwise `atelier` would take --version from the arguments of a script.
    if (command.commands.length > 0) command.enablePositionalOptions()
    command.configureOutput({
      writeOut: (text) => context.stdout.write(text),
      writeErr: (text) => context.stderr.write(text),
      // The caller of this program prints errors, so commander must not.
      outputError: () => undefined,
    })
    command.exitOverride((error) => {
      throw error.code.startsWith('commander.help') || error.code === 'commander.version'
        ? error
        : new InvalidUsage(command, error, withHint)
    })
    command.commands.forEach(throughContext)
  }
  throughContext(program)
  return program
}

/** Runs the command that `args` name, prints errors, and returns the exit code. */
export async function runProgram(
  program: Command,
  { stderr }: CliContext,
  args: readonly string[],
): Promise<number> {
  let command = program
  program.hook('preAction', (_program, called) => void (command = called))
  try {
    await program.parseAsync(args, { from: 'user' })
    return EXIT.ok
  } catch (error) {
    const failure =
      error instanceof InvalidUsage ? await error.explain() : withFlags(error, command)
    return reportFailure(failure, stderr, args.includes('--json'))
  }
}

/** Returns an error of the API with flags instead of the fields of the request. */
function withFlags(error: unknown, command: Command): unknown {
  if (!(error instanceof CommandFailure)) return error
  return new CommandFailure(error.code, nameFlags(error, command))
}

class UsageError extends CommandFailure {
  constructor(message: string) {
    super('USAGE', message)
    this.name = 'UsageError'
  }
}

/** Commander's refusal of a command line. Its hint comes later, because commander cannot wait for it. */
class InvalidUsage extends Error {
  readonly #command: Command
  readonly #withHint: Hint

  constructor(command: Command, error: CommanderError, withHint: Hint) {
    super(error.message.replace(/^error: |\.$/g, '').replaceAll('\n', ' '))
    this.name = 'InvalidUsage'
    this.#command = command
    this.#withHint = withHint
  }

  async explain(): Promise<UsageError> {
    const command = this.#command
    const help = `${pathOf(command)} --help`.replace(/^atelier /, '')
    const hint = dashesHint(command, this.message) ?? (await this.#withHint(command, this.message))
    return new UsageError(`${hint}. See: ${ownCommand(help)}`)
  }
}

/** Explains `--` if an unknown option may be meant for the program that the command runs. */
function dashesHint(command: Command, message: string): string | undefined {
  const [, flag] = /^unknown option '(.*?)'/.exec(message) ?? []
  const last = command.registeredArguments.at(-1)?.name() ?? ''
  if (flag === undefined || !['arguments', 'command'].includes(last)) return undefined
  return `${message}. If it is for your program, put -- before the program's arguments: -- ${flag}`
}

/** Returns the words after the name of a command, as they were typed. */
export function wordsOf(command: Command): readonly string[] {
  return command.parent?.args.slice(1) ?? []
}

/** Returns the words that call a command, such as `atelier session list`. */
export function pathOf(command: Command): string {
  return command.parent ? `${pathOf(command.parent)} ${command.name()}` : command.name()
}

/** Prints an error as a sentence or as `{error: {code, message}}`, and returns the exit code. */
function reportFailure(error: unknown, stderr: Output, json: boolean): number {
  // Requested help and --version have exit code 0. Other help means that a command is missing.
  if (error instanceof CommanderError) return error.exitCode === 0 ? EXIT.ok : EXIT.usage
  if (error instanceof ExitWith) return error.exitCode
  if (json) stderr.write(`${JSON.stringify({ error: asFailure(error) })}\n`)
  else stderr.write(`atelier: ${describeError(error)}\n`)
  return error instanceof UsageError ? EXIT.usage : EXIT.error
}
