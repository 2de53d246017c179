import { AtelierError } from '../../errors.ts'
import { FALLBACK_VARIABLE } from './allow-fallback.ts'
import { type AllowedCommands, allowedWords } from './allowed-commands.ts'
import type { JobRequest } from '../workbench-job.ts'
import { requireValues, SECRETS_VARIABLE } from './job-variables.ts'
import { hasDocument } from './job-result.ts'

/**
 * Maximum number of characters in arguments and environment. Nodes keep them in memory until the
 * job ends.
 */
const MAX_REQUEST_LENGTH = 32_768

/** Validates a request without accessing files. Throws BAD_REQUEST or COMMAND_UNKNOWN. */
export function checkRequest(
  request: Pick<
    JobRequest,
    | 'kind'
    | 'script'
    | 'command'
    | 'args'
    | 'environment'
    | 'workingDirectory'
    | 'kernel'
    | 'results'
  >,
  commands: AllowedCommands,
): void {
  const { kind, script, command, args, environment, workingDirectory } = request
  if (kind === 'command') {
    if (script !== null) throw wrong('A job runs either a script or a command, not both.')
    allowedWords(request, commands)
  } else if (script === null || command !== null) {
    throw wrong('A job needs a script or a command.')
  }
  for (const path of [script, workingDirectory]) {
    if (path !== null && !path.startsWith('/')) throw wrong(`${path} is not an absolute path.`)
  }
  if (kind !== 'notebook' && request.kernel !== undefined)
    throw wrong('kernel: only a notebook has a kernel.')
  if (request.results !== undefined && !hasDocument(kind))
    throw wrong('results: only notebooks and reports have a result to store.')
  if (request.results?.html !== undefined && kind !== 'notebook')
    throw wrong('results: only a notebook is converted to HTML. A report names its format itself.')
  if (kind === 'report' && !/\.[qr]md$/i.test(script ?? ''))
    throw wrong('The name of a report must end in .qmd or .Rmd.')
  const other = hasDocument(kind)
    ? args.find((each) => !/^[A-Za-z_.][\w.-]*=/.test(each))
    : undefined
  if (other !== undefined)
    throw wrong(`A ${kind} takes parameters as NAME=VALUE, but not “${other}”.`)
  requireValues(environment)
  for (const name of Object.keys(environment)) {
    if (!/^[A-Za-z_][A-Za-z0-9_]*$/.test(name)) {
      throw wrong(`${name} is not a valid name for an environment variable.`)
    }
    if (
      name.startsWith('ATELIER_') &&
      !['ATELIER_R_START', 'ATELIER_CREDENTIAL', SECRETS_VARIABLE, FALLBACK_VARIABLE].includes(name)
    )
      throw wrong(`${name} is reserved: Atelier sets variables that begin with ATELIER_.`)
  }
  const texts = [script, workingDirectory, ...args, ...Object.values(environment)]
  if (JSON.stringify([args, environment]).length > MAX_REQUEST_LENGTH) {
    throw wrong('The arguments and environment are too long. Put large data into a file.')
  }
  if (texts.some((text) => text?.includes('\0'))) {
    throw wrong('A path, argument or value contains a NUL byte, which programs cannot receive.')
  }
}

function wrong(message: string): AtelierError {
  return new AtelierError('BAD_REQUEST', message)
}
