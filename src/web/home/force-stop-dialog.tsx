import { Button, Group, Modal, Text } from '@mantine/core'
import type { ReactNode } from 'react'
import { useStopSession } from '../api/actions.ts'
import type { SessionView } from '../api/session-view.ts'
import { labelOf } from '../ides/ide-title.ts'
import type { DialogProps } from '../shell/question-dialog.tsx'

/** Asks for confirmation before a forced stop, which loses unsaved work. */
export function ForceStopDialog({
  session,
  opened,
  onClose,
}: DialogProps & { session: SessionView }): ReactNode {
  const stop = useStopSession()
  return (
    <Modal opened={opened} onClose={onClose} title={`Force stop ${labelOf(session)}?`} centered>
      <Text>
        The session ends now, without a chance to save. Unsaved work is lost. Use this only if Stop
        does not help.
      </Text>
      <Group justify="flex-end" mt="lg">
        <Button variant="default" onClick={onClose} data-autofocus>
          Cancel
        </Button>
        <Button
          color="red.9"
          onClick={() => {
            stop.mutate({ session, force: true })
            onClose()
          }}
        >
          Force stop
        </Button>
      </Group>
    </Modal>
  )
}
