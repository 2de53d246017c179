import { Select } from '@mantine/core'
import type { ReactNode } from 'react'
import { ValueSelect } from '../shell/value-select.tsx'
import type { VersionOption } from './offered-versions.ts'

// Short lists use the native select, which works best on phones.
const MANY = 10
// The note is below the select, so that selects side by side stay level.
const ORDER: ('label' | 'input' | 'description')[] = ['label', 'input', 'description']

/** A select of versions; a long list can be searched. */
export function VersionSelect({
  label,
  automatic,
  options,
  note = null,
  value,
  onChange,
}: {
  label: string
  /** The label of the option that chooses no version. */
  automatic: string
  options: readonly VersionOption[]
  note?: string | null
  value: string
  onChange: (id: string) => void
}): ReactNode {
  const data = [{ value: '', label: automatic }, ...options]
  const field = { label, description: note, inputWrapperOrder: ORDER, data, value }
  if (data.length <= MANY) return <ValueSelect {...field} onChange={onChange} />
  return (
    <Select
      {...field}
      onChange={(id) => onChange(id ?? '')}
      searchable
      allowDeselect={false}
      nothingFoundMessage="No matching version"
      maxDropdownHeight={240}
    />
  )
}
