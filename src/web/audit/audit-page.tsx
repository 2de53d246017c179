import { Skeleton } from '@mantine/core'
import { useDebouncedValue } from '@mantine/hooks'
import { IconRefresh } from '@tabler/icons-react'
import { keepPreviousData, useInfiniteQuery } from '@tanstack/react-query'
import type { ReactNode } from 'react'
import type { AuditEntry } from '../../audit/audit-entry.ts'
import { AdminHead } from '../admin/admin-head.tsx'
import { AdministratorsOnly } from '../admin/administrators-only.tsx'
import { useServices } from '../api/services.tsx'
import type { Page } from '../api/session-view.ts'
import styles from '../history/history.module.css'
import { useAddressFilter } from '../list/use-address-filter.ts'
import { LoadProblem } from '../shell/load-problem.tsx'
import { usePageHeading } from '../shell/page.tsx'
import { EmptyNote, Hint } from '../shell/texts.ts'
import { AuditFilterBar } from './audit-filter-bar.tsx'
import { apiFilter, type AuditPageFilter, parseAuditFilter, toQuery } from './audit-filter.ts'
import { AuditTable } from './audit-table.tsx'
import { DownloadButton, MoreButton } from '../list/list-buttons.tsx'
import { SmallButton } from '../shell/buttons.tsx'

/** A search may read the whole log, so it waits for a pause in typing. */
const SEARCH_AFTER_MS = 250
const DOWNLOADS = { csv: 'CSV', jsonl: 'JSON lines' }

export function AuditPage(): ReactNode {
  return (
    <AdministratorsOnly right="audit">
      <AuditList />
    </AdministratorsOnly>
  )
}

function AuditList(): ReactNode {
  const heading = usePageHeading('Audit log')
  const [filter, change] = useAddressFilter<AuditPageFilter>({
    path: '/admin/audit',
    parse: parseAuditFilter,
    write: toQuery,
  })
  const list = useAudit(filter)
  const { data, error, refetch } = list
  const items = data?.pages.flatMap((page) => page.items)
  const isFiltered = toQuery(filter) !== ''
  const isSearching = isFiltered && (list.isLoading || list.isPlaceholderData)
  return (
    <>
      <AdminHead title="Audit log" heading={heading} />
      <AuditFilterBar filter={filter} onChange={change} />
      <div className={styles['tools']}>
        {isSearching && (
          <Hint role="status" mr="auto" my="auto">
            Searching…
          </Hint>
        )}
        {isFiltered && (
          <SmallButton variant="subtle" onClick={() => change(parseAuditFilter(''))}>
            Clear filters
          </SmallButton>
        )}
        <SmallButton
          leftSection={<IconRefresh size={16} aria-hidden />}
          onClick={() => void refetch()}
        >
          Refresh
        </SmallButton>
        {Object.entries(DOWNLOADS).map(([format, title]) => (
          <DownloadButton
            key={format}
            path={`/audit/export?${toQuery({ ...apiFilter(filter), format })}`}
            as={title}
          />
        ))}
      </div>
      <LoadProblem title="The audit log could not be loaded" error={error} onRetry={refetch} />
      {items === undefined && error === null && <Skeleton height={240} radius="md" aria-hidden />}
      {items?.length === 0 && !isSearching && (
        <EmptyNote role="status">
          {isFiltered ? 'No entry matches these filters.' : 'No entries yet.'}
        </EmptyNote>
      )}
      {items !== undefined && items.length > 0 && <AuditTable items={items} />}
      <MoreButton list={list} />
    </>
  )
}

/** Reads the entries that match the filter, page by page. */
function useAudit(filter: AuditPageFilter) {
  const { api } = useServices()
  const [settled] = useDebouncedValue(filter, SEARCH_AFTER_MS)
  return useInfiniteQuery({
    queryKey: ['audit', settled],
    initialPageParam: '',
    queryFn: async ({ pageParam, signal }) => {
      // In a long log, a request may reach its time limit before it finds anything.
      for (let cursor = pageParam; ;) {
        const query = toQuery({ ...apiFilter(settled), cursor })
        const page = await api.request<Page<AuditEntry>>('GET', `/audit?${query}`, { signal })
        if (page.items.length > 0 || page.next === null) return page
        cursor = page.next
      }
    },
    getNextPageParam: ({ next }: Page<AuditEntry>) => next,
    placeholderData: keepPreviousData,
    staleTime: 0,
  })
}
