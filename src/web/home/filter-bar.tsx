import type { ReactNode, RefObject } from 'react'
import { SESSION_STATES } from '../../placement/session-state.ts'
import { useIdeOptions } from '../ides/use-apps.ts'
import styles from '../list/list-tools.module.css'
import { SearchField } from '../list/search-field.tsx'
import { sortWord } from '../list/sort.ts'
import { ValueSelect } from '../shell/value-select.tsx'
import type { SessionFilter } from './session-filter.ts'
import { parseSort } from './session-sort.ts'

const STATES = [
  { value: null, label: 'Any state' },
  { value: 'running', label: 'Not ended' },
  { value: 'ended', label: 'Ended' },
  ...SESSION_STATES.map((state) => ({ value: state, label: state })),
] as const
const ANY_IDE = { value: null, label: 'Any IDE' }
const SORTS = [
  { value: '-started', label: 'Newest first' },
  { value: 'started', label: 'Oldest first' },
  { value: 'name', label: 'Name' },
  { value: 'state', label: 'State' },
  { value: '-used', label: 'Last used' },
  { value: '-cpu', label: 'CPU' },
  { value: '-memory', label: 'Memory' },
]

/** The filters of the list of sessions; the key `/` moves the focus to the field `search`. */
export function FilterBar({
  filter,
  onChange,
  search,
}: {
  filter: SessionFilter
  onChange: (changes: Partial<SessionFilter>) => void
  search: RefObject<HTMLInputElement | null>
}): ReactNode {
  const sort = sortWord(filter.sort)
  const ides = useIdeOptions(filter.ide)
  return (
    <search className={styles['filters']} aria-label="Filter sessions">
      <SearchField
        label="Search sessions"
        placeholder="Search by name, IDE or state"
        value={filter.text}
        onChange={(text) => onChange({ text })}
        search={search}
      />
      <ValueSelect
        aria-label="State"
        data={STATES}
        value={filter.state}
        onChange={(value) => onChange({ state: value })}
      />
      <ValueSelect
        aria-label="IDE"
        data={[ANY_IDE, ...ides]}
        value={filter.ide}
        onChange={(value) => onChange({ ide: value })}
      />
      <ValueSelect
        className={styles['sort']}
        aria-label="Order"
        data={
          SORTS.some(({ value }) => value === sort)
            ? SORTS
            : [...SORTS, { value: sort, label: `${filter.sort.by}, reversed` }]
        }
        value={sort}
        onChange={(value) => onChange({ sort: parseSort(value) })}
      />
    </search>
  )
}
