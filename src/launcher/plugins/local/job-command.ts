import { fileURLToPath } from 'node:url'
import type { SubmittedJob } from '../../service/plugin-requests.ts'
import type { Account } from '../../../system/accounts.ts'
import { LOGIN_VARIABLE, TROUBLE_DESCRIPTOR } from '../../../system/pam/job-login.ts'
import { PLUGIN_ERROR, PluginError } from '../../service/plugin-error.ts'

/** A program with its arguments and its complete environment. */
export interface Command {
  readonly exe: string
  readonly args: readonly string[]
  readonly environment: Readonly<Record<string, string>>
}

const DEFAULT_PATH = '/usr/local/bin:/usr/bin:/bin'

/** How jobs switch to their accounts. */
export interface Login {
  /** The umask of their processes, in octal. */
  readonly umask: string
  /** A file that exists only while home directories are mounted; undefined if there is none. */
  readonly homeMarker: string | undefined
  /** How to open PAM sessions: the service, and the program of src/system/pam/session.ts. Undefined to open none. */
  readonly pam: { readonly service: string; readonly program: readonly string[] } | undefined
}

/** The default login, without PAM. */
export const PLAIN_LOGIN: Login = { umask: '0022', homeMarker: undefined, pam: undefined }

/** Returns the basic environment of a job's account. Variables from PAM and the login shell override it. */
function loginEnvironment({ home, name, shell }: Account): Record<string, string> {
  return {
    HOME: home,
    USER: name,
    LOGNAME: name,
    SHELL: shell,
    PATH: DEFAULT_PATH,
    LANG: 'C.UTF-8',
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
}): Command {
  const { directory, account, become, login, workingDirectory, command } = job
  const { umask, homeMarker, pam } = login
  const confine = ['/bin/sh', fileURLToPath(new URL('confine-job.sh', import.meta.url))]
  const place = [workingDirectory, umask, homeMarker ?? '']
  return {
    exe: '/bin/sh',
    args: [
      fileURLToPath(new URL('start-job.sh', import.meta.url)),
      directory,
      ...(become && pam ? [...pam.program, 'open', pam.service, account.name] : []),
      ...confine,
      ...(become ? asAccount(account, pam !== undefined) : []),
      '/bin/sh',
      '-c',
      `eval "$${SCRIPT_VARIABLE}"`,
      'job',
      ...place,
      command.exe,
      ...command.args,
    ],
    environment: {
      PATH: DEFAULT_PATH,
      [HOME_VARIABLE]: account.home,
      [SCRIPT_VARIABLE]: BECOME_JOB,
      ...numbered(LOGIN_VARIABLE, loginEnvironment(account)),
      ...numbered(ENTRY_VARIABLE, command.environment),
    },
  }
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
  const isOurs = name.startsWith(ENTRY_VARIABLE) || name.startsWith(LOGIN_VARIABLE)
  if (/^[A-Za-z_][A-Za-z0-9_]*$/.test(name) && !isOurs && !value.includes('\0')) {
    return `${name}=${value}`
  }
  throw new PluginError(PLUGIN_ERROR.invalidRequest, `${name} is not a valid environment variable.`)
}

/**
 * The prefix of the variables with the environment from the submission. LOGIN_VARIABLE is the one for the login's
 * environment.
 */
const ENTRY_VARIABLE = 'ATELIER_ENV_'

/** The variable that contains BECOME_JOB itself. As an argument, it would fill process lists while the job runs. */
const SCRIPT_VARIABLE = 'ATELIER_BECOME_JOB'

/** The variable with the home directory, for start-job.sh. */
const HOME_VARIABLE = 'ATELIER_HOME'

/** How many seconds a home directory may take to respond, because a lost file server never responds. */
const HOME_LIMIT = 20
/** How many seconds the startup files of a login shell may take. */
const PROFILE_LIMIT = 30

const TELL = `>&${TROUBLE_DESCRIPTOR}`

/**
 * Checks the home directory $2, and the marker of mounted home directories $1 unless it is empty. Prints the problem
 * and fails if there is one.
 */
const CHECK_HOME = `
say() { echo "$1" ${TELL}; echo "$1" >&2; exit 1; }
ask="Please tell an administrator."
[ -z "$1" ] || [ -e "$1" ] || say "The home directories are not mounted on this server: $1 is missing. $ask"
[ -e "$2" ] || say "Your home directory $2 does not exist on this server. $ask"
[ -d "$2" ] || say "Your home directory $2 is not a directory on this server. $ask"
[ -O "$2" ] || say "Your home directory $2 belongs to another account on this server. $ask"
[ -x "$2" ] || say "You have no access to your home directory $2. To fix this, change its mode (chmod u+rwx)."
`

/**
 * Saves the environment of a login shell in a format for sh. The startup files may have set a PATH without the usual
 * programs.
 */
const WRITE_LOGIN = `
umask 077
unset OLDPWD SHLVL _
export -p >"$ATELIER_DIRECTORY/.login.new" &&
  PATH=${DEFAULT_PATH} mv "$ATELIER_DIRECTORY/.login.new" "$ATELIER_DIRECTORY/.login"
`

/**
 * Runs in a login shell and reads its startup files as bash does. Saves the environment even if one of them exits, fails,
 * takes too long, or replaces the shell with `exec`.
 *
 * Environment Modules define `module` as a function that only bash can export, so scripts would not have it. Setting
 * BASH_ENV makes each bash that runs a script define it. Lmod does this itself.
 */
const LOGIN = `
atelier_save() {
  if [ -z "\${BASH_ENV:-}" ] && [ -r "\${MODULESHOME:-}/init/bash" ] && declare -F module >/dev/null; then
    export BASH_ENV="$MODULESHOME/init/bash"
  fi
  /bin/sh -c ${quoted(WRITE_LOGIN)}
}
trap atelier_save EXIT
[ ! -r /etc/profile ] || . /etc/profile
if [ -r ~/.bash_profile ]; then atelier_file=~/.bash_profile
elif [ -r ~/.bash_login ]; then atelier_file=~/.bash_login
else atelier_file=~/.profile
fi
if [ -r "$atelier_file" ]; then
  case "$(<"$atelier_file")" in
    *'exec '*)
      set -T
      trap 'case "$BASH_COMMAND" in "exec "*) atelier_save ;; esac' DEBUG
      ;;
  esac
  . "$atelier_file"
fi
trap - EXIT DEBUG
atelier_save
`

/**
 * A shell script that runs as the job's account. If the job works in the home directory, the script first checks that
 * it exists. It loads the environment of a login (PAM, /etc/profile, the account's own profile) and adds that of the
 * submission. Then it changes to the working directory and replaces itself with the command. The arguments are the
 * working directory, the umask, the marker of mounted home directories or an empty string, and the command. Until this
 * point, all variables have harmless names, because LD_PRELOAD must not affect processes of root.
 */
const BECOME_JOB = `
refuse() { echo "$1" ${TELL}; echo "$1" >&2; exit 126; }
each() {
  eval "ATELIER_TOTAL=\\\${$2COUNT:-0}"
  ATELIER_INDEX=0
  while [ "$ATELIER_INDEX" -lt "$ATELIER_TOTAL" ]; do
    "$1" "$2$ATELIER_INDEX"
    ATELIER_INDEX=$((ATELIER_INDEX + 1))
  done
}
take() { eval "export \\"\\$$1\\""; }
umask "$2"
unset ${SCRIPT_VARIABLE} ${HOME_VARIABLE}
each take ${LOGIN_VARIABLE}
each unset ${LOGIN_VARIABLE}
each take ${ENTRY_VARIABLE}
case "$1/" in
  "$HOME"/*)
    echo "Your home directory $HOME does not respond. Please tell an administrator." ${TELL}
    timeout -s KILL ${HOME_LIMIT} /bin/sh -c ${quoted(CHECK_HOME)} home "$3" "$HOME" || exit 126
    echo ${TELL}
    ;;
esac
if [ ! -x "$ATELIER_DIRECTORY/." ]; then
  refuse "$LOGNAME has no access to $ATELIER_DIRECTORY. An administrator must allow access to each directory above it (chmod o+x)."
fi
(cd -- "$1") 2>/dev/null || refuse "The directory $1 does not exist, or you have no access to it."
# Uses a file, because programs started by the profile could keep a pipe open.
timeout -k 2 ${PROFILE_LIMIT} /bin/bash --noprofile --login -c ${quoted(LOGIN)} login </dev/null >&2 ${TROUBLE_DESCRIPTOR}>&-
if [ $? = 124 ]; then
  echo "The startup files of your login shell took longer than ${PROFILE_LIMIT} seconds, so some settings may be missing." >&2
fi
if [ -f "$ATELIER_DIRECTORY/.login" ]; then
  # From here on, the account's own programs must not write there, because root reads it.
  exec ${TROUBLE_DESCRIPTOR}>&-
  . "$ATELIER_DIRECTORY/.login"
  PATH=${DEFAULT_PATH} rm -f -- "$ATELIER_DIRECTORY/.login"
  # A startup file that replaces PATH must not hide the programs of the system.
  case ":\${PATH:-}:" in
    *:/usr/bin:* | *:/bin:*) ;;
    *) export PATH="\${PATH:+$PATH:}${DEFAULT_PATH}" ;;
  esac
  each take ${ENTRY_VARIABLE}
else
  echo "The settings of your login shell could not be saved, so they are missing." >&2
fi
each unset ${ENTRY_VARIABLE}
unset ${LOGIN_VARIABLE}COUNT ${ENTRY_VARIABLE}COUNT ATELIER_TOTAL ATELIER_INDEX
exec ${TROUBLE_DESCRIPTOR}>&-
cd -- "$1" || exit 126
unset OLDPWD
shift 3
exec "$@"
`

function quoted(text: string): string {
  return `'${text.replaceAll("'", `'\\''`)}'`
}
