import { fileURLToPath } from 'node:url'
import type { SubmittedJob } from '../../service/plugin-requests.ts'
import type { Account } from '../../../system/accounts/accounts.ts'
import { LOGIN_VARIABLE } from '../../../system/pam/job-login.ts'
import { programText, withValues } from '../../../system/program-text.ts'
import { invalidVariable, startValues, variableEntry } from '../kit/start/start-script.ts'
import type { JobImage } from './images/job-image.ts'
import { HOST_ROOT, READ_VARIABLES, runtimeConfig } from './images/runtime-config.ts'
import { type DrainKind, drainWords } from './output-drain.ts'

/** A program with its arguments and its complete environment. */
export interface Command {
  readonly exe: string
  readonly args: readonly string[]
  readonly environment: Readonly<Record<string, string>>
}

const DEFAULT_PATH = '/usr/local/bin:/usr/bin:/bin'

/** How jobs switch to their accounts. */
export interface Login {
  /** The umask of their processes; see `StartOptions`. */
  readonly umask: string | undefined
  /** A file that exists only while home directories are mounted; undefined if there is none. */
  readonly homeMarker: string | undefined
  /** How to open PAM sessions: the service, and the program of src/system/pam/session.ts. Undefined to open none. */
  readonly pam: { readonly service: string; readonly program: readonly string[] } | undefined
}

/** The default login, without PAM. */
export const PLAIN_LOGIN: Login = { umask: undefined, homeMarker: undefined, pam: undefined }

/** Returns the basic environment of a job's account. Variables from PAM and the login shell override it. */
function loginEnvironment({ home, name, shell }: Account): Record<string, string> {
  return {
    HOME: home,
    USER: name,
    LOGNAME: name,
    SHELL: shell,
    PATH: DEFAULT_PATH,
  }
}

/** Returns the environment that overrides that of the login: the submitted variables, then our own. */
export function jobEnvironment(
  { environment }: Pick<SubmittedJob, 'environment'>,
  ours: Readonly<Record<string, string>>,
): Record<string, string> {
  return {
    ...Object.fromEntries(environment.map(({ name, value }) => [name, value])),
    ...ours,
  }
}

/**
 * Returns the command that runs a job in its directory. `become` says whether the job switches to its account.
 * Arguments contain no part of the environment, because every user can read them. Throws a PluginError for an invalid
 * variable name.
 */
export function jobCommand(job: {
  readonly directory: string
  readonly account: Account
  readonly become: boolean
  readonly login: Login
  readonly workingDirectory: string
  readonly command: Command
  /** The folder that the job creates as its TMPDIR, unless it has one. */
  readonly temporary?: string | undefined
  /** Shell commands that run as the account after its login. */
  readonly afterLogin?: string
  /** The oom_score_adj of its processes. Default: that of the plugin. */
  readonly oomScore?: number
  /** Default `plain`. */
  readonly drain?: DrainKind
  /** The image in which it runs, with the paths that only this job sees. It needs `become`. */
  readonly image?: JobImage | undefined
}): Command & { readonly runtimeConfig?: object } {
  const { directory, account, become, login, workingDirectory, command, image } = job
  const { umask, homeMarker, pam } = login
  const confine = ['/bin/sh', fileURLToPath(new URL('confine-job.sh', import.meta.url))]
  const drain = drainWords(job.drain ?? 'plain', account)
  const script = `${image ? READ_VARIABLES : ''}eval "$${SCRIPT_VARIABLE}"`
  // An image may not show the folder of the marker.
  const marker = image && homeMarker ? HOST_ROOT + homeMarker : (homeMarker ?? '')
  const start = ['/bin/sh', '-c', script, 'job', workingDirectory, marker]
  const args = [...drain.asAccount, ...start, command.exe, ...command.args]
  const hasGroups = pam !== undefined
  const onServer = [...(become ? asAccount(account, hasGroups) : []), ...args]
  return {
    ...(image && { runtimeConfig: runtimeConfig({ ...image, directory, account, args }) }),
    exe: '/bin/sh',
    args: [
      fileURLToPath(new URL('start-job.sh', import.meta.url)),
      directory,
      ...drain.asLauncher,
      ...(become && pam ? [...pam.program, 'open', pam.service, account.name] : []),
      ...confine,
      ...(image ? intoImage(image, account, hasGroups) : onServer),
    ],
    environment: {
      PATH: DEFAULT_PATH,
      [HOME_VARIABLE]: account.home,
      [OOM_VARIABLE]: String(job.oomScore ?? ''),
      [SCRIPT_VARIABLE]: withValues(BECOME_JOB, {
        GIVEN_CHECK_HOME: CHECK_HOME,
        GIVEN_AFTER_LOGIN: job.afterLogin ?? '',
        GIVEN_TEMPORARY: job.temporary ?? '',
        ...startValues({ umask, keepsPath: image !== undefined }),
      }),
      ...numbered(LOGIN_VARIABLE, loginEnvironment(account)),
      ...numbered(ENTRY_VARIABLE, command.environment),
      ...(image && { ATELIER_IMAGE: image.name, ...numbered(IMAGE_VARIABLE, image.variables) }),
    },
  }
}

function intoImage({ folder, runtime }: JobImage, { name }: Account, hasGroups: boolean): string[] {
  const script = fileURLToPath(new URL('images/enter-image.sh', import.meta.url))
  const words = [folder, runtime, name, hasGroups ? 'keep' : 'look-up']
  return ['unshare', '--mount', '--propagation=slave', '/bin/sh', script, ...words]
}

/** A PAM session already has the groups of its account, with those that PAM has added. */
function asAccount({ uid, gid }: Account, hasGroups: boolean): string[] {
  const groups = hasGroups ? '--keep-groups' : '--init-groups'
  return ['setpriv', `--reuid=${uid}`, `--regid=${gid}`, groups, '--']
}

function numbered(
  prefix: string,
  environment: Readonly<Record<string, string>>,
): Record<string, string> {
  const entries = Object.entries(environment).map(environmentEntry)
  return {
    ...Object.fromEntries(entries.map((entry, index) => [`${prefix}${index}`, entry])),
    [`${prefix}COUNT`]: String(entries.length),
  }
}

function environmentEntry([name, value]: [string, string]): string {
  const prefixes = [ENTRY_VARIABLE, LOGIN_VARIABLE, IMAGE_VARIABLE]
  if (prefixes.some((prefix) => name.startsWith(prefix))) throw invalidVariable(name)
  return variableEntry(name, value)
}

/**
 * The prefix of the variables with the environment from the submission. LOGIN_VARIABLE is the one for the login's
 * environment.
 */
const ENTRY_VARIABLE = 'ATELIER_ENV_'

/** The prefix of the variables with the environment of the job's image. */
const IMAGE_VARIABLE = 'ATELIER_IMAGE_ENV_'

/** The variable that contains become-job.sh. As an argument, it would fill process lists while the job runs. */
const SCRIPT_VARIABLE = 'ATELIER_BECOME_JOB'

/** The variable with the home directory, for start-job.sh. */
const HOME_VARIABLE = 'ATELIER_HOME'

/** The variable with the oom_score_adj, for confine-job.sh. */
const OOM_VARIABLE = 'ATELIER_JOB_OOM_SCORE'

const BECOME_JOB = programText(new URL('become-job.sh', import.meta.url))
const CHECK_HOME = programText(new URL('check-home.sh', import.meta.url))
