import { Argument, Command, type Option } from 'commander'
import { configKeys } from '../../../config/keys.ts'
import { bashCompletion, type CompletableCommand, type Values } from '../../bash-completion.ts'
import type { CliContext } from '../../context.ts'
import { describe } from '../../describe.ts'

/** `atelier completion`. `program` returns the command line to complete, which includes this command. */
export function completionCommand(
  { stdout }: Pick<CliContext, 'stdout'>,
  program: () => Promise<Command>,
): Command {
  const command = describe(new Command('completion'), {
    summary: 'print a completion script for your shell',
    description:
      'Prints a script that lets your shell complete commands, options, IDEs and configuration keys with the Tab key.',
    examples: [
      [
        'atelier completion bash > ~/.local/share/bash-completion/completions/atelier',
        'installs it permanently',
      ],
      [
        'atelier completion bash',
        'prints it; "source <(atelier completion bash)" enables it in this terminal',
      ],
    ],
  })
  return command
    .addArgument(new Argument('<shell>', 'your shell').choices(['bash']))
    .action(async () => {
      const root = await program()
      stdout.write(bashCompletion(root.name(), completable(root, [])))
    })
}

/** Returns the completions for a command and all its subcommands. */
function completable(command: Command, path: readonly string[]): CompletableCommand[] {
  const own: CompletableCommand = {
    path,
    subcommands: command.commands.map((each) => each.name()),
    options: [
      ...command.options.map((option) => ({
        flag: option.long ?? option.flags,
        values: takesValue(option) ? optionValues(option) : undefined,
      })),
      { flag: '--help', values: undefined },
    ],
    arguments: argumentValues(command),
  }
  const below = command.commands.flatMap((each) => completable(each, [...path, each.name()]))
  return [own, ...below]
}

function takesValue(option: Option): boolean {
  return option.required || option.optional
}

function optionValues(option: Option): Values {
  if (option.argChoices) return option.argChoices
  if (option.long === '--set') return configKeys().map(({ name }) => `${name}=`)
  return namesFile(option.flags) ? 'files' : 'anything'
}

function argumentValues(command: Command): Values {
  const [first] = command.registeredArguments
  if (first?.argChoices) return first.argChoices
  return first && namesFile(first.name()) ? 'files' : 'anything'
}

function namesFile(text: string): boolean {
  return /\b(file|directory|target)\b/.test(text)
}
