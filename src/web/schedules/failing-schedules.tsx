import { Alert, Anchor, Text } from '@mantine/core'
import { IconAlertTriangle } from '@tabler/icons-react'
import type { ReactNode } from 'react'
import { Link } from 'wouter'
import { decidingRun, FILE_MISSING } from '../../jobs/schedules/last-runs.ts'
import { useSchedules, useSchedulesWithoutFile } from './use-schedules.ts'

const MAX_NAMED = 3

/** Names the schedules that are on, and whose file is missing or whose last run failed or was skipped. */
export function FailingSchedules(): ReactNode {
  const missing = useSchedulesWithoutFile()
  const failing = (useSchedules().data ?? []).flatMap(({ id, name, enabled, lastRuns }) => {
    const run = missing.includes(id) ? { job: null, problem: FILE_MISSING } : decidingRun(lastRuns)
    return enabled && run?.problem ? [{ id, name, ...run }] : []
  })
  if (failing.length === 0) return null
  return (
    <Alert
      color="red"
      mb="md"
      icon={<IconAlertTriangle />}
      title={
        failing.length === 1 ? 'A schedule is failing' : `${failing.length} schedules are failing`
      }
    >
      {failing.slice(0, MAX_NAMED).map(({ id, name, job, problem }) => (
        <Text key={id} size="sm" style={{ overflowWrap: 'anywhere' }}>
          <Anchor
            component={Link}
            href={job === null ? '/schedules' : `/jobs/${job}`}
            inherit
            c="inherit"
            underline="always"
          >
            {name}
          </Anchor>
          : {problem}
        </Text>
      ))}
      {failing.length > MAX_NAMED && <Text size="sm">The page Schedules has the others.</Text>}
    </Alert>
  )
}
