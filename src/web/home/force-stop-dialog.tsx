import { Text } from '@mantine/core'
import type { ReactNode } from 'react'
import { useStopSession } from '../api/actions.ts'
import type { SessionView } from '../api/session-view.ts'
import { labelOf } from '../ides/ide-title.ts'
import { type DialogProps, QuestionDialog } from '../shell/question-dialog.tsx'

/** Asks for confirmation before a forced stop, which loses unsaved work. */
export function ForceStopDialog({
  session,
  opened,
  onClose,
}: DialogProps & { session: SessionView }): ReactNode {
  const stop = useStopSession()
  return (
    <QuestionDialog
      title={`Force stop ${labelOf(session)}?`}
      button="Force stop"
      dangerous
      opened={opened}
      onConfirm={() => {
        stop.mutate({ session, force: true })
        onClose()
      }}
      onClose={onClose}
    >
      <Text>
        The session ends now, without a chance to save. Unsaved work is lost. Use this only if Stop
        does not help.
      </Text>
    </QuestionDialog>
  )
}
