import type { UserDetailsJson } from '../../api/users/user-json.ts'
import { durationWords } from '../../system/formats/format-duration.ts'
import { formatCount } from '../../system/formats/format-count.ts'
import { formatBytes } from '../../system/formats/format-usage.ts'

/** Returns the limits of a user as labels and texts. It leaves out what is unlimited. */
export function limitFacts(limits: UserDetailsJson['limits']): Readonly<Record<string, string>> {
  if (limits === undefined) return {}
  const { sessions, jobs, cpus, memoryBytes, gpus, diskBytes } = limits
  const { stopIdleAfterSeconds: idle, maximumAgeSeconds: age } = limits
  const list = (...parts: readonly (string | false)[]) => parts.filter(Boolean).join(', ')
  return {
    'Limits at the same time':
      list(
        sessions !== null && formatCount(sessions, 'session'),
        jobs !== null && formatCount(jobs, 'running job'),
      ) || 'None',
    'Limits of each session and job':
      list(
        cpus !== null && formatCount(cpus, 'processor'),
        memoryBytes !== null && `${formatBytes(memoryBytes)} memory`,
        gpus !== null && formatCount(gpus, 'GPU'),
      ) || 'None',
    'Disk quota': diskBytes === null ? '' : formatBytes(diskBytes),
    'Sessions stop': list(
      idle > 0 && `after ${durationWords(idle)} without use`,
      age > 0 && `after ${durationWords(age)} at the latest`,
    ),
  }
}
