import { NativeSelect, TextInput } from '@mantine/core'
import type { ChangeEvent, ReactNode } from 'react'
import { AUDIT_ACTIONS, AUDIT_SUBJECTS } from '../../audit/audit-event.ts'
import styles from '../history/history.module.css'
import type { AuditPageFilter } from './audit-filter.ts'

const ACTIONS = [
  { value: '', label: 'Any' },
  ...Object.entries(AUDIT_SUBJECTS).map(([subject, group]) => ({
    group,
    items: [
      { value: subject, label: `${group}: all` },
      ...Object.entries(AUDIT_ACTIONS)
        .filter(([action]) => action.startsWith(`${subject}.`))
        .map(([value, label]) => ({ value, label })),
    ],
  })),
]

export function AuditFilterBar({
  filter,
  onChange,
}: {
  filter: AuditPageFilter
  onChange: (changes: Partial<AuditPageFilter>) => void
}): ReactNode {
  const field = (name: keyof AuditPageFilter) => ({
    value: filter[name],
    onChange: ({ currentTarget }: ChangeEvent<HTMLInputElement | HTMLSelectElement>) =>
      onChange({ [name]: currentTarget.value }),
  })
  return (
    <search className={styles['filters']} aria-label="Filter the audit log">
      <TextInput label="User" placeholder="All users" maxLength={200} {...field('user')} />
      <NativeSelect label="Action" data={ACTIONS} {...field('action')} />
      <TextInput
        label="Search"
        placeholder="Address, path, id"
        maxLength={200}
        {...field('search')}
      />
      <TextInput type="date" label="From" {...field('from')} />
      <TextInput type="date" label="To" {...field('to')} />
    </search>
  )
}
