import { orderJob } from '../jobs.ts'
import type { Action } from '../lab.ts'

/** Schedules share a few times, as real ones share the full hour. */
const GRID_MS = 15_000

/** Creates a schedule that runs once, in about half a minute. */
export const createSchedule: Action = {
  weight: 3,
  run(turn) {
    const time = new Date((Math.ceil(Date.now() / GRID_MS) + 1) * GRID_MS)
    return orderJob(
      turn,
      `${time.getUTCSeconds()} ${time.getUTCMinutes()} ${time.getUTCHours()} * * *`,
    )
  },
}
