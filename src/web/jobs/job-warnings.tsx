import { Alert, Stack, Text } from '@mantine/core'
import { IconAlertTriangle } from '@tabler/icons-react'
import type { ReactNode } from 'react'

interface Props {
  readonly warnings: readonly string[] | undefined
}

/** The warnings of a job in full; empty if it has none. */
export function JobWarnings({ warnings = [] }: Props): ReactNode {
  if (warnings.length === 0) return null
  return (
    <Alert
      color="var(--atelier-warn)"
      icon={<IconAlertTriangle />}
      title={titleOf(warnings)}
      role="status"
    >
      <Stack gap="xs">
        {warnings.map((warning) => (
          <Text key={warning} size="sm" style={{ overflowWrap: 'anywhere' }}>
            {warning}
          </Text>
        ))}
      </Stack>
    </Alert>
  )
}

/** The beginning of a job's warnings, for a row of a list. */
export function ShortWarnings({ warnings = [] }: Props): ReactNode {
  if (warnings.length === 0) return null
  return (
    <Text
      size="xs"
      mt={4}
      c="var(--atelier-warn)"
      maw={280}
      lineClamp={4}
      title={warnings.join('\n')}
      style={{ overflowWrap: 'anywhere' }}
    >
      <b>{titleOf(warnings)}:</b> {warnings.join(' ')}
    </Text>
  )
}

function titleOf(warnings: readonly string[]): string {
  return warnings.length === 1 ? 'Warning' : `${warnings.length} warnings`
}
