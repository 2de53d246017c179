import { z } from 'zod'
import {
  END_STATES,
  WORK_KINDS,
  type HistoryEntry,
  type KindUse,
  type UserUse,
} from '../../database/history/history-entry.ts'
import { JOB_KINDS } from '../../jobs/workbench-job.ts'
import { numberOrNull, textOrNull, time } from '../response-fields.ts'
import { ideName } from '../sessions/ide-name.ts'
import type { DeepReadonly } from '../deep-readonly.ts'

/** A session or job that has ended. */
export const historyResponse = z
  .object({
    kind: z.enum(WORK_KINDS),
    id: z.string().describe('The id of the session or job.'),
    run: z
      .string()
      .describe(
        'Unique id of the run. A session that was restarted elsewhere has one run per start.',
      ),
    user: z.string(),
    name: textOrNull,
    ide: ideName.nullable().describe('IDE of a session; null for a job.'),
    jobKind: z.enum(JOB_KINDS).nullable().describe('Kind of a job; null for a session.'),
    node: z.string().describe('The node where it ran.'),
    profile: textOrNull,
    createdAt: time,
    startedAt: time
      .nullable()
      .describe('When the session became ready or the job started; null if it never did.'),
    endedAt: time,
    seconds: z.number().describe('Duration since `startedAt`, in seconds.'),
    state: z
      .enum(END_STATES)
      .describe('Lost: its server is unreachable. If the server returns, the run continues.'),
    reason: textOrNull,
    exitCode: z.int().nullable().describe('Exit code of a job.'),
    cpuSeconds: numberOrNull.describe('Null if not measured.'),
    peakMemoryBytes: numberOrNull.describe('Null if not measured.'),
    isPeakExact: z
      .boolean()
      .describe(
        'True if the kernel has recorded the peak. Otherwise it comes from samples, and may be too low.',
      ),
  })
  .meta({ id: 'HistoryEntry', description: 'A session or job that has ended.' })

const kindUse = z.object({
  count: z.int().describe('Number of runs, including partly overlapping ones.'),
  seconds: z.number().describe('Total duration in seconds.'),
  cpuSeconds: z.number().describe('Total processor time, where it was measured.'),
})

/** A user's resource use in a period. */
export const useResponse = z
  .object({
    from: time,
    to: time,
    sessions: kindUse,
    jobs: kindUse,
  })
  .meta({ id: 'Use', description: "A user's resource use in a period." })

export type HistoryJson = DeepReadonly<z.input<typeof historyResponse>>

export type UseJson = DeepReadonly<z.input<typeof useResponse>>

export function historyJson(entry: HistoryEntry): HistoryJson {
  const { createdAt, startedAt, endedAt, ...reported } = entry
  return {
    ...reported,
    createdAt: createdAt.toISOString(),
    startedAt: startedAt?.toISOString() ?? null,
    endedAt: endedAt.toISOString(),
    seconds: startedAt === null ? 0 : Math.max(0, (endedAt.getTime() - startedAt.getTime()) / 1000),
  }
}

export function useJson({ session, job }: UserUse, from: Date, to: Date): UseJson {
  return {
    from: from.toISOString(),
    to: to.toISOString(),
    sessions: roundedUse(session),
    jobs: roundedUse(job),
  }
}

function roundedUse({ count, seconds, cpuSeconds }: KindUse): KindUse {
  return { count, seconds: Math.round(seconds), cpuSeconds: Math.round(cpuSeconds) }
}
