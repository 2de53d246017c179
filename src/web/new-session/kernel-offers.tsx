import { Group, Stack, Text } from '@mantine/core'
import type { ReactNode } from 'react'
import { useAddKernel } from '../api/queries.ts'
import { TinyButton } from '../shell/buttons.tsx'
import { Hint } from '../shell/texts.ts'
import type { VersionOption } from './offered-versions.ts'

/** How many Pythons are shown without a click. */
const FEW = 2

/** Lists the Pythons that cannot run notebooks, each with a button that adds ipykernel. */
export function KernelOffers({
  pythons,
  onAdded,
}: {
  pythons: readonly VersionOption[]
  onAdded: (id: string) => void
}): ReactNode {
  const add = useAddKernel(onAdded)
  const list = (
    <Stack gap={6}>
      {pythons.map(({ value, label }) => (
        <Group key={value} gap="sm" justify="space-between" wrap="nowrap">
          <Hint style={{ overflowWrap: 'anywhere' }}>
            {label} cannot run notebooks, because it has no ipykernel.
          </Hint>
          <TinyButton
            flex="none"
            aria-label={`Add ipykernel to ${label}`}
            loading={add.isPending && add.variables === value}
            disabled={add.isPending}
            onClick={() => add.mutate(value)}
          >
            Add ipykernel
          </TinyButton>
        </Group>
      ))}
      {add.error !== null && (
        <Text size="sm" c="var(--mantine-color-error)" role="alert">
          {add.error.message}
        </Text>
      )}
    </Stack>
  )
  if (pythons.length <= FEW) return list
  return (
    <details>
      <Hint component="summary">{pythons.length} more Pythons need ipykernel</Hint>
      {list}
    </details>
  )
}
