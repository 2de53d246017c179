import { Skeleton } from '@mantine/core'
import type { ReactNode } from 'react'
import { useAddressFilter } from '../list/use-address-filter.ts'
import { useNow } from '../live/use-now.ts'
import { LoadProblem } from '../shell/load-problem.tsx'
import { EmptyNote } from '../shell/texts.ts'
import { HistoryFilterBar } from './history-filter-bar.tsx'
import {
  apiQuery,
  historyFilterQuery,
  NO_HISTORY_FILTER,
  parseHistoryFilter,
} from './history-filter.ts'
import { HistoryTable } from './history-table.tsx'
import styles from './history.module.css'
import { useHistory } from './use-history.ts'
import { DownloadButton, MoreButton } from '../list/list-buttons.tsx'
import { SmallButton } from '../shell/buttons.tsx'

/** The history of all users or the current one, with filters that the address at `path` keeps. */
export function HistoryList({ path, everybody }: { path: string; everybody: boolean }): ReactNode {
  const [filter, change] = useAddressFilter({
    path,
    parse: parseHistoryFilter,
    write: historyFilterQuery,
  })
  const list = useHistory(filter, everybody)
  const { data, error, refetch } = list
  const now = useNow(60_000)
  const items = data?.pages.flatMap((page) => page.items)
  const isFiltered = historyFilterQuery(filter) !== ''
  return (
    <>
      <HistoryFilterBar filter={filter} onChange={change} everybody={everybody} />
      <div className={styles['tools']}>
        {isFiltered && (
          <SmallButton variant="subtle" onClick={() => change(NO_HISTORY_FILTER)}>
            Clear filters
          </SmallButton>
        )}
        <DownloadButton
          path={`/history?${apiQuery(filter, everybody, { format: 'csv' })}`}
          as="CSV"
        />
      </div>
      <LoadProblem title="The history could not be loaded" error={error} onRetry={refetch} />
      {items === undefined && error === null && <Skeleton height={240} radius="md" aria-hidden />}
      {items?.length === 0 && (
        <EmptyNote>
          {isFiltered
            ? 'No ended session or job matches these filters.'
            : 'No history yet. Sessions and jobs appear here when they have ended.'}
        </EmptyNote>
      )}
      {items !== undefined && items.length > 0 && (
        <HistoryTable items={items} everybody={everybody} now={now} />
      )}
      <MoreButton list={list} />
    </>
  )
}
