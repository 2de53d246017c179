import { dirname, normalize } from 'node:path'
import { z } from 'zod'
import {
  type EnvironmentContext,
  environmentValues,
} from '../../environments/environment-values.ts'
import type { ChosenVersions } from '../../environments/language-version.ts'
import { parseUsedPrograms, type UsedProgram } from '../../environments/used-programs.ts'
import type { RunAs, Versions } from '../../environments/versions.ts'
import { tryJson } from '../../system/fallbacks.ts'
import { programText, shellWords, withValues } from '../../system/program-text.ts'
import { warningsIn } from '../output/job-warnings.ts'
import type { JobRequest } from '../workbench-job.ts'
import { allowsFallback, FALLBACK_ADVICE, FALLBACK_VARIABLE } from './allow-fallback.ts'
import { type DeclaredParameter, parametersSchema } from './declared-parameters.ts'
import { hasDocument } from './job-result.ts'
import { parameterProblem } from './parameter-problem.ts'

const SCRIPT = programText(new URL('../scripts/print-environment.sh', import.meta.url))
const PRINT_MISSING_KERNEL = programText(
  new URL('../scripts/print-missing-kernel.py', import.meta.url),
)
const PRINT_PARAMETERS = programText(new URL('../scripts/parameters.py', import.meta.url))
export const PROGRAM_MARK = 'atelier-program '

/** A kernel that a notebook names and the server lacks. */
export const missingKernelSchema = z.object({
  name: z.string().max(200),
  language: z.string().max(200),
  available: z.array(z.string().max(200)).max(1000).describe('The kernels that can run instead.'),
})

/** What a job would run now. */
export interface ExpectedPrograms {
  readonly items: readonly UsedProgram[]
  readonly warnings: readonly string[]
  /** Why the job would fail before its code runs. */
  readonly refusals: readonly string[]
  /** The folder of the project that has a Python environment for the job, and whether a project names its R. */
  readonly project?: { readonly python?: string; readonly hasR: boolean }
  readonly missingKernel?: z.infer<typeof missingKernelSchema>
  /** Missing if they are unknown. */
  readonly parameters?: DeclaredParameter[]
}

export interface EnvironmentDeps {
  readonly runAs: RunAs
  readonly ides: EnvironmentContext
  readonly versions: Pick<Versions, 'choose' | 'list'>
}

/**
 * Returns the Python and R that a job would run now; empty if that depends on its cluster or image. Throws VERSION_UNUSABLE
 * and LAUNCHER_UNAVAILABLE.
 */
export async function expectedPrograms(
  deps: EnvironmentDeps,
  user: string,
  request: JobRequest,
  { namesPrograms = true } = {},
): Promise<ExpectedPrograms> {
  const { script, cluster, options, kind } = request
  if (script === null || cluster !== null || options?.image != null)
    return { items: [], warnings: [], refusals: [] }
  const versions = await deps.versions.choose(user, 'vscode', request)
  const wanted = { namesPrograms, readsParameters: hasDocument(kind) }
  const output = await readAccountEnvironment(deps, user, request, versions, wanted)
  const items = parseUsedPrograms(output, PROGRAM_MARK).filter(
    ({ language }) => (kind !== 'r' && kind !== 'python') || kind === language,
  )
  const json = /^atelier-missing-kernel (.+)$/m.exec(output)?.[1] ?? 'null'
  const missingKernel = missingKernelSchema.safeParse(tryJson(json)).data
  const declared = /^atelier-parameters (.+)$/m.exec(output)?.[1] ?? 'null'
  const parameters = parametersSchema.safeParse(tryJson(declared)).data
  // A chosen version replaces the kernel of its language.
  const isMissing = missingKernel !== undefined && !Object.hasOwn(versions, missingKernel.language)
  const refusals = [
    ...Array.from(output.matchAll(/^atelier-refusal (.+)$/gm), ([, text = '']) => text),
    ...documentRefusals(request, isMissing ? missingKernel : undefined, parameters),
  ]
  const python = /^atelier-project (.+)$/m.exec(output)?.[1]
  const hasR = /^atelier-r ./m.test(output)
  // A chosen kernel has its own program.
  return {
    items: request.kernel ? [] : items,
    warnings: warningsIn(output),
    refusals,
    ...((python || hasR) && { project: { ...(python && { python }), hasR } }),
    ...(isMissing && { missingKernel }),
    ...(parameters && { parameters }),
  }
}

function documentRefusals(
  { args, kernel, script, environment }: JobRequest,
  missing: ExpectedPrograms['missingKernel'],
  parameters: readonly DeclaredParameter[] | undefined,
): readonly string[] {
  const isAllowed = allowsFallback(environment)
  const ofKernel =
    missing &&
    kernel === undefined &&
    !isAllowed &&
    `The notebook's kernel ${missing.name} is not available. Choose one with --kernel: ${missing.available.join(', ')} ${FALLBACK_ADVICE}`
  // Only Quarto can pass on a parameter that the document does not declare.
  const passesAll = isAllowed && /\.qmd$/i.test(script ?? '')
  const ofParameters = parameters && !passesAll && parameterProblem(args, parameters)
  return [ofKernel, ofParameters].filter((text) => typeof text === 'string')
}

/** Returns what print-environment.sh prints for a request. */
export function readAccountEnvironment(
  { runAs, ides }: EnvironmentDeps,
  user: string,
  request: JobRequest,
  versions: ChosenVersions,
  { namesPrograms = true, readsParameters = false } = {},
): Promise<string> {
  const { jupyterBuild = '', rPaths } = ides
  const script = withValues(SCRIPT, {
    ...environmentValues({ jupyterBuild, rPaths, versions }),
    GIVEN_FOLDER: folderOf(request),
    GIVEN_KIND: request.kind,
    GIVEN_FILE: request.script ?? '',
    GIVEN_KERNEL: request.kernel ?? '',
    GIVEN_PRINT_MISSING_KERNEL: PRINT_MISSING_KERNEL,
    GIVEN_PRINT_PARAMETERS: readsParameters ? PRINT_PARAMETERS : '',
    GIVEN_ARGUMENTS: readsParameters ? shellWords(request.args) : '',
    GIVEN_NAMES_PROGRAMS: namesPrograms ? 'yes' : '',
  })
  return runAs(user, script, activatingVariables(request))
}

/** Returns the folder that decides about the programs of a job. */
export function folderOf({ workingDirectory, script }: JobRequest): string {
  if (script === null) return ''
  return normalize(workingDirectory ?? dirname(script)).replace(/(?<=.)\/$/, '')
}

function activatingVariables({ environment }: JobRequest): Record<string, string> {
  const names = new Set(['VIRTUAL_ENV', 'CONDA_PREFIX', 'JUPYTER_PATH', 'PATH', FALLBACK_VARIABLE])
  return Object.fromEntries(Object.entries(environment).filter(([name]) => names.has(name)))
}
