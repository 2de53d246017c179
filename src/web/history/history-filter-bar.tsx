import { NativeSelect, TextInput } from '@mantine/core'
import type { ReactNode } from 'react'
import { END_STATES, WORK_KINDS } from '../../database/history/history-entry.ts'
import { KIND_OPTIONS } from '../admin/work-words.ts'
import { useIdeOptions } from '../ides/use-apps.ts'
import type { HistoryFilter } from './history-filter.ts'
import styles from './history.module.css'

const ANY_IDE = { value: '', label: 'Any' }
const STATES = [
  { value: '', label: 'Any' },
  ...END_STATES.map((state) => ({ value: state, label: state })),
]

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
      <NativeSelect
        label="Kind"
        data={KIND_OPTIONS}
        value={ide === null ? (kind ?? '') : 'session'}
        onChange={({ currentTarget: { value } }) =>
          onChange({ kind: WORK_KINDS.find((each) => each === value) ?? null, ide: null })
        }
      />
      <NativeSelect
        label="IDE"
        data={[ANY_IDE, ...ides]}
        value={ide ?? ''}
        onChange={({ currentTarget: { value } }) => onChange({ ide: value || null })}
      />
      <NativeSelect
        label="Final state"
        data={STATES}
        value={state ?? ''}
        onChange={({ currentTarget: { value } }) =>
          onChange({ state: END_STATES.find((each) => each === value) ?? null })
        }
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
