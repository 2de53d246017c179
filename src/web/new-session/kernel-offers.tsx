import { Button, Group, Stack, Text } from '@mantine/core'
import type { ReactNode } from 'react'
import { useAddKernel } from '../api/queries.ts'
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
          <Text size="sm" c="dimmed" style={{ overflowWrap: 'anywhere' }}>
            {label} cannot run notebooks, because it has no ipykernel.
          </Text>
          <Button
            size="compact-sm"
            variant="default"
            flex="none"
            aria-label={`Add ipykernel to ${label}`}
            loading={add.isPending && add.variables === value}
            disabled={add.isPending}
            onClick={() => add.mutate(value)}
          >
            Add ipykernel
          </Button>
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
      <Text component="summary" size="sm" c="dimmed">
        {pythons.length} more Pythons need ipykernel
      </Text>
      {list}
    </details>
  )
}
