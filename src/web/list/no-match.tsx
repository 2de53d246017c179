import { Button, Paper, Stack, Text } from '@mantine/core'
import { IconFilterOff } from '@tabler/icons-react'
import type { ReactNode } from 'react'
import { SectionTitle } from '../shell/texts.ts'

/** Says that the filter hides everything, with a button that clears the filter. */
export function NoMatch({
  noun,
  onClear,
  children,
}: {
  noun: string
  onClear: () => void
  children: ReactNode
}): ReactNode {
  return (
    <Paper withBorder radius="lg" p="xl">
      <Stack gap="sm" align="flex-start">
        <SectionTitle>No {noun} matches</SectionTitle>
        <Text>{children}</Text>
        <Button
          variant="default"
          leftSection={<IconFilterOff size={18} aria-hidden />}
          onClick={onClear}
        >
          Show all {noun}s
        </Button>
      </Stack>
    </Paper>
  )
}
