import { dirname, normalize } from 'node:path'
import {
  type EnvironmentContext,
  environmentValues,
} from '../ides/environments/environment-values.ts'
import type { ChosenVersions } from '../ides/environments/language-version.ts'
import { parseUsedPrograms, type UsedProgram } from '../ides/environments/used-programs.ts'
import type { RunAs, Versions } from '../ides/environments/versions.ts'
import { programText, withValues } from '../system/program-text.ts'
import type { JobRequest } from './workbench-job.ts'

const SCRIPT = programText(new URL('scripts/print-environment.sh', import.meta.url))
export const PROGRAM_MARK = 'atelier-program '

export interface EnvironmentParts {
  readonly runAs: RunAs
  readonly ides: EnvironmentContext
  readonly versions: Pick<Versions, 'choose' | 'list'>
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

/** Returns what print-environment.sh prints for a request. */
export function askAccount(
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

/** Returns the folder that decides about the programs of a job. */
export function folderOf({ workingDirectory, script }: JobRequest): string {
  if (script === null) return ''
  return normalize(workingDirectory ?? dirname(script)).replace(/(?<=.)\/$/, '')
}

function activatingVariables({ environment }: JobRequest): Record<string, string> {
  const names = new Set(['VIRTUAL_ENV', 'CONDA_PREFIX'])
  return Object.fromEntries(Object.entries(environment).filter(([name]) => names.has(name)))
}
