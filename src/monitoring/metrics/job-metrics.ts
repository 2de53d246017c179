import type { WorkbenchJob } from '../../jobs/workbench-job.ts'
import { by, count, type Metric } from './metric.ts'

type Counts = Readonly<Record<string, number>>

/** The data for metrics of this node's Workbench jobs, schedules and webhooks, and of mail. */
interface JobSource {
  readonly unfinished: readonly Pick<WorkbenchJob, 'state' | 'submittedAt'>[]
  readonly ended: Counts
  readonly ticks: Counts
  readonly webhookAttempts: Counts
  readonly mailDelaySeconds: number
}

export const JOB_METRICS: readonly Metric<JobSource>[] = [
  {
    name: 'atelier_jobs',
    type: 'gauge',
    help: 'Workbench jobs of this node that have not ended, by state.',
    labels: ['state'],
    read: ({ unfinished }) => count(unfinished, ({ state }) => ({ state })),
  },
  {
    name: 'atelier_jobs_waiting',
    type: 'gauge',
    help: 'Workbench jobs that wait because their user has reached the limit of running jobs.',
    read: ({ unfinished }) => unfinished.filter(({ submittedAt }) => submittedAt === null).length,
  },
  {
    name: 'atelier_jobs_ended_total',
    type: 'counter',
    help: 'Workbench jobs that have ended, by final state.',
    labels: ['state'],
    read: ({ ended }) => by('state', ended),
  },
  {
    name: 'atelier_schedule_ticks_total',
    type: 'counter',
    help: 'Due runs of schedules by outcome. run: the job was created. passed: the run was skipped because it was too late or the previous one was still going. refused: the job could not be created.',
    labels: ['outcome'],
    read: ({ ticks }) => by('outcome', ticks),
  },
  {
    name: 'atelier_webhook_attempts_total',
    type: 'counter',
    help: 'Attempts to notify a webhook: successful (delivered), to be retried (postponed), or given up (failed).',
    labels: ['outcome'],
    read: ({ webhookAttempts }) => by('outcome', webhookAttempts),
  },
  {
    name: 'atelier_mail_delay_seconds',
    type: 'gauge',
    help: 'The age of the oldest mail of the cluster that waits for a retry, or 0.',
    read: ({ mailDelaySeconds }) => mailDelaySeconds,
  },
]
