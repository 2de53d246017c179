import { z } from 'zod'
import type { CurrentJob, Sweep } from '../../jobs/groups/group-store.ts'
import { JOB_DESIRES, JOB_STATES } from '../../jobs/workbench-job.ts'
import type { DeepReadonly } from '../deep-readonly.ts'
import { numberOrNull, textOrNull, time } from '../response-fields.ts'

export const sweepCounts = z
  .object({
    waiting: z.int(),
    running: z.int(),
    lost: z.int(),
    succeeded: z.int(),
    failed: z.int(),
    stopped: z.int().describe('Stopped by their owner.'),
  })
  .meta({ id: 'SweepCounts', description: 'How many rows of a sweep are in each state.' })

export const sweepValues = z
  .record(z.string(), z.string())
  .describe('The values of its row, by name.')

export const sweepResponse = z
  .object({
    id: z.string(),
    user: z.string().describe('The owner.'),
    name: z.string(),
    script: textOrNull,
    command: textOrNull,
    size: z.int().describe('The number of its rows.'),
    counts: sweepCounts,
    createdAt: time.describe('When the oldest of its current jobs was submitted.'),
    endedAt: time.nullable().describe('Null until all of its jobs have ended.'),
  })
  .meta({ id: 'Sweep', description: 'Jobs that run one file with different values.' })

export type SweepJson = DeepReadonly<z.input<typeof sweepResponse>>

export const sweepJobResponse = z
  .object({
    id: z.string(),
    index: z.int().describe('Its row, from 0.'),
    values: sweepValues,
    attempt: z.int().describe('2 for the first retry.'),
    state: z.enum(JOB_STATES),
    desired: z.enum(JOB_DESIRES),
    reason: textOrNull,
    exitCode: z.int().nullable(),
    startedAt: time.nullable(),
    endedAt: time.nullable(),
    peakMemoryBytes: numberOrNull,
  })
  .meta({ id: 'SweepJob', description: 'The newest job for a row of a sweep.' })

export type SweepJobJson = DeepReadonly<z.input<typeof sweepJobResponse>>

export function sweepJson({ createdAt, endedAt, ...sweep }: Sweep): SweepJson {
  return { ...sweep, createdAt: createdAt.toISOString(), endedAt: endedAt?.toISOString() ?? null }
}

export function sweepJobJson(job: CurrentJob): SweepJobJson {
  const { id, sweepRow, state, desired, reason, exitCode, peakMemoryBytes } = job
  return {
    id,
    index: sweepRow?.index ?? 0,
    values: Object.fromEntries(sweepRow?.values ?? []),
    attempt: job.attempt ?? 1,
    state,
    desired,
    reason,
    exitCode,
    startedAt: job.startedAt?.toISOString() ?? null,
    endedAt: job.endedAt?.toISOString() ?? null,
    peakMemoryBytes,
  }
}
