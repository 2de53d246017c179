import { dirname, normalize } from 'node:path'
import { AtelierError } from '../../errors.ts'
import {
  type EnvironmentContext,
  environmentValues,
} from '../../sessions/ides/environments/environment-values.ts'
import {
  type ChosenVersions,
  DEFAULT_ID,
} from '../../sessions/ides/environments/language-version.ts'
import {
  parseUsedPrograms,
  type UsedProgram,
} from '../../sessions/ides/environments/used-programs.ts'
import type { RunAs, Versions } from '../../sessions/ides/environments/versions.ts'
import { programText, withValues } from '../../system/program-text.ts'
import type { JobRequest } from '../workbench-job.ts'

// A schedule without a chosen Python keeps the environment that its folder had when the schedule was created. Otherwise a
// new `.venv` or a changed startup file would change the next run without notice. The R of its folder becomes its chosen R.

const SCRIPT = programText(new URL('../scripts/print-environment.sh', import.meta.url))
const PROGRAM_MARK = 'atelier-program '

/** Returns the request of a schedule with the environment that its job would get now. Throws LAUNCHER_UNAVAILABLE. */
export type KeepEnvironment = (user: string, request: JobRequest) => Promise<JobRequest>

interface EnvironmentParts {
  readonly runAs: RunAs
  readonly ides: EnvironmentContext
  readonly versions: Pick<Versions, 'choose' | 'list'>
}

/** Returns the function that asks the user's account for the environment and the R of a request. */
export function environmentKeeper(parts: EnvironmentParts): KeepEnvironment {
  return async (user, asked) => {
    const python = asked.python === DEFAULT_ID ? null : asked.python
    const request = { ...asked, python, keptEnvironment: '' }
    const keepsPython = python === null && request.kind !== 'r'
    const keepsR = request.r === null && request.kind !== 'python'
    if (request.script === null || !(keepsPython || keepsR)) return request
    const output = await askAccount(parts, user, request, {})
    const path = /^atelier-environment (\/\P{Cc}{1,4096})?$/mu.exec(output)
    if (path !== null) {
      const r = keepsR ? await projectR(parts, user, output) : request.r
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

/**
 * Returns the Python and R that a job would run now; empty if that depends on its cluster or image. Throws VERSION_UNUSABLE
 * and LAUNCHER_UNAVAILABLE.
 */
export async function expectedPrograms(
  parts: EnvironmentParts,
  user: string,
  request: JobRequest,
): Promise<readonly UsedProgram[]> {
  const { script, cluster, options, kind } = request
  if (script === null || cluster !== null || options?.image != null) return []
  const versions = await parts.versions.choose(user, 'vscode', request)
  const programs = parseUsedPrograms(await askAccount(parts, user, request, versions), PROGRAM_MARK)
  return programs.filter(({ language }) => (kind !== 'r' && kind !== 'python') || kind === language)
}

function askAccount(
  { runAs, ides }: EnvironmentParts,
  user: string,
  request: JobRequest,
  versions: ChosenVersions,
): Promise<string> {
  const { jupyterBuild = '', rPlaces } = ides
  const script = withValues(SCRIPT, {
    ...environmentValues({ jupyterBuild, rPlaces, versions }),
    GIVEN_FOLDER: folderOf(request),
    GIVEN_NOTEBOOK: (request.kind === 'notebook' && request.script) || '/dev/null',
  })
  return runAs(user, script, activatingVariables(request))
}

/** Returns the id of the R that the folder decides on; null if the R in PATH runs. The list of versions may have it by another path. */
async function projectR(
  { versions }: EnvironmentParts,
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
