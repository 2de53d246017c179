import { Stack, Text } from '@mantine/core'
import { useQuery } from '@tanstack/react-query'
import type { ReactNode } from 'react'
import { Link, Redirect } from 'wouter'
import type { Api } from '../api/api.ts'
import type { JobView } from '../api/job-view.ts'
import { useServices } from '../api/services.tsx'
import type { Items } from '../api/session-view.ts'
import { LoadProblem } from '../shell/load-problem.tsx'
import { PageTitle, usePageHeading } from '../shell/page.tsx'
import type { ScheduleView } from './schedule-view.ts'

/** What run-notebook.py prints near the end of the output. */
const ENDED_EARLY = /^atelier: Cell \d+ ended the notebook early/m
const TAIL_BYTES = 4096

/** Leads to the last job of a schedule that has produced its result. That page shows how old the result is. */
export function LatestResultPage({ id }: { id: string }): ReactNode {
  const heading = usePageHeading('Latest result')
  const { api } = useServices()
  // A cached answer would lead to an earlier result.
  const { data, error, refetch } = useQuery({
    queryKey: ['latest-result', id],
    queryFn: () => findLatestResult(api, id),
    gcTime: 0,
  })
  if (data?.job !== undefined) return <Redirect to={`/jobs/${data.job}`} replace />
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

/** Returns the name of a schedule and its last job that succeeded. A notebook that ended early counts only if all did. */
async function findLatestResult(
  api: Api,
  id: string,
): Promise<{ name: string; job: string | undefined }> {
  const { name, lastSuccess } = await api.request<ScheduleView>(
    'GET',
    `/schedules/${encodeURIComponent(id)}`,
  )
  const query = new URLSearchParams({
    schedule: id,
    state: 'Finished',
    failed: 'false',
    limit: '200',
  })
  const { items } = await api.request<Items<JobView>>('GET', `/jobs?${query}`)
  for (const job of items.filter(({ exitCode }) => exitCode === 0)) {
    if (job.kind !== 'notebook' || !(await hasEndedEarly(api, job))) return { name, job: job.id }
  }
  return { name, job: lastSuccess }
}

/** False also if the output has expired. */
function hasEndedEarly(api: Api, { id, outputBytes }: JobView): Promise<boolean> {
  const path = `/api/v1/jobs/${id}/output?from=${Math.max(0, (outputBytes ?? 0) - TAIL_BYTES)}`
  return api.readPart(path, { from: 0, most: TAIL_BYTES }).then(
    ({ bytes }) => ENDED_EARLY.test(new TextDecoder().decode(bytes)),
    () => false,
  )
}
