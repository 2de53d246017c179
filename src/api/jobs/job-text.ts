import { z } from 'zod'
import type { Jobs } from '../../jobs/jobs.ts'
import type { JobTexts } from '../../jobs/requests/submitted-text.ts'
import { textOrNull } from '../response-fields.ts'
import type { Api } from '../api.ts'

const getJobText = {
  id: 'getJobText',
  method: 'get',
  path: '/jobs/{id}/text',
  summary: "Get the text of a job's file as it was submitted",
  params: { id: z.string() },
  errors: ['JOB_NOT_FOUND'],
  responses: {
    200: {
      description: 'Only for the owner of the job. A notebook lacks its output.',
      body: z.object({
        base64: textOrNull.describe(
          'Null for commands, and if the file was too large or could not be read.',
        ),
      }),
    },
  },
} as const

export interface JobTextDeps {
  readonly workbenchJobs: Pick<Jobs, 'getJob'>
  readonly jobTexts: Pick<JobTexts, 'get'>
}

/** `GET /jobs/{id}/text`. The text is a user's file, so it needs the scope for files, and administrators do not get it. */
export function jobTextRoutes(api: Api, { workbenchJobs, jobTexts }: JobTextDeps): void {
  api.add('files', getJobText, async ({ user, params }) => {
    const text = await jobTexts.get((await workbenchJobs.getJob(user, params.id)).textDigest)
    return { status: 200, body: { base64: text?.toString('base64') ?? null } }
  })
}
