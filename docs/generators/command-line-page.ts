import { PassThrough } from 'node:stream'
import type { Command, Option } from 'commander'
import { apiCommand } from '../../src/cli/api-command.ts'
import { CONNECT_HELP } from '../../src/cli/client/connect.ts'
import type { CliContext } from '../../src/cli/context.ts'
import { pathOf } from '../../src/cli/run-program.ts'
import { atelierProgram } from '../../src/cli/program.ts'

const WIDTH = 100

const INTRODUCTION = `# Command line

<!-- Generated from the help texts of the program by: npm run docs -->

This page shows the output of \`--help\` for every command.

## Common options

The help of a command explains these options too. On this page, each command only names those that it has.`

/** Returns the page docs/reference/command-line.md, with the help of every command. */
export async function commandLinePage(): Promise<string> {
  const printed: string[] = []
  const common = apiCommand('common', { summary: '', description: '', examples: [] })
  const sections = commandsOf(await atelierProgram(helpContext(printed))).map((command) => {
    const shared = command.options.filter((option) =>
      common.options.some((each) => isSame(option, each)),
    )
    for (const option of shared) option.hideHelp()
    command.helpOption(false).configureOutput({ getOutHelpWidth: () => WIDTH })
    command.outputHelp()
    const help = printed.splice(0).join('').replace(`${CONNECT_HELP}\n`, '').trim()
    const names = shared.map(({ long }) => `\`${long}\``).join(', ')
    const note = names === '' ? [] : [`[Common options](#common-options): ${names}`]
    return [`## ${pathOf(command)}`, textBlock(help), ...note].join('\n\n')
  })
  const options = common
    .configureHelp({ helpWidth: WIDTH })
    .helpInformation()
    .replace(/^[^]*?(?=Options:)/, '')
  return `${[INTRODUCTION, textBlock(options + CONNECT_HELP), ...sections].join('\n\n')}\n`
}

function isSame(a: Option, b: Option): boolean {
  return a.flags === b.flags && a.description === b.description
}

function textBlock(text: string): string {
  return `\`\`\`text\n${text}\n\`\`\``
}

function commandsOf(command: Command): readonly Command[] {
  return [command, ...command.commands.flatMap(commandsOf)]
}

/** Returns a context that prints the same help on every machine. */
function helpContext(printed: string[]): CliContext {
  const stdout = new PassThrough()
  stdout.write = (text: string) => printed.push(text) > 0
  return {
    version: '',
    script: '',
    execPath: '',
    webDirectory: '',
    environment: {},
    account: { name: '', home: '', root: true },
    stdin: new PassThrough(),
    stdout,
    stderr: stdout,
    parent: undefined,
    stopSignal: () => new AbortController().signal,
  }
}
