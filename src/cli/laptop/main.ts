// The client for users' own computers: one file that needs only Node. Only this file of it accesses the process.
import { homedir, userInfo } from 'node:os'
import { Command } from 'commander'
import { jobCommand } from '../commands/users/job-command.ts'
import { loginCommand, logoutCommand } from '../commands/users/login-command.ts'
import { sessionCommand } from '../commands/users/session-command.ts'
import { sshCommand, sshConfigCommand } from '../commands/users/ssh-command.ts'
import type { CliContext } from '../context.ts'
import { runProgram, withCommands } from '../run-program.ts'
import { standardOutput } from '../standard-output.ts'

/** The server puts this before the program when users download it. */
declare const ATELIER_VERSION: string

const { stdout, finish } = standardOutput(process)
const context: CliContext = {
  version: ATELIER_VERSION,
  script: process.argv[1] ?? '',
  execPath: process.execPath,
  webDirectory: '',
  environment: process.env,
  account: { name: userInfo().username, home: homedir(), root: false },
  get stdin() {
    return process.stdin
  },
  stdout,
  stderr: process.stderr,
  parent: undefined,
  stopSignal() {
    const stop = new AbortController()
    for (const name of ['SIGTERM', 'SIGINT', 'SIGHUP']) process.on(name, () => stop.abort())
    return stop.signal
  },
}
const program = new Command('atelier')
  .description('Your sessions and jobs on an Atelier server. Begin with: atelier login URL')
  .version(context.version)
const commands = [
  loginCommand,
  logoutCommand,
  sessionCommand,
  jobCommand,
  sshCommand,
  sshConfigCommand,
].map((create) => create(context))
void runProgram(withCommands(program, commands, context), context, process.argv.slice(2))
  .then(finish)
  .then((exitCode) => process.exit(exitCode))
