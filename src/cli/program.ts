import { Command } from 'commander'
import { COMMAND_GROUPS, OWN_UMASK_COMMANDS } from './command-groups.ts'
import type { CliContext } from './context.ts'
import { withOwnUmask } from './own-umask.ts'
import { withCommands } from './run-program.ts'
import { withHint } from './usage-hints.ts'

const WORDS = `
Terms:
  node      a server that runs Atelier: pages, API and the traffic to sessions
  session   a running IDE of one user; it survives restarts of Atelier
  job       a script that runs independently of sessions
  IDE       JupyterLab, Jupyter Notebook, VS Code or RStudio
  app       a program of the site that runs as a session, like an IDE
  Launcher  the service that starts and controls sessions and jobs

First steps:
  $ atelier setup
      As root on a server with the package: sets it up for all its users.
  $ atelier start
      Runs everything and prints a link that signs you in.
  $ atelier session start jupyterlab
      In another terminal: starts a session, like the button on the home page.
  $ atelier job submit script.R
      Submits a job. In the terminal of a session, this needs no setup.

Environment variables:
  ATELIER_CONFIG                  the configuration file, like --config
  ATELIER_ADDRESS, ATELIER_TOKEN  the address of another server, and an API token for it

The manual is below /manual/ of every server. Its files are in docs/ of Atelier's folder.

Exit codes: 0 success, 1 failure, 2 invalid command line.`

/** Returns the command line of Atelier. If `firstWord` names a command, it has only that command, and else all of them. */
export async function atelierProgram(context: CliContext, firstWord?: string): Promise<Command> {
  const program = new Command('atelier')
    .description(
      'An open workbench: RStudio, Jupyter and VS Code sessions and jobs in the browser.',
    )
    .version(context.version)
    .addHelpText('after', WORDS)
  const all = Object.entries(COMMAND_GROUPS).flatMap(([heading, group]) =>
    Object.entries(group).map(([name, load]) => ({ heading, name, load })),
  )
  const named = all.filter(({ name }) => name === firstWord)
  const commands = await Promise.all(
    (named.length > 0 ? named : all).map(async ({ heading, name, load }) => {
      const create = await load()
      const command = create(context, () => atelierProgram(context)).helpGroup(heading)
      return OWN_UMASK_COMMANDS.has(name) ? withOwnUmask(command, context) : command
    }),
  )
  program.commandsGroup('For users:').helpCommand(true)
  return withCommands(program, commands, context, withHint)
}
