import { AtelierError } from '../../errors.ts'
import { DEFAULT_ID } from '../../environments/language-version.ts'
import { parseUsedPrograms } from '../../environments/used-programs.ts'
import {
  readAccountEnvironment,
  type EnvironmentDeps,
  folderOf,
  PROGRAM_MARK,
} from '../requests/expected-programs.ts'
import type { JobRequest, WorkbenchJob } from '../workbench-job.ts'

// A schedule without a chosen Python keeps the environment that its folder had when the schedule was created. Otherwise a
// new `.venv` or a changed startup file would change the next run without notice. The R of its folder becomes its chosen R.

/** Returns the request of a schedule with the environment that its job would get now. Throws LAUNCHER_UNAVAILABLE. */
export type KeepEnvironment = (
  user: string,
  request: JobRequest,
  job?: Pick<WorkbenchJob, 'imageDigest'>,
) => Promise<JobRequest>

/** Returns the function that asks the user's account for the environment and the R of a request. */
export function environmentRecorder(deps: EnvironmentDeps): KeepEnvironment {
  return async (user, asked, job) => {
    const python = asked.python === DEFAULT_ID ? null : asked.python
    const request = { ...asked, python, keptEnvironment: '', followsFirstLine: true }
    const keepsPython = python === null && request.kind !== 'r'
    const keepsR = request.r === null && request.kind !== 'python'
    if (request.script === null || !(keepsPython || keepsR)) return request
    // The programs of the server say nothing about those of an image.
    if (job?.imageDigest !== undefined) return request
    const output = await readAccountEnvironment(deps, user, request, {})
    const path = /^atelier-environment (\/\P{Cc}{1,4096})?$/mu.exec(output)
    if (path !== null) {
      const r = keepsR ? await projectR(deps, user, output) : request.r
      return { ...request, r, keptEnvironment: (keepsPython && path[1]) || '' }
    }
    // The user may have no home directory outside of that cluster.
    if (request.cluster !== null) return request
    throw new AtelierError(
      'LAUNCHER_UNAVAILABLE',
      'Atelier cannot find out which Python and R the schedule would run. Check that your home directory works, and try again.',
    )
  }
}

/** Returns the id of the R that the folder decides on; null if the R in PATH runs. The list of versions may have it by another path. */
async function projectR(
  { versions }: EnvironmentDeps,
  user: string,
  output: string,
): Promise<string | null> {
  const id = /^atelier-r (.+)$/m.exec(output)?.[1]
  if (id === undefined) return null
  const version = parseUsedPrograms(output, PROGRAM_MARK).find(
    ({ language }) => language === 'r',
  )?.version
  const all = (await versions.list(user, { rescan: true })).filter(
    ({ language }) => language === 'r',
  )
  return (
    (all.find((each) => each.id === id) ?? all.find((each) => each.version === version))?.id ?? null
  )
}

/** Returns whether an edit gives a schedule another environment. Other edits, also of the script's name, keep it. */
export function changesEnvironment(before: JobRequest, after: JobRequest): boolean {
  return (
    after.python === DEFAULT_ID ||
    after.python !== before.python ||
    after.kind !== before.kind ||
    after.kernel !== before.kernel ||
    folderOf(after) !== folderOf(before)
  )
}
