import { NativeSelect, TextInput } from '@mantine/core'
import { type ReactNode, useState } from 'react'
import type { AppJson } from '../../api/sessions/app-json.ts'
import { type FieldValues, fieldValues } from '../../ides/apps/field-values.ts'
import { useHome } from '../api/queries.ts'
import { fullPath } from '../files/home-paths.ts'
import { PathField } from '../jobs/new/path-field.tsx'

interface AppEntries extends ReturnType<typeof fieldValues> {
  readonly fields: AppJson['fields']
  /** The values as typed, in which paths may begin with `~`. */
  readonly typed: FieldValues
  readonly change: (field: string, value: string) => void
}

/** Manages the values of the fields, separately for each app. */
export function useAppEntries(app: AppJson | undefined): AppEntries {
  const [entered, setEntered] = useState<ReadonlyMap<string, FieldValues>>(new Map())
  const { name = '', fields = [] } = app ?? {}
  const own = entered.get(name) ?? {}
  const home = useHome()
  const typed = fieldValues(fields, own).values
  const meant = fields.map(({ name, type }) => {
    const value = typed[name] ?? ''
    return [name, type === 'file' || type === 'folder' ? fullPath(value, home) : value] as const
  })
  return {
    ...fieldValues(fields, Object.fromEntries(meant)),
    typed,
    fields,
    change: (field, value) => setEntered(new Map(entered).set(name, { ...own, [field]: value })),
  }
}

/** The fields of an app. Their problems appear once the user has tried to start it. */
export function AppFields({ entries, tried }: { entries: AppEntries; tried: boolean }): ReactNode {
  const problems = new Map(Object.entries(tried ? entries.problems : {}))
  return entries.fields.map((field) => {
    const { name, type, label = name, description, required } = field
    const shown = {
      label: required || type === 'choice' ? label : `${label} (optional)`,
      ...(description !== undefined && { description }),
      value: entries.typed[name] ?? '',
      error: problems.has(name) ? `${label} ${problems.get(name)}.` : undefined,
    }
    if (type === 'file' || type === 'folder') {
      return (
        <PathField
          key={name}
          {...shown}
          wanted={type}
          placeholder=""
          start={null}
          onChange={(path) => entries.change(name, path)}
        />
      )
    }
    const onChange = ({ currentTarget }: { currentTarget: { value: string } }) =>
      entries.change(name, currentTarget.value)
    return field.type === 'choice' ? (
      <NativeSelect key={name} {...shown} data={[...new Set(field.choices)]} onChange={onChange} />
    ) : (
      <TextInput key={name} {...shown} onChange={onChange} />
    )
  })
}
