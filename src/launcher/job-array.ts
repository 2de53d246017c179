import { z } from 'zod'
import { JOB_STATUSES, type JobTask } from './service/job.ts'

/** The most tasks of an array. Each change of a job carries all of them. */
export const MAX_TASKS = 1000

/** A task, as plugins report it and the API returns it. */
export const jobTask = z.object({
  index: z.int().min(0),
  state: z.enum(JOB_STATUSES),
  exitCode: z.int().nullable(),
  reason: z
    .string()
    .max(500)
    .regex(/^[^\p{Cc}\p{Cs}]*$/u)
    .nullable(),
}) satisfies z.ZodType<JobTask>

export interface ArraySpec {
  /** In ascending order. */
  readonly indices: readonly number[]
  /** The most tasks that run at the same time. */
  readonly atOnce: number
}

/** Parses a value such as `1-9:2,20%4`. Returns undefined if it is invalid or has too many tasks. */
export function parseArray(text: string): ArraySpec | undefined {
  const [, list = '', throttle] = /^\[?([\d,:-]+)\]?(?:%(\d{1,9}))?$/.exec(text) ?? []
  const indices = new Set<number>()
  for (const range of list.split(',')) {
    const [, first, last = first, step = '1'] =
      /^(\d{1,7})(?:-(\d{1,7})(?::([1-9]\d{0,6}))?)?$/.exec(range) ?? []
    if (first === undefined || Number(last) < Number(first)) return undefined
    for (let index = Number(first); index <= Number(last); index += Number(step)) {
      if (indices.add(index).size > MAX_TASKS) return undefined
    }
  }
  const atOnce = Math.min(indices.size, Number(throttle) || Infinity)
  return { indices: [...indices].toSorted((a, b) => a - b), atOnce }
}
