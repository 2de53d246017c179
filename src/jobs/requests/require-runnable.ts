import { setTimeout as delay } from 'node:timers/promises'
import type { RunAs } from '../../environments/versions.ts'
import { asAtelierError, AtelierError } from '../../errors.ts'
import type { JobRequest } from '../workbench-job.ts'
import { type EnvironmentDeps, expectedPrograms } from './expected-programs.ts'
import { FILE_VARIABLE, parseSmallScript, PRINT_FILE } from './read-small-script.ts'

/** How long a submission waits for the check, in ms. */
const PATIENCE_MS = 10_000

/**
 * Refuses a job that would fail before its code runs. Throws BAD_REQUEST or VERSION_UNUSABLE. If the account does not respond,
 * the request passes, because the job checks the same again.
 *
 * Returns the script if the check could read it too. That saves a login of the account, which costs more than the check.
 */
export async function requireRunnable(
  deps: EnvironmentDeps,
  user: string,
  request: JobRequest,
): Promise<Buffer | undefined> {
  let script: Buffer | undefined
  const runAs: RunAs = async (account, check, environment) => {
    const variables = { ...environment, [FILE_VARIABLE]: request.script ?? '' }
    const printed = await deps.runAs(account, `${PRINT_FILE}\n${check}`, variables)
    script = parseSmallScript(printed)
    return printed
  }
  const checking = findRefusal({ ...deps, runAs }, user, request).catch((error: unknown) => {
    if (asAtelierError(error).code === 'VERSION_UNUSABLE') throw error
    return undefined
  })
  const refusal = await Promise.race([checking, delay(PATIENCE_MS, undefined, { ref: false })])
  if (refusal !== undefined) throw new AtelierError('BAD_REQUEST', refusal)
  return script
}

async function findRefusal(
  deps: EnvironmentDeps,
  user: string,
  request: JobRequest,
): Promise<string | undefined> {
  // Unlike the rest, this also holds for other clusters.
  await deps.versions.choose(user, request.kind === 'notebook' ? 'jupyterlab' : 'vscode', request)
  return (await expectedPrograms(deps, user, request, { namesPrograms: false })).refusals[0]
}
