import { z } from 'zod'
import type { JobProgramsDeps } from '../../jobs/command/job-programs.ts'
import type { Sweeps } from '../../jobs/groups/sweeps.ts'
import type { JobStore } from '../../jobs/job-store.ts'
import { JobRecords } from '../../jobs/record/job-record.ts'
import { describeChanges } from '../../jobs/record/manifests.ts'
import type { Api } from '../api.ts'
import type { DeepReadonly } from '../deep-readonly.ts'
import type { JobHolderDeps } from '../middleware.ts'
import { textList } from '../response-fields.ts'
import { sweepFor } from './sweeps.ts'

interface JobRecordDeps extends JobProgramsDeps, Pick<JobHolderDeps, 'jobFor'> {
  readonly store: Pick<JobStore, 'get'>
  readonly sweeps: Sweeps
}

const params = { id: z.string() }

const recordResponse = z
  .object({
    git: z
      .object({
        commit: z.string(),
        hasChanges: z
          .boolean()
          .describe(
            "True if tracked files differed from the commit, or if it lacks the job's own file.",
          ),
      })
      .optional()
      .describe(
        "The state of the repository around the job's file at its start; missing if unknown.",
      ),
    packages: z.array(
      z.object({ language: z.enum(['python', 'r']), name: z.string(), version: z.string() }),
    ),
    changes: textList.describe('How it differs from the job that it repeats, as far as known.'),
  })
  .meta({
    id: 'JobRecord',
    description: "What a job has run. It notes this in its owner's home directory.",
  })

export type JobRecordJson = DeepReadonly<z.input<typeof recordResponse>>

const getJobRecord = {
  id: 'getJobRecord',
  method: 'get',
  path: '/jobs/{id}/record',
  summary: 'Get the Git commit and the packages with which a job has started',
  params,
  errors: ['JOB_NOT_FOUND', 'LAUNCHER_UNAVAILABLE'],
  responses: { 200: { description: 'The record.', body: recordResponse } },
} as const

const listSweepVersions = {
  id: 'listSweepVersions',
  method: 'get',
  path: '/sweeps/{id}/versions',
  summary: 'List the versions of code and packages that the jobs of a sweep have run',
  params,
  errors: ['SWEEP_NOT_FOUND', 'LAUNCHER_UNAVAILABLE'],
  responses: {
    200: {
      description: 'The first 20 versions. There is one if no difference is known.',
      body: z.object({
        items: z.array(
          z.object({
            jobs: textList.describe('The ids of the jobs that have run it.'),
            changes: textList.describe('How it differs from the first version.'),
          }),
        ),
      }),
    },
  },
} as const

/** `GET /jobs/{id}/record` and `GET /sweeps/{id}/versions`: what jobs have run. */
export function jobRecordRoutes(api: Api, deps: JobRecordDeps): void {
  api.add('read', getJobRecord, async (request) => {
    const job = await deps.jobFor(request, request.params.id)
    const records = new JobRecords(job.user, deps)
    const ran = await records.whatRan(job)
    const earlier = job.repeats === undefined ? undefined : await deps.store.get(job.repeats)
    const packages = (['python', 'r'] as const).flatMap((language) =>
      [...(ran[language] ?? [])]
        .map(([name, version]) => ({ language, name, version }))
        .toSorted((a, b) => a.name.localeCompare(b.name)),
    )
    const changes = earlier ? describeChanges(await records.whatRan(earlier), ran) : []
    return { status: 200, body: { git: ran.code?.git, packages, changes } }
  })

  api.add('read', listSweepVersions, async (request) => {
    const sweep = await sweepFor(deps.sweeps, request, request.params.id)
    const jobs = await deps.sweeps.currentJobs(sweep)
    return { status: 200, body: { items: await new JobRecords(sweep.user, deps).versions(jobs) } }
  })
}
