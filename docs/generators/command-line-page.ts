import { PassThrough } from 'node:stream'
import type { Command } from 'commander'
import type { CliContext } from '../../src/cli/context.ts'
import { pathOf } from '../../src/cli/run-program.ts'
import { atelierProgram } from '../../src/cli/program.ts'

const WIDTH = 100

const INTRODUCTION = `# Command line

<!-- Generated from the help texts of the program by: npm run docs -->

This page shows the output of \`--help\` for every command. With \`--json\`, commands print JSON.`

/** Returns the page docs/reference/command-line.md, with the help of every command. */
export function commandLinePage(): string {
  const printed: string[] = []
  const sections = commandsOf(atelierProgram(helpContext(printed))).map((command) => {
    command.configureOutput({ getOutHelpWidth: () => WIDTH })
    command.outputHelp()
    return `## ${pathOf(command)}\n\n\`\`\`text\n${printed.splice(0).join('').trim()}\n\`\`\``
  })
  return `${[INTRODUCTION, ...sections].join('\n\n')}\n`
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
