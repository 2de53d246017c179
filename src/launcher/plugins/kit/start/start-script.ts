import { programText, type ShellValues, withValues } from '../../../../system/program-text.ts'
import { invalidRequest, type PluginError } from '../../../service/plugin-error.ts'

const READ_LOGIN = programText(new URL('read-login.sh', import.meta.url))
const SAVE_LOGIN = programText(new URL('save-login.sh', import.meta.url))

/** What differs between plugins in the start of a job. */
export interface StartOptions {
  /** The umask of the job's processes, in octal. Default: the stricter of 0022 and that of the login. */
  readonly umask?: string | undefined
  /**
   * Lines of bash that run in the login shell after the user's startup files, for example to load modules. The job gets the
   * variables that they export. If they exit with an error, so does the job. All users of the host can read them.
   */
  readonly setup?: string | undefined
  /** How long the startup files and the setup may take. Default 30. */
  readonly loginSeconds?: number
  /** Whether the directories in PATH stay there if /etc/profile removes them. */
  readonly keepsPath?: boolean
}

/** Returns the values that a script needs if it includes start.sh. */
export function startValues(options: StartOptions): ShellValues {
  const { umask = '', setup = '', loginSeconds = 30, keepsPath = false } = options
  return {
    GIVEN_UMASK: umask,
    GIVEN_LOGIN_SECONDS: String(loginSeconds),
    GIVEN_NEEDS_LOGIN: setup === '' ? '' : 'yes',
    GIVEN_READ_LOGIN: withValues(READ_LOGIN, {
      GIVEN_SETUP: setup,
      GIVEN_KEEP_PATH: keepsPath ? 'yes' : '',
      GIVEN_SAVE_LOGIN: SAVE_LOGIN,
    }),
  }
}

export function isVariableName(name: string): boolean {
  return /^[A-Za-z_][A-Za-z0-9_]*$/.test(name)
}

/** Returns a variable as `NAME=value`. Throws a PluginError if a shell cannot export it. */
export function variableEntry(name: string, value: string): string {
  if (isVariableName(name) && !value.includes('\0')) return `${name}=${value}`
  throw invalidVariable(name)
}

export function invalidVariable(name: string): PluginError {
  return invalidRequest(`${name} is not a valid environment variable.`)
}
