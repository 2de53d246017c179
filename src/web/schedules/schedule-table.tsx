import type { ReactNode } from 'react'
import rows from '../list/rows.module.css'
import { useNow } from '../live/use-now.ts'
import { useSettings } from '../settings/use-settings.ts'
import { ScheduleRow } from './schedule-row.tsx'
import type { ScheduleView } from './schedule-view.ts'
import { CardTable } from '../shell/card-table.tsx'

const COLUMNS = ['Schedule', 'When', 'Next run', 'Last run', 'On'] as const

export function ScheduleTable({
  schedules,
  onGone,
}: {
  schedules: readonly ScheduleView[]
  /** Called when the focused element may have been removed. */
  onGone: () => void
}): ReactNode {
  const now = useNow(10_000)
  const [{ density }] = useSettings()
  return (
    <CardTable
      label="Schedules"
      columns={COLUMNS}
      hasActions
      className={rows['table']}
      data-density={density}
    >
      {schedules.map((schedule) => (
        <ScheduleRow key={schedule.id} schedule={schedule} now={now} onGone={onGone} />
      ))}
    </CardTable>
  )
}
