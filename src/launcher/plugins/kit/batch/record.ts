import { join, resolve } from 'node:path'
import { z } from 'zod'
import { jobTask, MAX_TASKS } from '../../../job-array.ts'
import type { SubmittedJob } from '../../../service/plugin-requests.ts'
import type { Account, BatchJob, ListedJob } from '../batch-system.ts'
import { type JobRecord, jobRecord, newRecord } from '../job-record.ts'
import { parseJobId, newAttempt } from './job-id.ts'

/** Stands for the id of a job that the batch system has lost. No job has this id. */
export const LOST = '0'

const moment = z.string().nullable().default(null)

/** The fields of a record. They contain neither environment nor standard input, because these may contain secrets. */
export const batchRecord = jobRecord.extend({
  /** The id in the batch system; null until the batch system has confirmed the submission. */
  batchId: z.string().nullable(),
  /** The attempt to submit the job. Only one attempt runs. */
  attempt: z.string(),
  /** How often this Launcher has submitted the job again. */
  resubmissions: z.int().default(0),
  /** Whether this Launcher has submitted the job. */
  isOwn: z.boolean().default(true),
  /** The node that runs the job; empty until it starts. */
  host: z.string(),
  statusCode: z.string().nullable().default(null),
  waitsFor: z.string().nullable().default(null),
  expectedStart: moment,
  endsAt: moment,
  /** What the batch system said when it accepted the job. */
  notice: z.string().default(''),
  /** The time limit with which the batch system first listed the job. */
  grantedSeconds: z.number().nullable().default(null),
  /** Missing if the job's script begins just once. */
  runs: z
    .object({ tasks: z.array(z.int().min(0)).max(MAX_TASKS).readonly(), mayRequeue: z.boolean() })
    .optional(),
  /** The last known states of an array's tasks. */
  tasks: z.array(jobTask).readonly().optional(),
  gid: z.int(),
  home: z.string(),
  /** The job's folder in the home directory. */
  folder: z.string(),
  stdout: z.string(),
  stderr: z.string(),
})

/** The record of a job on disk. */
export type BatchRecord = z.infer<typeof batchRecord>

/** Returns the record of a new job. Throws a PluginError if its details are too large. */
export function newBatchRecord(
  { id, folder, runs }: Pick<BatchRecord, 'id' | 'folder' | 'runs'>,
  job: SubmittedJob,
  account: Account,
): BatchRecord {
  const directory = job.workingDirectory || account.home
  const record = newRecord(id, job, account)
  const { queues, config, container } = job
  return {
    ...record,
    details: {
      ...record.details,
      ...(queues.length > 0 && { queues }),
      ...(config.length > 0 && { config }),
      ...(container && { container }),
    },
    batchId: null,
    attempt: newAttempt(),
    resubmissions: 0,
    isOwn: true,
    host: '',
    statusCode: null,
    waitsFor: null,
    expectedStart: null,
    endsAt: null,
    notice: '',
    grantedSeconds: null,
    ...(runs && { runs }),
    gid: account.gid,
    home: account.home,
    folder,
    stdout: job.stdoutFile === '' ? join(folder, 'stdout') : resolve(directory, job.stdoutFile),
    stderr: job.stderrFile === '' ? join(folder, 'stderr') : resolve(directory, job.stderrFile),
  }
}

export function isArray({ runs }: Pick<BatchRecord, 'runs'>): boolean {
  return runs !== undefined && runs.tasks.length > 0
}

export function accountOf({ user, uid, gid, home }: BatchRecord): Account {
  return { name: user, uid, gid, home, shell: '/bin/sh' }
}

export function toBatchJob(job: BatchRecord): BatchJob {
  return { id: job.batchId ?? LOST, account: accountOf(job) }
}

/** Returns whether a listed job belongs to the account of a record. */
export function hasOwner({ owner }: ListedJob, { user, uid }: BatchRecord): boolean {
  return owner === user || owner === uid
}

/**
 * Returns whether a listed job is that of a record. Sites and users may remove its mark. Only the mark of another job counts,
 * because a controller that was killed reuses ids.
 */
export function isSameJob(listed: ListedJob, job: BatchRecord): boolean {
  const isOther = listed.mark !== undefined && parseJobId(listed.mark) !== job.id
  return listed.id === job.batchId && hasOwner(listed, job) && !isOther
}

/** Returns the part of a record that the Launcher gets. */
export function reportedRecord(record: BatchRecord): JobRecord {
  const { batchId, attempt: _2, isOwn: _3, gid: _4, home: _5, folder: _6, ...more } = record
  const {
    stdout: _7,
    stderr: _8,
    resubmissions: _9,
    notice: _10,
    grantedSeconds: _11,
    runs: _12,
    ...shown
  } = more
  const { statusCode, waitsFor, expectedStart, endsAt, ...job } = shown
  const clusterJobId = batchId === LOST ? null : batchId
  // The protocol has no null values.
  const outlook = Object.entries({ statusCode, waitsFor, expectedStart, endsAt, clusterJobId })
  return { ...job, ...Object.fromEntries(outlook.filter(([, value]) => value !== null)) }
}
