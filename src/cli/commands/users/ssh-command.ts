import { Command, Option } from 'commander'
import { CONNECT_HELP } from '../../client/connect.ts'
import { withLocalServer } from '../../client/local-server.ts'
import type { CliContext } from '../../context.ts'
import { describe } from '../../describe.ts'
import { type ConfigureOptions, configureSsh } from '../../ssh/configure-ssh.ts'
import { runSsh, type SshOptions } from '../../ssh/run-ssh.ts'

export function sshCommand(context: CliContext): Command {
  return describe(withLocalServer(new Command('ssh')), {
    summary: 'open a shell or run a command in a session',
    description:
      "Opens a shell or runs a command in a session, with the session's account, limits, environment and folder. A stopped session starts again. As with ssh, the session's shell reads the command. The exit code is that of the command, or 255 if the connection fails or the folder is gone. It needs OpenSSH's ssh, and a token with the scope ssh.",
    examples: [
      ['atelier ssh thesis', 'opens a shell'],
      ['atelier ssh thesis -- python train.py', "runs a command in the session's folder"],
    ],
  })
    .addHelpText('after', CONNECT_HELP)
    .argument('<session>', 'the id or name of the session')
    .argument('[command...]', 'the command, after --')
    .option('-t, --tty', 'give the command a terminal')
    .action((session: string, command: string[], options: SshOptions) =>
      runSsh(context, { session, command }, options),
    )
}

export function sshConfigCommand(context: CliContext): Command {
  return describe(new Command('ssh-config'), {
    summary: 'make your sessions hosts for ssh, rsync, git and editors',
    description:
      'Writes a block at the top of ~/.ssh/config, and leaves the rest of the file alone. A session named thesis is then the host thesis.atelier, also if you start it later. Editors list the sessions that exist now. Run the command after "atelier login", and again after an update of this client or of Node.',
    examples: [
      ['atelier ssh-config', 'afterwards, try: ssh thesis.atelier'],
      ['atelier ssh-config --print', 'for a configuration that you keep yourself'],
    ],
  })
    .option('--file <file>', 'the file to change (default: ~/.ssh/config)')
    .addOption(
      new Option('--print', 'print the block, and change no configuration').conflicts('file'),
    )
    .addOption(new Option('--remove', 'remove the block').conflicts('print'))
    .action((options: ConfigureOptions) => configureSsh(context, options))
}
