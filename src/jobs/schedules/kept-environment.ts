import { dirname, normalize } from 'node:path'
import { AtelierError } from '../../errors.ts'
import { DEFAULT_ID } from '../../sessions/ides/environments/language-version.ts'
import type { RunAs } from '../../sessions/ides/environments/versions.ts'
import { programText, withValues } from '../../system/program-text.ts'
import type { JobRequest } from '../workbench-job.ts'

// A schedule without a chosen Python keeps the environment that its folder had when the schedule was created. Otherwise a
// new `.venv` or a changed startup file would change the next run without notice.

const SCRIPT = programText(new URL('../scripts/print-environment.sh', import.meta.url))

/** Returns the request of a schedule with the environment that its job would get now. Throws LAUNCHER_UNAVAILABLE. */
export type KeepEnvironment = (user: string, request: JobRequest) => Promise<JobRequest>

/** Returns the function that asks the user's account for the environment of a request. */
export function environmentKeeper(parts: {
  readonly runAs: RunAs
  readonly jupyterBuild: string
}): KeepEnvironment {
  return async (user, asked) => {
    const python = asked.python === DEFAULT_ID ? null : asked.python
    const request = { ...asked, python, keptEnvironment: '' }
    if (python !== null || request.script === null || request.kind === 'r') return request
    const script = withValues(SCRIPT, {
      GIVEN_JUPYTER_BUILD: parts.jupyterBuild,
      GIVEN_FOLDER: folderOf(request),
      GIVEN_NOTEBOOK: request.kind === 'notebook' ? request.script : '/dev/null',
    })
    const output = await parts.runAs(user, script, activatingVariables(request))
    const path = /^atelier-environment (\/\P{Cc}{1,4096})?$/mu.exec(output)
    if (path !== null) return { ...request, keptEnvironment: path[1] ?? '' }
    // The user may have no home directory outside of that cluster.
    if (request.cluster !== null) return request
    throw new AtelierError(
      'LAUNCHER_UNAVAILABLE',
      'Atelier cannot find out which Python the schedule would run. Check that your home directory works, and try again.',
    )
  }
}

/** Returns whether an edit gives a schedule another environment. Other edits, also of the script's name, keep it. */
export function changesEnvironment(before: JobRequest, after: JobRequest): boolean {
  return (
    after.python === DEFAULT_ID ||
    after.python !== before.python ||
    after.kind !== before.kind ||
    folderOf(after) !== folderOf(before)
  )
}

function folderOf({ workingDirectory, script }: JobRequest): string {
  if (script === null) return ''
  return normalize(workingDirectory ?? dirname(script)).replace(/(?<=.)\/$/, '')
}

function activatingVariables({ environment }: JobRequest): Record<string, string> {
  const names = new Set(['VIRTUAL_ENV', 'CONDA_PREFIX'])
  return Object.fromEntries(Object.entries(environment).filter(([name]) => names.has(name)))
}
