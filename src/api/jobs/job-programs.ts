import { z } from 'zod'
import { type JobProgramsDeps, readJobPrograms } from '../../jobs/command/job-programs.ts'
import { jobRequest } from '../../jobs/requests/job-request.ts'
import type { JobRequest } from '../../jobs/workbench-job.ts'
import {
  type ExpectedPrograms,
  missingKernelSchema,
} from '../../jobs/requests/expected-programs.ts'
import { parametersSchema } from '../../jobs/requests/declared-parameters.ts'
import type { Api } from '../api.ts'
import type { JobHolderDeps } from '../middleware.ts'
import { usedProgramResponse } from '../sessions/versions.ts'
import { jobBody } from './job-bodies.ts'

const listJobPrograms = {
  id: 'listJobPrograms',
  method: 'get',
  path: '/jobs/{id}/programs',
  summary: 'List the Python and R that a job runs',
  params: { id: z.string() },
  errors: ['JOB_NOT_FOUND', 'LAUNCHER_UNAVAILABLE'],
  responses: {
    200: {
      description:
        "Empty until the job has started, for commands, and if the job cannot write to its owner's home directory.",
      body: z.object({ items: z.array(usedProgramResponse) }),
    },
  },
} as const

const previewPrograms = {
  id: 'previewPrograms',
  fromJobs: true,
  method: 'post',
  path: '/job-choices/programs',
  summary: 'List the Python and R that a job would run, without submitting it',
  body: jobBody,
  errors: ['VERSION_UNUSABLE', 'LAUNCHER_UNAVAILABLE'],
  responses: {
    200: {
      description: 'Empty for commands, and for jobs that name a Launcher cluster or an image.',
      body: z.object({
        items: z.array(usedProgramResponse),
        warnings: z
          .array(z.string())
          .optional()
          .describe('Which programs of its folder the job would not use.'),
        refusals: z.array(z.string()).optional().describe('Why a submission would be refused.'),
        project: z
          .object({
            python: z.string().optional().describe('The folder whose Python environment it gets.'),
            hasR: z.boolean().describe('Whether a folder decides on its R.'),
          })
          .optional()
          .describe('Set if a project around the job has programs of its own.'),
        missingKernel: missingKernelSchema
          .optional()
          .describe('Set if the server lacks the kernel that the notebook names.'),
        parameters: parametersSchema
          .optional()
          .describe('Those of a notebook or report; missing if they are unknown.'),
      }),
    },
  },
} as const

export interface JobProgramRouteDeps extends JobProgramsDeps {
  readonly expectedPrograms: (user: string, request: JobRequest) => Promise<ExpectedPrograms>
}

/** `GET /jobs/{id}/programs` and `POST /job-choices/programs`: the Python and R that a job runs, or would run. */
export function jobProgramRoutes(
  api: Api,
  deps: JobProgramRouteDeps & Pick<JobHolderDeps, 'jobFor'>,
): void {
  api.add('jobs', previewPrograms, async ({ user, body }) => ({
    status: 200,
    body: await deps.expectedPrograms(user, jobRequest(body)),
  }))
  api.add('read', listJobPrograms, async (request) => {
    const job = await deps.jobFor(request, request.params.id)
    return { status: 200, body: { items: await readJobPrograms(job, deps) } }
  })
}
