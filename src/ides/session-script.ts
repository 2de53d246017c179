import {
  fromRuntime,
  programText,
  type ShellValue,
  type ShellValues,
  withValues,
} from '../system/program-text.ts'
import { environmentValues, repositoryValues } from '../environments/environment-values.ts'
import type { IdeContext } from './ide.ts'
import { OWN_RUNTIME } from './runtime/own-runtime.ts'

const GET_RUNTIME = programText(new URL('runtime/get-runtime.sh', import.meta.url))

/**
 * Returns the few lines that get the runtime and run its program `start`, such as `ides/vscode/vscode.sh`. `values` are
 * those of that program. All users may see the script in the process list, so the session's secret is not among them.
 */
export function sessionScript(start: string, context: IdeContext, values: ShellValues): string {
  const { node = '', script = '' } = context.program ?? {}
  return withValues(GET_RUNTIME + fromRuntime('ides/runtime/start.sh'), {
    GIVEN_RUNTIME_ID: OWN_RUNTIME.id,
    GIVEN_RUNTIMES: script.startsWith('$') ? '' : OWN_RUNTIME.parent,
    GIVEN_RECEIVER: OWN_RUNTIME.receiver,
    GIVEN_NODE: pathValue(node),
    GIVEN_MAIN: pathValue(script),
    GIVEN_START: start,
    GIVEN_VALUES: withValues('', { ...sessionValues(context), ...values }, doubleQuote),
  })
}

/** Returns the values for session.sh. */
function sessionValues(context: IdeContext): ShellValues {
  const { home, folder, versions, program, idesDirectory } = context
  return {
    ...environmentValues(context),
    ...repositoryValues(context),
    GIVEN_SESSION: context.sessionId,
    GIVEN_IDES: idesDirectory ?? '',
    GIVEN_TEAMS: context.teamsDirectory ?? '',
    GIVEN_HOME: home,
    GIVEN_FOLDER: folder ?? home,
    GIVEN_FORGET: versions?.forget ? 'yes' : '',
    GIVEN_NODE: pathValue(program?.node ?? ''),
    GIVEN_MAIN: pathValue(program?.script ?? ''),
    GIVEN_OFFERS_SSH: context.offersSsh && program ? 'yes' : '',
  }
}

function pathValue(path: string): ShellValue {
  return path.startsWith('$') ? { variable: path.slice(1) } : path
}

/** Quotes a text for the shell. The result is quoted again, and each single quote then takes four characters. */
function doubleQuote(text: string): string {
  return `"${text.replaceAll(/["$`\\]/g, '\\$&')}"`
}
