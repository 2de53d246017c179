import { Group, Loader } from '@mantine/core'
import type { ReactNode } from 'react'
import { isPendingError } from '../api/api.ts'
import { Hint } from './texts.ts'

/** Says what the server is starting for a query that is being retried. `reason` is the query's last failure. */
export function PendingNote({ reason }: { reason: Error | null | undefined }): ReactNode {
  if (!isPendingError(reason)) return null
  return (
    <Group gap="xs" my="xs" wrap="nowrap" role="status">
      <Loader size="xs" aria-hidden />
      <Hint>{reason.message}</Hint>
    </Group>
  )
}
