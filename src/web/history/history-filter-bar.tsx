import { TextInput } from '@mantine/core'
import type { ReactNode } from 'react'
import { END_STATES } from '../../database/history/history-entry.ts'
import { KIND_OPTIONS } from '../admin/work-words.ts'
import { useIdeOptions } from '../ides/use-apps.ts'
import { ValueSelect } from '../shell/value-select.tsx'
import type { HistoryFilter } from './history-filter.ts'
import styles from './history.module.css'

const ANY_IDE = { value: null, label: 'Any' }
const STATES = [
  { value: null, label: 'Any' },
  ...END_STATES.map((state) => ({ value: state, label: state })),
] as const

export function HistoryFilterBar({
  filter,
  onChange,
  everybody,
}: {
  filter: HistoryFilter
  onChange: (changes: Partial<HistoryFilter>) => void
  everybody: boolean
}): ReactNode {
  const { user, kind, ide, state, from, to } = filter
  const ides = useIdeOptions(filter.ide)
  return (
    <search className={styles['filters']} aria-label="Filter the history">
      {everybody && (
        <TextInput
          label="User"
          placeholder="All users"
          maxLength={200}
          value={user ?? ''}
          onChange={({ currentTarget: { value } }) =>
            onChange({ user: value === '' ? null : value })
          }
        />
      )}
      <ValueSelect
        label="Kind"
        data={KIND_OPTIONS}
        value={ide === null ? kind : 'session'}
        onChange={(value) => onChange({ kind: value, ide: null })}
      />
      <ValueSelect
        label="IDE"
        data={[ANY_IDE, ...ides]}
        value={ide}
        onChange={(value) => onChange({ ide: value })}
      />
      <ValueSelect
        label="Final state"
        data={STATES}
        value={state}
        onChange={(value) => onChange({ state: value })}
      />
      <TextInput
        type="date"
        label="From"
        value={from ?? ''}
        onChange={({ currentTarget: { value } }) => onChange({ from: value === '' ? null : value })}
      />
      <TextInput
        type="date"
        label="To"
        value={to ?? ''}
        onChange={({ currentTarget: { value } }) => onChange({ to: value === '' ? null : value })}
      />
    </search>
  )
}
