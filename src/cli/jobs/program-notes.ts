import { z } from 'zod'
import { programTitle, type UsedProgram } from '../../environments/used-programs.ts'
import type { ApiClient } from '../client/api-client.ts'

const programsResponse = z.object({
  items: z.array(
    z.object({ language: z.enum(['python', 'r']), version: z.string(), path: z.string() }),
  ),
  warnings: z.array(z.string()).default([]),
  refusals: z.array(z.string()).default([]),
  project: z.object({ python: z.string().optional(), hasR: z.boolean() }).default({ hasR: false }),
  missingKernel: z.object({ name: z.string(), available: z.array(z.string()) }).optional(),
})

export type Preview = z.infer<typeof programsResponse>

export const NO_PREVIEW: Preview = programsResponse.parse({ items: [] })

/** Asks what a job will run. The answer is empty if the server cannot say. */
export async function fetchPreview(api: Pick<ApiClient, 'request'>, job: object): Promise<Preview> {
  try {
    return programsResponse.parse(await api.request('POST', '/api/v1/job-choices/programs', job))
  } catch {
    return NO_PREVIEW
  }
}

/** Returns the warnings that a job will get. `kernel` is the one that its user has chosen. */
export function warningNotes(
  { warnings, missingKernel }: Preview,
  kernel?: string,
): readonly string[] {
  const ofKernel =
    missingKernel && kernel === undefined
      ? [
          `The notebook's kernel ${missingKernel.name} is not available. Choose one with --kernel: ${missingKernel.available.join(', ')}`,
        ]
      : []
  return [...warnings, ...ofKernel].map((warning) => `Warning: ${warning}`)
}

/** Names the programs of a job, with a warning for each one that is neither the session's nor its project's. */
export function programNotes(
  { items: ofJob, project }: Pick<Preview, 'items' | 'project'>,
  ofSession: readonly UsedProgram[],
): readonly string[] {
  return ofJob.flatMap((program) => {
    const { language, version, path } = program
    const own = ofSession.find((each) => each.language === language)
    const note = `The job will run ${programTitle(program)} (${path}).`
    if (language === 'r' ? project.hasR : project.python !== undefined) return [note]
    // The packages of Python belong to its environment, and those of R to its version.
    if (own === undefined || (language === 'r' ? own.version === version : own.path === path))
      return [note]
    return [
      note,
      `Warning: This session runs ${programTitle(own)} (${own.path}), which has other packages. Choose it with --${language} and its id from "atelier versions".`,
    ]
  })
}
