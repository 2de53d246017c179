import type { Command } from 'commander'
import type { CliContext } from './context.ts'

/** Creates a command. `program` returns the command line with all commands. */
type CreateCommand = (context: CliContext, program: () => Promise<Command>) => Command

type CommandGroup = Readonly<Record<string, () => Promise<CreateCommand>>>

/** The commands by their heading in the help. Each is imported on demand, because importing all takes most of a short command's time. */
export const COMMAND_GROUPS: Readonly<Record<string, CommandGroup>> = {
  'For users:': {
    session: async () => (await import('./commands/users/session-command.ts')).sessionCommand,
    job: async () => (await import('./commands/users/job-command.ts')).jobCommand,
    schedule: async () => (await import('./commands/users/schedule-command.ts')).scheduleCommand,
    publish: async () => (await import('./commands/users/publish-command.ts')).publishCommand,
    publication: async () =>
      (await import('./commands/users/publication-command.ts')).publicationCommand,
    team: async () => (await import('./commands/users/team-command.ts')).teamCommand,
    secret: async () => (await import('./commands/users/secret-command.ts')).secretCommand,
    credential: async () =>
      (await import('./commands/users/credential-command.ts')).credentialCommand,
    versions: async () => (await import('./commands/users/versions-command.ts')).versionsCommand,
    token: async () => (await import('./commands/users/token-command.ts')).tokenCommand,
    completion: async () =>
      (await import('./commands/users/completion-command.ts')).completionCommand,
  },
  'For users on their own computer:': {
    login: async () => (await import('./commands/users/login-command.ts')).loginCommand,
    logout: async () => (await import('./commands/users/login-command.ts')).logoutCommand,
    ssh: async () => (await import('./commands/users/ssh-command.ts')).sshCommand,
    'ssh-config': async () => (await import('./commands/users/ssh-command.ts')).sshConfigCommand,
  },
  'For administrators, to install:': {
    setup: async () => (await import('./commands/install/setup-command.ts')).setupCommand,
    start: async () => (await import('./commands/install/start-command.ts')).startCommand,
    config: async () => (await import('./commands/install/config-command.ts')).configCommand,
    ide: async () => (await import('./commands/install/ide-command.ts')).ideCommand,
    image: async () => (await import('./commands/install/image-command.ts')).imageCommand,
    app: async () => (await import('./commands/install/app-command.ts')).appCommand,
    pam: async () => (await import('./commands/install/pam-command.ts')).pamCommand,
    mail: async () => (await import('./commands/install/mail-command.ts')).mailCommand,
    cluster: async () => (await import('./commands/install/cluster-command.ts')).clusterCommand,
  },
  'For administrators, to operate:': {
    doctor: async () => (await import('./commands/operate/doctor-command.ts')).doctorCommand,
    node: async () => (await import('./commands/operate/node-command.ts')).nodeCommand,
    user: async () => (await import('./commands/operate/user-command.ts')).userCommand,
    'sign-in': async () => (await import('./commands/operate/sign-in-command.ts')).signInCommand,
    notice: async () => (await import('./commands/operate/notice-command.ts')).noticeCommand,
    usage: async () => (await import('./commands/operate/usage-command.ts')).usageCommand,
    audit: async () => (await import('./commands/operate/audit-command.ts')).auditCommand,
    metrics: async () => (await import('./commands/operate/metrics-command.ts')).metricsCommand,
    backup: async () => (await import('./commands/operate/backup-command.ts')).backupCommand,
    restore: async () => (await import('./commands/operate/backup-command.ts')).restoreCommand,
  },
  'For services, which systemd or Atelier starts:': {
    launcher: async () => (await import('./commands/services/launcher-command.ts')).launcherCommand,
    nginx: async () => (await import('./commands/services/nginx-command.ts')).nginxCommand,
    plugin: async () => (await import('./commands/services/plugin-command.ts')).pluginCommand,
  },
}

/** The commands that write Atelier's own files; see `withOwnUmask`. */
export const OWN_UMASK_COMMANDS: ReadonlySet<string> = new Set([
  'setup',
  'start',
  'app',
  'pam',
  'cluster',
  'doctor',
  'node',
  'backup',
  'restore',
  'launcher',
  'nginx',
  'plugin',
])
