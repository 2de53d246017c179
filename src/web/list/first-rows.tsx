import { Group } from '@mantine/core'
import { useState, type ReactNode } from 'react'
import { SmallButton } from '../shell/buttons.tsx'
import { Hint } from '../shell/texts.ts'

/** How many rows the button adds. */
const MORE = 100

/** Shows the `first` items of a long list, and a button for more. The button stays, so that it keeps the focus. */
export function FirstRows<T>({
  items,
  first,
  noun,
  children,
}: {
  items: readonly T[]
  first: number
  /** What the items are, in the plural. */
  noun: string
  children: (shown: readonly T[]) => ReactNode
}): ReactNode {
  const [most, setMost] = useState(first)
  const shown = items.slice(0, most)
  const isAll = shown.length === items.length
  return (
    <>
      {children(shown)}
      {items.length > first && (
        <Group mt="sm" gap="sm">
          <SmallButton onClick={() => setMost(isAll ? first : most + MORE)}>
            {isAll ? 'Show fewer' : 'Show more'}
          </SmallButton>
          <Hint role="status">
            {shown.length} of {items.length} {noun}
          </Hint>
        </Group>
      )}
    </>
  )
}
