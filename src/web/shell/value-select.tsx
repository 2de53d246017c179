import { NativeSelect, type NativeSelectProps } from '@mantine/core'
import type { ReactNode } from 'react'

interface ValueSelectProps<T> extends Omit<NativeSelectProps, 'data' | 'value' | 'onChange'> {
  data: readonly { readonly value: T; readonly label: string }[]
  value: string | number | null
  onChange: (value: NoInfer<T>) => void
}

/** A native select whose values keep their type. In the page, null is the empty value. */
export function ValueSelect<const T extends string | number | null>(
  props: ValueSelectProps<T>,
): ReactNode {
  const { data, value, onChange, ...select } = props
  return (
    <NativeSelect
      {...select}
      data={data.map((each) => ({ ...each, value: String(each.value ?? '') }))}
      value={value ?? ''}
      onChange={({ currentTarget }) => {
        const chosen = data[currentTarget.selectedIndex]
        if (chosen !== undefined) onChange(chosen.value)
      }}
    />
  )
}
