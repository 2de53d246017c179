import { fileURLToPath } from 'node:url'
import type { Command } from 'commander'
import type { Config } from '../../config.ts'
import { SESSION_FLAGS } from '../../system/pam/job-login.ts'
import type { Login } from '../../launcher/plugins/local/job-command.ts'

/** The help of the flag --umask, which several plugins have. */
export const UMASK_HELP = "the umask of jobs (default: the stricter of 0022 and the login's)"

/** The flags of the local plugin that decide how jobs switch to their accounts. */
export interface LoginFlags {
  readonly umask?: string
  readonly homeMarker?: string
  readonly pamService: string
  readonly pamSessions: boolean
}

export function loginFlags(config: Config): string[] {
  const { umask, home_marker, pam_service, pam_sessions } = config.launcher
  return [
    ...(umask === undefined ? [] : [`--umask=${umask}`]),
    ...(home_marker === undefined ? [] : [`--home-marker=${home_marker}`]),
    `--pam-service=${pam_service}`,
    ...(pam_sessions ? [] : ['--no-pam-sessions']),
  ]
}

export function withLoginFlags(command: Command): Command {
  return command
    .option('--umask <octal>', UMASK_HELP)
    .option('--home-marker <file>', 'a file that exists only while home directories are mounted')
    .option('--pam-service <name>', 'the PAM service for jobs', 'atelier')
    .option('--no-pam-sessions', 'do not open PAM sessions for jobs')
}

/** Converts the flags to a `Login`. `node` is the path of Node. */
export function toLogin(flags: LoginFlags, node: string): Login {
  const { umask, homeMarker, pamService: service, pamSessions } = flags
  const program = [node, ...SESSION_FLAGS, pamProgram('session')]
  return { umask, homeMarker, pam: pamSessions ? { service, program } : undefined }
}

/** Returns the path of a program in src/system/pam/. */
export function pamProgram(name: 'account' | 'authenticate' | 'session'): string {
  return fileURLToPath(new URL(`../../pam/${name}.js`, import.meta.url))
}
