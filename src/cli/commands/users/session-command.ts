import { Argument, Command, Option } from 'commander'
import { IDE_NAMES } from '../../../config/ide-names.ts'
import { apiCommand } from '../../api-command.ts'
import type { CliContext } from '../../context.ts'
import { parseDuration, parseMoment } from '../../options/times.ts'
import {
  keepSession,
  listSessions,
  openSession,
  removeSession,
  restartSession,
  showPorts,
  showSession,
  startSession,
  stopSession,
  type KeepOptions,
  type Options,
  type RestartOptions,
  type StartOptions,
  type StopOptions,
} from '../../session-actions.ts'
import { withResources } from '../../options/resource-flags.ts'
import { withFields } from '../../options/field-option.ts'
import { CONNECT_HELP } from '../../client/connect.ts'
import { withLocalServer } from '../../client/local-server.ts'
import { describe } from '../../describe.ts'
import { printSessionLog } from '../../session-logs.ts'

export function sessionCommand(context: CliContext): Command {
  const session = new Argument(
    '<session>',
    'the name of the session, its id, or the first 4 or more characters of its id',
  )

  const list = apiCommand('list', {
    summary: 'show your sessions',
    description:
      'Shows your sessions, oldest first: id, name, IDE, state, since when, when Atelier will stop an unused session, and the reason for the state.',
    examples: [
      ['atelier session list', 'as a table'],
      ['atelier session list --json', 'with all fields of the API'],
    ],
  }).action((options: Options) => listSessions(context, options))

  const show = apiCommand('show', {
    summary: 'show one session, and what keeps it active',
    description:
      'Shows the state of a session, its memory, when it was last used, and what keeps it active without you.',
    examples: [['atelier session show thesis', 'one fact per line']],
  })
    .addArgument(session)
    .action((wanted: string, options: Options) => showSession(context, wanted, options))

  const startLeaf = apiCommand('start', {
    summary: 'start a session',
    description:
      'Starts a session, which is a running IDE. It survives restarts of Atelier. Open it with "atelier session open" or from the home page.',
    examples: [
      ['atelier session start jupyterlab', 'prints the id and state of the session'],
      ['atelier session start vscode --name thesis --wait', 'waits until the session is ready'],
      ['atelier session start ssh --name thesis', 'starts a session without an IDE, for SSH'],
      ['atelier session start vscode --node node-2 --wait', 'tests a drained node'],
      [
        'atelier session start jupyterlab --cluster Slurm --queue gpu --gpus 1 --time 8h',
        'runs on a host of the Launcher cluster Slurm',
      ],
    ],
  })
  const ide = new Argument('<ide>', 'the IDE to run, an app of the site, or ssh for no IDE')
  // Without a check, because only the server knows the apps.
  ide.argChoices = [...IDE_NAMES]
  const start = withFields(withResources(startLeaf, 'session'))
    .addArgument(ide)
    .option('--name <name>', 'a name for the session')
    .option('--folder <path>', 'the folder of the session on the server (default: your home)')
    .option('--python <id>', 'the Python version, an id from "atelier versions"')
    .option('--r <id>', 'the R version, an id from "atelier versions"')
    .option(
      '--node <name>',
      'for administrators: the node that runs the session, even if it is drained',
    )
    .option('--wait', 'wait until the session is ready; exit with code 1 if it fails')
    .action((name: string, options: Options & StartOptions, command: Command) =>
      startSession(context, name, options, command),
    )

  const open = apiCommand('open', {
    summary: 'print a link that opens a session in a browser',
    description:
      'Prints a link that signs in a browser and opens the session. The link works once, within a day. With an API token, or if users sign in another way, it prints the plain address of the session, for a browser that is already signed in.',
    examples: [['atelier session open thesis', 'prints a link for the session named thesis']],
  })
    .addArgument(session)
    .action((wanted: string, options: Options) => openSession(context, wanted, options))

  const stop = apiCommand('stop', {
    summary: 'stop a session',
    description:
      'Stops the IDE of a session, and kills it if that takes longer than sessions.stop_timeout_seconds. RStudio gets more time while R saves its workspace. A session that has already ended stays as it is.',
    examples: [
      ['atelier session stop thesis', 'shuts down the IDE cleanly'],
      ['atelier session stop thesis --force', 'kills an IDE that hangs'],
    ],
  })
    .addArgument(session)
    .option('--force', 'kill the IDE at once')
    .option('--reason <text>', 'for administrators and roles: what the owner reads')
    .option('--of-user <name>', 'for administrators and roles: the owner of the session')
    .action((wanted: string, options: Options & StopOptions) =>
      stopSession(context, wanted, options),
    )

  const remove = apiCommand('remove', {
    summary: 'remove a session that has ended',
    description:
      'Removes a session that has ended from your list. The variables and unsaved text of RStudio go to your bin. Restoring them on the page Files brings the session back.',
    examples: [['atelier session remove thesis', 'removes the stopped session named thesis']],
  })
    .addArgument(session)
    .option('--of-user <name>', 'for administrators: the owner of the session')
    .action((wanted: string, options: Options & StopOptions) =>
      removeSession(context, wanted, options),
    )

  const restart = apiCommand('restart', {
    summary: 'start a session again that has ended or is lost',
    description:
      'Starts a session again that was stopped, has failed or is lost. It keeps its id, so that an open browser tab connects again and can save its work. A lost session starts on another node if one is available.',
    examples: [
      ['atelier session restart thesis', 'prints the id and state of the session'],
      ['atelier session restart thesis --wait', 'waits until the session is ready'],
      ['atelier session restart thesis --profile large', 'continues with more memory'],
    ],
  })
    .addArgument(session)
    .option('--profile <name>', 'another resource profile; stops the session first if it runs')
    .option('--wait', 'wait until the session is ready; exit with code 1 if it fails')
    .action((wanted: string, options: Options & RestartOptions) =>
      restartSession(context, wanted, options),
    )

  const keep = apiCommand('keep', {
    summary: 'keep an unused session running',
    description:
      'Keeps a session running until a given time, despite sessions.stop_idle_after_seconds and sessions.maximum_age_seconds. The maximum is sessions.keep_at_most_seconds.',
    examples: [
      ['atelier session keep thesis --for 4h', 'for four hours from now'],
      ['atelier session keep thesis --until 18:00', 'today, or tomorrow if that time has passed'],
      ['atelier session keep thesis --no-longer', 'applies the normal limits again'],
    ],
  })
    .addArgument(session)
    .addOption(
      new Option('--until <time>', 'a time, such as 18:00 or 2026-11-24T18:00')
        .argParser((text) => parseMoment(text, new Date()))
        .conflicts(['for', 'longer']),
    )
    .addOption(
      new Option('--for <duration>', 'a duration, such as 90m, 4h or 2d')
        .argParser(parseDuration)
        .conflicts(['longer']),
    )
    .option('--no-longer', 'apply the normal limits again')
    .action((wanted: string, options: Options & KeepOptions) =>
      keepSession(context, wanted, options),
    )

  const ports = apiCommand('ports', {
    summary: 'show the web apps of a session',
    description:
      'Shows the programs of a session that listen on a loopback port, such as Shiny, Streamlit or TensorBoard, and the address that opens each of them in the browser. It does not show programs started outside the session.',
    examples: [['atelier session ports thesis', 'lists the ports of the session named thesis']],
  })
    .addArgument(session)
    .action((wanted: string, options: Options) => showPorts(context, wanted, options))

  const logs = describe(withLocalServer(new Command('logs')), {
    summary: 'print the log of a session',
    description:
      'Prints what the IDE of a session has written since its start. Of a session that has failed, it prints the last lines.',
    examples: [['atelier session logs thesis', 'the log so far']],
  })
    .addHelpText('after', CONNECT_HELP)
    .addArgument(session)
    .option('-f, --follow', 'continue until the session ends')
    .action((wanted: string, options: Options & { follow?: boolean }) =>
      printSessionLog(context, wanted, options),
    )

  const command = new Command('session')
    .summary('list, start, open and stop your sessions')
    .description(
      'Your sessions on this machine, as on the home page. The account that runs Atelier needs no sign-in. After "atelier login", or with an API token in the environment, these commands work with any server.',
    )
  for (const each of [list, show, start, open, keep, stop, restart, remove, ports, logs])
    command.addCommand(each)
  return command
}
