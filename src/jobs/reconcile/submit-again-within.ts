import type { Config } from '../../config.ts'

const HOUR_MS = 3_600_000
const MAX_MS = 12 * HOUR_MS
const USUAL_HOURS = 24

/**
 * Returns for how many ms after its submission a job unknown to the Launcher has certainly never
 * started: half of the time for which Launcher clusters remember ended jobs.
 */
export function submitAgainWithin({ launcher }: Pick<Config, 'launcher'>): number {
  const hours = Object.values(launcher.clusters).map(({ job_expiry_hours: each }) => each)
  const least = hours.length === 0 ? USUAL_HOURS : Math.min(...hours)
  return Math.min(MAX_MS, (least * HOUR_MS) / 2)
}
