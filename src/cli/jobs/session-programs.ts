import { existsSync } from 'node:fs'
import { dirname } from 'node:path'
import { z } from 'zod'
import { readSessionBearer } from '../../auth/bearer.ts'
import type { JobKind } from '../../jobs/workbench-job.ts'
import { tryJson } from '../../system/fallbacks.ts'
import type { ApiClient } from '../client/api-client.ts'
import { CommandFailure } from '../failure.ts'
import type { NewJobOptions } from './job-body.ts'
import type { Preview } from './program-notes.ts'

const choices = z.object({
  python: z.string().nullish(),
  r: z.string().nullish(),
  cluster: z.string().nullish(),
  options: z.object({ image: z.string().nullish() }).nullish(),
  folder: z.string().nullish(),
})

const jobChoices = choices
  .extend({ script: z.string(), workingDirectory: z.string().nullable() })
  .transform((job) => ({ ...job, folder: job.workingDirectory ?? dirname(job.script) }))

const notebookKernel = z.object({
  metadata: z.object({ kernelspec: z.object({ name: z.string() }) }),
})

/** What the user has chosen for the session or job in which a command runs. */
type ParentChoices = z.infer<typeof choices>

/** A first line that names the usual program of its language; see first-line.sh. */
const USUAL_FIRST_LINE = /^#! *(\/usr\/bin\/env +python3?|(\/usr(\/local)?)?\/bin\/python\S*)(\s|$)/

/** Returns the choices of the session or job that has this token. */
export async function fetchParentChoices(
  api: Pick<ApiClient, 'request'>,
  token: string | undefined,
): Promise<ParentChoices> {
  const { id } = readSessionBearer(`Bearer ${token}`) ?? {}
  try {
    return choices.parse(await api.request('GET', `/api/v1/sessions/${id}`))
  } catch (error) {
    if (!(error instanceof CommandFailure) || error.code !== 'SESSION_NOT_FOUND') throw error
    return jobChoices.parse(await api.request('GET', `/api/v1/jobs/${id}`))
  }
}

/**
 * Returns the variables that give a job the environment which the user has activated in this shell; undefined if there is none.
 * It then counts like one that the login activates. Only users set VIRTUAL_ENV, but sessions set CONDA_PREFIX too.
 */
export function activatedVariables(variables: NodeJS.ProcessEnv): readonly string[] | undefined {
  const {
    VIRTUAL_ENV: venv,
    CONDA_PREFIX: conda,
    ATELIER_ENVIRONMENT: ofSession,
    PATH = '',
  } = variables
  const pythonFolder = PATH.split(':').find((folder) => existsSync(`${folder}/python3`))
  if (conda && conda !== ofSession && pythonFolder === `${conda}/bin`)
    return [`CONDA_PREFIX=${conda}`, 'CONDA_SHLVL=0']
  return venv ? [`VIRTUAL_ENV=${venv}`] : undefined
}

interface NewJobFacts {
  readonly kind: JobKind | null
  readonly text: string
  /** What the job would get without inheriting. */
  readonly preview: Pick<Preview, 'project' | 'refusals'>
}

/**
 * Returns the Python, R and image that a job takes over. The job's options come first, and so do the programs that its text or
 * another project names, as for the notebooks of a session. Another cluster has other programs.
 */
export function inheritedOptions(
  parent: ParentChoices,
  options: NewJobOptions,
  { kind, text, preview: { project, refusals } }: NewJobFacts,
): Pick<NewJobOptions, 'python' | 'r' | 'image'> {
  if (options.cluster !== undefined && options.cluster !== parent.cluster) return {}
  // Without --cluster, the job of a session on an external cluster may run on the nodes.
  const isSameCluster = (options.cluster ?? null) === (parent.cluster ?? null)
  const image = isSameCluster ? parent.options?.image : undefined
  // A choice would hide a refusal.
  if (refusals.length > 0 || (options.image ?? image) !== image) return image ? { image } : {}
  const { python, r, folder } = parent
  const { kernel = notebookKernel.safeParse(tryJson(text)).data?.metadata.kernelspec.name } =
    options
  const namesPython =
    kind === 'notebook'
      ? (kernel ?? 'python3') !== 'python3'
      : kind === 'python' && text.startsWith('#!') && !USUAL_FIRST_LINE.test(text)
  const isOtherProject =
    project.python !== undefined && !`${folder ?? ''}/`.startsWith(`${project.python}/`)
  const namesR = project.hasR || (kind === 'notebook' && kernel !== 'ir')
  return {
    ...(python && python !== 'default' && !namesPython && !isOtherProject && { python }),
    ...(r && !namesR && { r }),
    ...(image && { image }),
  }
}
