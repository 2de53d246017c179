import { Command } from 'commander'
import { appCommand } from './commands/install/app-command.ts'
import { auditCommand } from './commands/operate/audit-command.ts'
import { backupCommand, restoreCommand } from './commands/operate/backup-command.ts'
import { clusterCommand } from './commands/install/cluster-command.ts'
import { completionCommand } from './commands/users/completion-command.ts'
import { configCommand } from './commands/install/config-command.ts'
import type { CliContext } from './context.ts'
import { credentialCommand } from './commands/users/credential-command.ts'
import { secretCommand } from './commands/users/secret-command.ts'
import { doctorCommand } from './commands/operate/doctor-command.ts'
import { ideCommand } from './commands/install/ide-command.ts'
import { imageCommand } from './commands/install/image-command.ts'
import { jobCommand } from './commands/users/job-command.ts'
import { launcherCommand } from './commands/services/launcher-command.ts'
import { nginxCommand } from './commands/services/nginx-command.ts'
import { mailCommand } from './commands/install/mail-command.ts'
import { metricsCommand } from './commands/operate/metrics-command.ts'
import { nodeCommand } from './commands/operate/node-command.ts'
import { noticeCommand } from './commands/operate/notice-command.ts'
import { pamCommand } from './commands/install/pam-command.ts'
import { pluginCommand } from './commands/services/plugin-command.ts'
import { publicationCommand } from './commands/users/publication-command.ts'
import { publishCommand } from './commands/users/publish-command.ts'
import { scheduleCommand } from './commands/users/schedule-command.ts'
import { sessionCommand } from './commands/users/session-command.ts'
import { setupCommand } from './commands/install/setup-command.ts'
import { signInCommand } from './commands/operate/sign-in-command.ts'
import { startCommand } from './commands/install/start-command.ts'
import { teamCommand } from './commands/users/team-command.ts'
import { tokenCommand } from './commands/users/token-command.ts'
import { usageCommand } from './commands/operate/usage-command.ts'
import { userCommand } from './commands/operate/user-command.ts'
import { versionsCommand } from './commands/users/versions-command.ts'
import { loginCommands } from './commands/users/login-command.ts'
import { sshCommands } from './commands/users/ssh-command.ts'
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

/** Returns the command line of Atelier: every command with its help. */
export function atelierProgram(context: CliContext): Command {
  const program = new Command('atelier')
    .description(
      'An open workbench: RStudio, Jupyter and VS Code sessions and jobs in the browser.',
    )
    .version(context.version)
    .addHelpText('after', WORDS)
  const own = (command: Command) => withOwnUmask(command, context)
  const groups = {
    'For users:': [
      sessionCommand(context),
      jobCommand(context),
      scheduleCommand(context),
      publishCommand(context),
      publicationCommand(context),
      teamCommand(context),
      secretCommand(context),
      credentialCommand(context),
      versionsCommand(context),
      tokenCommand(context),
      completionCommand(context, () => program),
    ],
    'For users on their own computer:': [...loginCommands(context), ...sshCommands(context)],
    'For administrators, to install:': [
      own(setupCommand(context)),
      own(startCommand(context)),
      configCommand(context),
      ideCommand(context),
      imageCommand(context),
      own(appCommand(context)),
      own(pamCommand(context)),
      mailCommand(context),
      own(clusterCommand(context)),
    ],
    'For administrators, to operate:': [
      own(doctorCommand(context)),
      own(nodeCommand(context)),
      userCommand(context),
      signInCommand(context),
      noticeCommand(context),
      usageCommand(context),
      auditCommand(context),
      metricsCommand(context),
      own(backupCommand(context)),
      own(restoreCommand(context)),
    ],
    'For services, which systemd or Atelier starts:': [
      own(launcherCommand(context)),
      own(nginxCommand(context)),
      own(pluginCommand(context)),
    ],
  }
  const commands = Object.entries(groups).flatMap(([heading, members]) =>
    members.map((command) => command.helpGroup(heading)),
  )
  program.commandsGroup('For users:').helpCommand(true)
  return withCommands(program, commands, context, withHint)
}
