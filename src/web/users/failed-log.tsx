import { Modal, Skeleton, Stack } from '@mantine/core'
import { useState, type ReactNode } from 'react'
import { useRead } from '../api/use-read.ts'
import { TinyButton } from '../shell/buttons.tsx'
import { LoadProblem } from '../shell/load-problem.tsx'
import { Hint } from '../shell/texts.ts'
import { LogText } from '../start/log-text.tsx'
import { plainText } from '../start/output-text.ts'

interface Failed {
  readonly user: string
  readonly id: string
  readonly name: string
}

/** A button that shows the last lines of the log of a user's failed session. */
export function FailedLogButton(failed: Failed): ReactNode {
  const [opened, setOpened] = useState(false)
  return (
    <>
      <TinyButton
        flex="none"
        aria-label={`Show log of ${failed.name}`}
        onClick={() => setOpened(true)}
      >
        Show log
      </TinyButton>
      <Modal
        title={`Log of ${failed.name}`}
        size="xl"
        opened={opened}
        onClose={() => setOpened(false)}
      >
        <FailedLog {...failed} />
      </Modal>
    </>
  )
}

function FailedLog({ user, id }: Failed): ReactNode {
  const path = `/users/${encodeURIComponent(user)}/sessions/${id}/log`
  // Each request has an entry in the audit log, so only an opening sends one.
  const { data, error, refetch } = useRead<{ logTail: string | null }>(['log', id], path, {
    staleTime: Infinity,
    gcTime: 0,
  })
  if (error !== null) {
    return <LoadProblem title="The log could not be loaded" error={error} onRetry={refetch} />
  }
  if (data === undefined) return <Skeleton height={120} radius="md" aria-hidden />
  const text = plainText(data.logTail ?? '') || 'This session has no log.'
  return (
    <Stack gap="sm">
      <LogText label="Last lines of the log" text={text} />
      <Hint>The audit log records that you have read this.</Hint>
    </Stack>
  )
}
