import { Alert, Text } from '@mantine/core'
import { IconInfoCircle } from '@tabler/icons-react'
import type { ReactNode } from 'react'
import type { JobsLeft } from './jobs-left.ts'

/** Warns that a limit is near, that the new job will wait, or that no further job is possible. */
export function JobsNotice({ left: { isReached, waits, text } }: { left: JobsLeft }): ReactNode {
  if (text === null) return null
  if (!isReached && !waits) {
    return (
      <Text size="sm" c="dimmed">
        {text}
      </Text>
    )
  }
  return (
    <Alert
      color={isReached ? 'var(--atelier-warn)' : 'var(--atelier-busy)'}
      icon={<IconInfoCircle />}
      title={isReached ? 'You cannot submit another job now' : 'The job will not start immediately'}
      role="status"
    >
      {text}
    </Alert>
  )
}
