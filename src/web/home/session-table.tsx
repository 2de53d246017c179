import { memo, type ReactNode } from 'react'
import type { SessionView } from '../api/session-view.ts'
import { useNow } from '../live/use-now.ts'
import { useSettings } from '../settings/use-settings.ts'
import { columnHeads, SELECT_HEAD } from '../list/column-head.tsx'
import { SessionRow } from './session-row.tsx'
import type { SessionSort, SortKey } from './session-sort.ts'
import styles from '../list/rows.module.css'
import type { HoldProps } from './use-held-order.ts'
import { CardTable } from '../shell/card-table.tsx'

const COLUMNS: readonly { title: string; by: SortKey }[] = [
  { title: 'Session', by: 'name' },
  { title: 'State', by: 'state' },
  { title: 'Started', by: 'started' },
  { title: 'Last used', by: 'used' },
  { title: 'CPU', by: 'cpu' },
  { title: 'Memory', by: 'memory' },
]

const Row = memo(SessionRow)

/** A table of sessions in the given order, with optional sorting and selection. */
export function SessionTable({
  sessions,
  withNode,
  sort,
  onSort,
  selected,
  onSelect,
  hold,
}: {
  sessions: readonly SessionView[]
  withNode: boolean
  sort?: SessionSort
  onSort?: (sort: SessionSort) => void
  selected?: ReadonlySet<string>
  onSelect?: (id: string, range: boolean) => void
  hold?: HoldProps
}): ReactNode {
  const now = useNow(10_000)
  const [{ density }] = useSettings()
  return (
    <CardTable
      label="Sessions"
      columns={[onSelect !== undefined && SELECT_HEAD, ...columnHeads(COLUMNS, sort, onSort)]}
      hasActions
      className={styles['table']}
      data-density={density}
      body={hold}
    >
      {sessions.map((session) => (
        <Row
          key={session.id}
          session={session}
          now={now}
          withNode={withNode}
          selected={selected?.has(session.id)}
          onSelect={onSelect}
        />
      ))}
    </CardTable>
  )
}
