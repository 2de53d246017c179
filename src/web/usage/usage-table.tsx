import { Anchor, Text } from '@mantine/core'
import type { ReactNode } from 'react'
import { Link } from 'wouter'
import type { UsageJson } from '../../api/admin/usage-json.ts'
import { shownFigures, type UsageRow } from '../../database/history/usage-report.ts'
import { columnHeads } from '../list/column-head.tsx'
import { FirstRows } from '../list/first-rows.tsx'
import { sortedBy } from '../list/sort.ts'
import { Cell } from '../shell/card-cell.tsx'
import card from '../shell/card-table.module.css'
import { detailsFilter, formatMonth, usageQuery, type UsageFilter } from './usage-filter.ts'
import { UserName } from '../users/user-name.tsx'
import styles from './usage.module.css'
import { CardTable } from '../shell/card-table.tsx'

export const USAGE_TITLES = {
  user: 'User',
  group: 'Group',
  month: 'Month',
  users: 'Users',
  sessionHours: 'Session hours',
  jobHours: 'Job hours',
  cpuHours: 'Processor hours',
  memoryGibHours: 'Memory GiB hours',
  gpuHours: 'GPU hours',
  busyGpuHours: 'Busy GPU hours',
} as const

type Sort = NonNullable<UsageFilter['sort']>

/** Returns the order of a report: by default the latest month or the most processor hours first. */
export function usageSort({ by, sort }: UsageFilter): Sort {
  return sort ?? { by: by === 'month' ? 'name' : 'cpuHours', descending: true }
}

/** The rows of a report below their total. Each name leads to its details. */
export function UsageTable({
  report: { by, items, total },
  filter,
  onSort,
  onOpen,
}: {
  report: UsageJson
  filter: UsageFilter
  onSort: (sort: Sort) => void
  /** Called when a link is followed, which then disappears with the focus. */
  onOpen: (details: UsageFilter) => void
}): ReactNode {
  const sort = usageSort({ ...filter, by })
  // Only nodes that assign GPUs measure them. Elsewhere, a 0 would mislead.
  const figures = shownFigures(total)
  const columns = by === 'user' ? figures : (['users', ...figures] as const)
  const cells = (row: Omit<UsageRow, 'name'>) =>
    columns.map((column) => (
      <Cell key={column} label={USAGE_TITLES[column]}>
        {column === 'users' ? row.users.toLocaleString() : formatHours(row[column])}
      </Cell>
    ))
  const rows = sortedBy(items, (row) => row[sort.by], sort.descending)
  return (
    <FirstRows items={rows} first={50} noun={`${by}s`}>
      {(shown) => (
        <CardTable
          label={`Usage by ${by}`}
          columns={columnHeads(
            [
              { title: USAGE_TITLES[by], by: 'name' as const },
              ...columns.map((column) => ({ title: USAGE_TITLES[column], by: column })),
            ],
            sort,
            onSort,
          )}
          className={styles['table']}
        >
          <tr role="row" className={`${card['row']} ${styles['total']}`}>
            <td role="cell" className={card['wide']}>
              Total
            </td>
            {cells(total)}
          </tr>
          {shown.map((row) => (
            <tr role="row" key={row.name ?? ''} className={card['row']}>
              <td role="cell" className={card['wide']}>
                {row.name === null ? (
                  <Text span inherit c="dimmed">
                    No group
                  </Text>
                ) : (
                  <Anchor
                    component={Link}
                    href={`/admin/usage?${usageQuery(detailsFilter({ ...filter, by }, row.name))}`}
                    onClick={() => onOpen(detailsFilter({ ...filter, by }, row.name ?? ''))}
                    fw={600}
                    inherit
                  >
                    {by === 'month' ? (
                      formatMonth(row.name)
                    ) : by === 'user' ? (
                      <UserName name={row.name} />
                    ) : (
                      row.name
                    )}
                  </Anchor>
                )}
              </td>
              {cells(row)}
            </tr>
          ))}
        </CardTable>
      )}
    </FirstRows>
  )
}

function formatHours(hours: number): string {
  return hours.toLocaleString([], { minimumFractionDigits: 1, maximumFractionDigits: 1 })
}
