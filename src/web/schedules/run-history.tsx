import { Anchor, Text } from '@mantine/core'
import type { ReactNode } from 'react'
import { Link } from 'wouter'
import { type ScheduleRun, successCount } from '../../jobs/schedules/last-runs.ts'
import { formatMoment } from '../format/format-moment.ts'

/** Counts the last runs of a schedule that succeeded, and lists all on request. */
export function RunHistory({
  runs,
  now,
}: {
  runs: readonly ScheduleRun[]
  now: number
}): ReactNode {
  if (runs.length < 2) return null
  return (
    <details>
      <Text component="summary" size="sm" py={2} mt={4}>
        {successCount(runs)} succeeded
      </Text>
      {runs.map(({ at, job, outcome, problem }) => (
        <Text key={job ?? at} size="xs" py={4}>
          {job === null ? (
            formatMoment(Date.parse(at), now)
          ) : (
            <Anchor component={Link} href={`/jobs/${job}`} inherit underline="always">
              {formatMoment(Date.parse(at), now)}
            </Anchor>
          )}
          : {problem ?? outcome}
        </Text>
      ))}
    </details>
  )
}
