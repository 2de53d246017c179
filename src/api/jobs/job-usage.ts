import { z } from 'zod'
import { thinned } from '../../jobs/output/usage-samples.ts'
import { readUsage } from '../../jobs/output/usage-writer.ts'
import type { Api } from '../api.ts'
import { OUTPUT_ERRORS, type JobOutputAccess } from './job-access.ts'

const MAX_SAMPLES = 500

const readJobUsage = {
  id: 'readJobUsage',
  method: 'get',
  path: '/jobs/{id}/usage',
  summary: 'Resource use of a job over time',
  params: { id: z.string() },
  errors: OUTPUT_ERRORS,
  atHolder: 'job',
  responses: {
    200: {
      description: 'At most 500 samples; the interval grows with the duration of the job.',
      body: z.object({
        samples: z.array(
          z.object({
            at: z.iso.datetime(),
            cpuPercent: z.number().describe('Percent of one processor since the previous sample.'),
            memoryBytes: z.number().describe('Peak memory use since the previous sample.'),
          }),
        ),
      }),
    },
  },
} as const

/** `GET /jobs/{id}/usage`: the resource use of a job over time. */
export function jobUsageRoutes(api: Api, { jobFiles }: JobOutputAccess): void {
  api.add('read', readJobUsage, async ({ params: { id } }) => {
    const samples = thinned(await readUsage(jobFiles(id)), MAX_SAMPLES)
    const reported = samples.map(({ at, cpuPercent, memoryBytes }) => ({
      at: new Date(at).toISOString(),
      cpuPercent,
      memoryBytes,
    }))
    return { status: 200, body: { samples: reported } }
  })
}
