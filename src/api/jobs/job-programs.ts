import { z } from 'zod'
import { type JobProgramsParts, readJobPrograms } from '../../jobs/job-programs.ts'
import type { Api } from '../api.ts'
import type { JobHolderParts } from '../middleware.ts'
import { usedProgramAnswer } from '../sessions/versions.ts'

const listJobPrograms = {
  id: 'listJobPrograms',
  method: 'get',
  path: '/jobs/{id}/programs',
  summary: 'List the Python and R that a job runs',
  params: { id: z.string() },
  errors: ['JOB_NOT_FOUND', 'LAUNCHER_UNAVAILABLE'],
  answers: {
    200: {
      description:
        "Empty until the job has started, for commands, and if the job cannot write to its owner's home directory.",
      body: z.object({ items: z.array(usedProgramAnswer) }),
    },
  },
} as const

/** `GET /jobs/{id}/programs`: the Python and R that a job runs. */
export function jobProgramRoutes(
  api: Api,
  parts: JobProgramsParts & Pick<JobHolderParts, 'jobFor'>,
): void {
  api.add('read', listJobPrograms, async (request) => {
    const job = await parts.jobFor(request, request.params.id)
    return { status: 200, body: { items: await readJobPrograms(job, parts) } }
  })
}
