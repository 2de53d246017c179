import { z } from 'zod'
import { EFFECTS } from '../../jobs/batch/job-batch.ts'
import type { Jobs } from '../../jobs/jobs.ts'
import type { Api } from '../api.ts'
import type { DeepReadonly } from '../deep-readonly.ts'
import { jobBody } from './job-bodies.ts'

export const directiveResponse = z
  .object({
    line: z.int().describe('Its line in the script.'),
    text: z.string().describe('The option with its whole name, such as `--ntasks=4` for `-n 4`.'),
    effect: z.enum(EFFECTS).describe('`replaced`: a later line or a field of the request wins.'),
    reason: z.string().nullable().describe('Why it has this effect, as a sentence.'),
  })
  .meta({ id: 'Directive', description: 'An option in the #SBATCH lines of a script.' })

const most = (what: string) => z.number().nullable().describe(`${what}; null if Slurm decides.`)

const previewResponse = z.object({
  directives: z
    .array(directiveResponse)
    .describe('Empty if the script has none or cannot be read.'),
  total: z
    .object({
      nodes: z.int(),
      cpus: most('Processors'),
      memoryBytes: most('Memory'),
      gpus: z.int(),
    })
    .nullable()
    .describe('The most that the job would get on all nodes; null if no directive applies.'),
})

/** What the directives of a script would do. */
export type DirectivesJson = DeepReadonly<z.input<typeof previewResponse>>

const previewDirectives = {
  id: 'previewDirectives',
  method: 'post',
  path: '/job-choices/directives',
  summary: 'Show what the #SBATCH lines of a script would do, without submitting the job',
  body: jobBody,
  errors: ['COMMAND_UNKNOWN', 'PROFILE_UNKNOWN', 'CLUSTER_UNKNOWN', 'LIMIT_REACHED'],
  responses: { 200: { description: 'The directives as they are now.', body: previewResponse } },
} as const

/** `POST /job-choices/directives`: what a batch script asks for. */
export function jobDirectiveRoutes(
  api: Api,
  { workbenchJobs }: { readonly workbenchJobs: Pick<Jobs, 'planScript'> },
): void {
  api.add('jobs', previewDirectives, async ({ user, body }) => {
    const { changes, nodes } = (await workbenchJobs.planScript(user, body)) ?? {}
    const { cpus = null, memoryBytes = null } = changes?.limits ?? {}
    const gpus = changes?.options?.gpus ?? 0
    const total = nodes === undefined ? null : { nodes, cpus, memoryBytes, gpus }
    return { status: 200, body: { directives: changes?.batch.directives ?? [], total } }
  })
}
