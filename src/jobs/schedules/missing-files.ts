import { readHead, type UserFiles } from '../requests/read-script.ts'
import type { Schedule } from './schedule.ts'

const PATIENCE_MS = 5000

/** Returns the schedules whose file is certainly missing. A schedule that names a cluster may see other files there. */
export async function schedulesWithoutFile(
  files: UserFiles,
  schedules: readonly Schedule[],
): Promise<readonly Schedule[]> {
  const results = await Promise.all(
    schedules.map(async (schedule) => {
      const { script: path, cluster } = schedule.request
      if (path === null || cluster !== null) return []
      const { kind } = await readHead(files, {
        user: schedule.user,
        path,
        bytes: 1,
        patience: PATIENCE_MS,
        need: 'glance',
        retries: false,
      })
      return kind === 'missing' ? [schedule] : []
    }),
  )
  return results.flat()
}
