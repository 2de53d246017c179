import type { Command } from 'commander'

export interface Teaching {
  /** A few words for the list of commands. */
  readonly summary: string
  /** What the command does, in sentences. */
  readonly description: string
  /** Command lines with a description of what each does. */
  readonly examples: readonly (readonly [commandLine: string, does: string])[]
  readonly subcommands?: readonly Command[]
}

/** Adds the help of a command: summary, description and examples. Also adds its subcommands. */
export function describe(command: Command, teaching: Teaching): Command {
  const examples = teaching.examples.map(([line, does]) => `  $ ${line}\n      ${does}`)
  for (const each of teaching.subcommands ?? []) command.addCommand(each)
  return command
    .summary(teaching.summary)
    .description(teaching.description)
    .addHelpText('after', `\nExamples:\n${examples.join('\n')}`)
}

export function withJson(command: Command): Command {
  return command.option('--json', 'print JSON, for programs')
}

export interface JsonOption {
  readonly json?: boolean
}
