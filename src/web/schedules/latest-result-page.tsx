import { Stack, Text } from '@mantine/core'
import type { ReactNode } from 'react'
import { Link, Redirect } from 'wouter'
import { useRead } from '../api/use-read.ts'
import { LoadProblem } from '../shell/load-problem.tsx'
import { PageTitle, usePageHeading } from '../shell/page.tsx'
import type { ScheduleView } from './schedule-view.ts'

/** Leads to the last job of a schedule that succeeded. That page shows how old the result is. */
export function LatestResultPage({ id }: { id: string }): ReactNode {
  const heading = usePageHeading('Latest result')
  // A cached answer would lead to an earlier result.
  const { data, error, refetch } = useRead<ScheduleView>(
    ['latest-result', id],
    `/schedules/${encodeURIComponent(id)}`,
    { gcTime: 0 },
  )
  if (data?.lastSuccess !== undefined) return <Redirect to={`/jobs/${data.lastSuccess}`} replace />
  return (
    <Stack>
      <PageTitle ref={heading}>Latest result</PageTitle>
      <LoadProblem title="The schedule could not be loaded" error={error} onRetry={refetch} />
      {data && (
        <Text>
          No run of {data.name} has succeeded yet. See <Link href="/schedules">your schedules</Link>
          .
        </Text>
      )}
    </Stack>
  )
}
