import { formatCount } from '../../system/formats/format-count.ts'
import type { SweepCounts } from './group-store.ts'

const STATES = ['succeeded', 'failed', 'stopped', 'lost', 'running', 'waiting'] as const

interface Progress {
  readonly size: number
  readonly counts: SweepCounts
}

/** Returns the progress of a sweep, such as "12 of 30 succeeded, 1 failed, 2 running, 15 waiting". */
export function progressWords({ size, counts }: Progress): string {
  return STATES.filter((state) => state === 'succeeded' || counts[state] > 0)
    .map((state) => `${counts[state]} ${state === 'succeeded' ? `of ${size} ` : ''}${state}`)
    .join(', ')
}

/** Returns the state of a whole sweep, in the words for jobs. */
export function sweepOutcome({ size, counts }: Progress) {
  const { waiting, running, lost, succeeded, failed } = counts
  if (waiting + running > 0) return waiting === size ? 'Pending' : 'Running'
  if (lost > 0) return 'Lost'
  if (succeeded === size) return 'Finished'
  return failed > 0 ? 'Failed' : 'Stopped'
}

/** Returns a sentence for each version of code or packages after the first. */
export function versionWarnings(
  versions: readonly { readonly jobs: readonly string[]; readonly changes: readonly string[] }[],
): readonly string[] {
  return versions
    .slice(1)
    .map(
      ({ jobs, changes }, index) =>
        `${formatCount(jobs.length, 'job')} ran other code than the first, called version ${index + 2} here. ${changes.join(' ')}`,
    )
}

export function valueWords(values: Readonly<Record<string, string>>): string {
  return Object.entries(values)
    .map(([name, value]) => `${name}=${value}`)
    .join(' ')
}
