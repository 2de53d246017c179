import { Button } from '@mantine/core'
import { type ReactNode, useDeferredValue, useMemo, useRef, useState } from 'react'
import { removeSession, stopSession } from '../api/actions.ts'
import { useMe } from '../api/queries.ts'
import { useServices } from '../api/services.tsx'
import type { SessionView } from '../api/session-view.ts'
import { labelOf } from '../ides/ide-title.ts'
import { useShortcuts } from '../keyboard/use-shortcuts.ts'
import { type Bulk, counted } from '../list/bulk.ts'
import { NoMatch } from '../list/no-match.tsx'
import { SelectionBar } from '../list/selection-bar.tsx'
import { useAddressFilter } from '../list/use-address-filter.ts'
import { useSelection } from '../list/use-selection.ts'
import { BULK_ACTIONS, isComputing, isMeant, type BulkAction } from './bulk-action.ts'
import { BULK_WORDS } from './bulk-words.ts'
import { FilterBar } from './filter-bar.tsx'
import { onSeveralNodes } from './node-notice.ts'
import { filterQuery, isHiding, matching, NO_FILTER, parseFilter } from './session-filter.ts'
import { SessionTable } from './session-table.tsx'
import { RiskDetails } from './stop-dialog.tsx'
import { useHeldOrder } from './use-held-order.ts'

// Short lists need no filters.
const HANDFUL = 5
// More rows would make the page slow.
const ROWS = 100
const ADDRESS = { path: '/', parse: parseFilter, write: filterQuery }

/** The user's sessions; a long list has search, filters, sorting and selection. */
export function SessionList({
  sessions: latest,
  onFocusLost,
}: {
  sessions: readonly SessionView[]
  /** Called when the focused element may have been removed. */
  onFocusLost: () => void
}): ReactNode {
  const [wanted, setFilter] = useAddressFilter(ADDRESS)
  const bulk = useSessionBulk()
  // Typing must stay fast with hundreds of rows.
  const filter = useDeferredValue(wanted)
  const sessions = useDeferredValue(latest)
  const order = useHeldOrder(
    useMemo(() => matching(sessions, filter), [sessions, filter]),
    filter.sort,
  )
  const { shown } = order
  const [limit, setLimit] = useState(ROWS)
  const rows = useMemo(() => shown.slice(0, limit), [shown, limit])
  const selection = useSelection(rows)
  const here = useMe().data?.host
  const withNode = useMemo(() => onSeveralNodes(sessions, here), [sessions, here])
  const search = useRef<HTMLInputElement>(null)
  useShortcuts({ '/': () => search.current?.focus() })

  if (sessions.length <= HANDFUL && filterQuery(filter) === '' && filterQuery(wanted) === '') {
    return <SessionTable sessions={shown} withNode={withNode} />
  }
  const showAll = (): void => {
    setFilter({ ...NO_FILTER, sort: wanted.sort })
    search.current?.focus()
  }
  return (
    <>
      <FilterBar filter={wanted} onChange={setFilter} search={search} />
      <SelectionBar
        bulk={bulk}
        shown={rows.length}
        count={
          shown.length === sessions.length
            ? counted('session', sessions.length)
            : `${shown.length} of ${counted('session', sessions.length)}`
        }
        selected={selection.selected}
        onSelectAll={selection.all}
        onClear={selection.clear}
        onGone={onFocusLost}
      />
      {shown.length === 0 && isHiding(filter) ? (
        <NoMatch noun="session" onClear={showAll}>
          The search or the filters hide{' '}
          {sessions.length === 1 ? 'your session.' : `all your ${sessions.length} sessions.`}
        </NoMatch>
      ) : (
        <SessionTable
          sessions={rows}
          withNode={withNode}
          sort={wanted.sort}
          onSort={(sort) => setFilter({ sort })}
          selected={selection.ids}
          onSelect={selection.toggle}
          hold={order.hold}
        />
      )}
      {rows.length < shown.length && (
        <Button variant="default" mt="md" onClick={() => setLimit(limit + ROWS)}>
          Show more ({shown.length - rows.length} left)
        </Button>
      )}
    </>
  )
}

function useSessionBulk(): Bulk<SessionView, BulkAction> {
  const { api, cache } = useServices()
  return {
    noun: 'session',
    actions: BULK_ACTIONS,
    words: BULK_WORDS,
    labelOf,
    isMeant,
    computes: (session) => (isComputing(session) ? session.cpuPercent : null),
    Details: RiskDetails,
    latest: (session) => cache.latest(session.id) ?? session,
    act: async (action, session) => {
      if (action !== 'remove')
        return cache.apply(await stopSession(api, session, { force: action === 'force' }))
      await removeSession(api, session)
      await cache.remove(session.id)
    },
  }
}
