import {
  programText,
  type ShellValue,
  type ShellValues,
  withValues,
} from '../system/program-text.ts'
import { environmentValues, repositoryValues } from './environments/environment-values.ts'
import type { IdeContext, OwnProgram } from './ide.ts'

const ATELIER_COMMAND = programText(new URL('atelier-command.sh', import.meta.url))
const ENTER = programText(new URL('environments/terminal/enter.sh', import.meta.url))
const BASH_RC = programText(new URL('environments/terminal/bashrc.sh', import.meta.url))
const TRUST = programText(new URL('environments/trust-command.sh', import.meta.url))

/** Returns the values for session.sh. All users can read them in the process list, so the secret is not among them. */
export function sessionValues(context: IdeContext): ShellValues {
  const { home, folder, versions, program, idesDirectory } = context
  const ssh = context.offersSsh ? program : undefined
  return {
    ...environmentValues(context),
    ...repositoryValues(context),
    GIVEN_IDES: idesDirectory ?? '',
    GIVEN_TEAMS: context.teamsDirectory ?? '',
    GIVEN_TRUST: TRUST,
    GIVEN_HOME: home,
    GIVEN_FOLDER: folder ?? home,
    GIVEN_FORGET: versions?.forget ? 'yes' : '',
    GIVEN_ATELIER_COMMAND: program ? withValues(ATELIER_COMMAND, programValues(program)) : '',
    GIVEN_SSH_NODE: pathValue(ssh?.node ?? ''),
    GIVEN_SSH_MAIN: pathValue(ssh?.script ?? ''),
    GIVEN_ENTER: ENTER,
    GIVEN_BASHRC: BASH_RC,
  }
}

/** Returns the paths of Node and of Atelier's entry file as values. */
export function programValues({ node, script }: OwnProgram): ShellValues {
  return { GIVEN_NODE: pathValue(node), GIVEN_MAIN: pathValue(script) }
}

function pathValue(path: string): ShellValue {
  return path.startsWith('$') ? { variable: path.slice(1) } : path
}
