import { Group, Skeleton, Stack } from '@mantine/core'
import type { ReactNode } from 'react'
import type { SweepJson } from '../../../api/jobs/sweep-json.ts'
import { sweepOutcome, versionWarnings } from '../../../jobs/groups/sweep-words.ts'
import { StateSign } from '../../home/state-sign.tsx'
import { LoadProblem, Problem } from '../../shell/load-problem.tsx'
import { Announcement, PageTitle, usePageHeading } from '../../shell/page.tsx'
import { WhatNote } from '../what-note.tsx'
import { SweepButtons } from './sweep-buttons.tsx'
import { SweepProgress } from './sweep-progress.tsx'
import { SweepTable } from './sweep-table.tsx'
import { useSweep, useSweepJobs, useSweepVersions } from './use-sweep.ts'

/** The page of a sweep: its progress and a table of its jobs. */
export function SweepPage({ id }: { id: string }): ReactNode {
  const { data: sweep, error, refetch } = useSweep(id)
  const title = sweep?.name ?? 'Sweep'
  const heading = usePageHeading(title)
  return (
    <>
      <Group mb="md" gap="sm" justify="space-between">
        <Group gap="md">
          <PageTitle ref={heading}>{title}</PageTitle>
          {sweep && <StateSign state={sweepOutcome(sweep)} />}
        </Group>
        {sweep && <SweepButtons sweep={sweep} />}
      </Group>
      <LoadProblem
        title={sweep ? 'This may be out of date' : 'The sweep could not be loaded'}
        error={error}
        onRetry={refetch}
      />
      {sweep ? (
        <SweepDetails sweep={sweep} />
      ) : (
        error === null && <Skeleton height={320} radius="md" />
      )}
      <Announcement text={sweep ? `${sweep.name} is ${sweepOutcome(sweep)}.` : ''} />
    </>
  )
}

function SweepDetails({ sweep }: { sweep: SweepJson }): ReactNode {
  const jobs = useSweepJobs(sweep)
  const { data: versions = [] } = useSweepVersions(sweep)
  return (
    <Stack gap="lg">
      <div>
        <WhatNote job={sweep} />
        <SweepProgress sweep={sweep} />
      </div>
      {versions.length > 1 && (
        <Problem title="The jobs did not all run the same code">
          {versionWarnings(versions).map((warning) => (
            <div key={warning}>{warning}</div>
          ))}
        </Problem>
      )}
      <LoadProblem title="The jobs could not be loaded" error={jobs.error} onRetry={jobs.refetch} />
      {jobs.data && <SweepTable jobs={jobs.data} versions={versions} />}
    </Stack>
  )
}
