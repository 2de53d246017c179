import { memo, type ReactNode } from 'react'
import type { JobView } from '../../api/job-view.ts'
import rows from '../../list/rows.module.css'
import { useNow } from '../../live/use-now.ts'
import { useSettings } from '../../settings/use-settings.ts'
import { SweepRow } from '../sweep/sweep-row.tsx'
import { JobRow } from './job-row.tsx'
import { CardTable } from '../../shell/card-table.tsx'
import { SELECT_HEAD } from '../../list/column-head.tsx'

const COLUMNS = ['Job', 'State', 'Where', 'Submitted', 'Ran for', 'CPU', 'Memory'] as const

const Row = memo(JobRow)

export function JobTable({
  jobs,
  withUser,
  selected,
  onSelect,
}: {
  jobs: readonly JobView[]
  withUser: boolean
  selected?: ReadonlySet<string>
  onSelect?: (id: string, range: boolean) => void
}): ReactNode {
  const now = useNow(10_000)
  const [{ density }] = useSettings()
  return (
    <CardTable
      label="Jobs"
      columns={[onSelect !== undefined && SELECT_HEAD, ...COLUMNS]}
      hasActions
      className={rows['table']}
      data-density={density}
    >
      {jobs.map((job) =>
        job.sweep?.counts ? (
          <SweepRow
            key={job.sweep.id}
            job={job}
            sweep={{ ...job.sweep, counts: job.sweep.counts }}
            now={now}
            withUser={withUser}
            hasSelection={onSelect !== undefined}
          />
        ) : (
          <Row
            key={job.id}
            job={job}
            now={now}
            withUser={withUser}
            selected={selected?.has(job.id)}
            onSelect={onSelect}
          />
        ),
      )}
    </CardTable>
  )
}
