import { orderJob } from '../jobs.ts'
import type { Action } from '../lab.ts'

/** Submits a job that reports its text, parameter and environment. */
export const submitJob: Action = { weight: 8, run: (turn) => orderJob(turn) }
