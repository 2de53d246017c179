import { z } from 'zod'
import { AtelierError } from '../../errors.ts'
import { jobTask } from '../../launcher/job-array.ts'
import { isFinalStatus } from '../../launcher/service/job.ts'
import type { Api } from '../api.ts'
import type { JobDeps } from './jobs.ts'
import { jobFor } from './others-jobs.ts'

export interface JobTaskDeps extends Pick<JobDeps, 'workbenchJobs'> {
  /** Has a Launcher stop one task of a Launcher job. */
  readonly stopTask: (runId: string, index: number) => Promise<void>
}

const listJobTasks = {
  id: 'listJobTasks',
  right: 'view',
  method: 'get',
  path: '/jobs/{id}/tasks',
  summary: 'List the tasks of a job array',
  params: { id: z.string() },
  errors: ['JOB_NOT_FOUND'],
  responses: {
    200: {
      description: 'Empty until Slurm lists the array, and for other jobs.',
      body: z.object({ items: z.array(jobTask).readonly() }),
    },
  },
} as const

const stopJobTask = {
  id: 'stopJobTask',
  fromJobs: true,
  right: 'stop',
  method: 'post',
  path: '/jobs/{id}/tasks/{index}/stop',
  summary: 'Stop one task of a job array',
  description: 'Administrators with the scope "admin" can stop the tasks of other users.',
  params: { id: z.string(), index: z.string() },
  errors: ['JOB_NOT_FOUND', 'NOT_FOUND', 'LAUNCHER_UNAVAILABLE'],
  responses: { 204: { description: 'The task has ended or ends soon. The other tasks continue.' } },
} as const

export function jobTaskRoutes(api: Api, { workbenchJobs: jobs, stopTask }: JobTaskDeps): void {
  api.add('read', listJobTasks, async (request) => {
    const { tasks = [] } = await jobFor(jobs, request, request.params.id)
    return { status: 200, body: { items: tasks } }
  })

  api.add('jobs', stopJobTask, async (request) => {
    const { id, user, name, jobId, tasks } = await jobFor(jobs, request, request.params.id)
    const task = tasks?.find(({ index }) => String(index) === request.params.index)
    if (task === undefined || jobId === null)
      throw new AtelierError('NOT_FOUND', 'This job has no such task.')
    if (isFinalStatus(task.state)) return { status: 204 }
    await stopTask(jobId, task.index)
    request.record?.({ action: 'job.stopped', user, details: { job: id, name, task: task.index } })
    return { status: 204 }
  })
}
