import { z } from 'zod'
import type { Account } from '../../../system/accounts.ts'
import { type JobRecord, jobRecord } from '../kit/job-record.ts'

const moment = z.string().nullable().default(null)

/** The record of a job on disk. It contains neither environment nor standard input, because they may contain secrets. */
export const slurmRecord = jobRecord.extend({
  /** Slurm's id of the job; null until Slurm has confirmed the submission. */
  slurmId: z.string().nullable(),
  /** The attempt to submit the job. */
  attempt: z.string(),
  /** Whether this Launcher has submitted the job. */
  isOwn: z.boolean().default(true),
  /** The node that runs the job; empty until it starts. */
  host: z.string(),
  waitsFor: z.string().nullable().default(null),
  expectedStart: moment,
  endsAt: moment,
  gid: z.int(),
  home: z.string(),
  /** The job's folder in the home directory. */
  folder: z.string(),
  stdout: z.string(),
  stderr: z.string(),
})

/** The record of a job on disk. */
export type SlurmRecord = z.infer<typeof slurmRecord>

/** Returns the account of a job. */
export function accountOf({ user, uid, gid, home }: SlurmRecord): Account {
  return { name: user, uid, gid, home, shell: '/bin/sh' }
}

/** Returns the part of a record that the Launcher gets. */
export function reportedRecord(record: SlurmRecord): JobRecord {
  const { slurmId: _, attempt: _2, isOwn: _3, gid: _4, home: _5, folder: _6, ...more } = record
  const { stdout: _7, stderr: _8, waitsFor, expectedStart, endsAt, ...job } = more
  // The protocol has no null values.
  const outlook = Object.entries({ waitsFor, expectedStart, endsAt })
  return { ...job, ...Object.fromEntries(outlook.filter(([, value]) => value !== null)) }
}
