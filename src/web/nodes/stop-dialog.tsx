import { Checkbox, Text } from '@mantine/core'
import { useState, type ReactNode } from 'react'
import { ideTitle } from '../ides/ide-title.ts'
import { type DialogProps, QuestionDialog } from '../shell/question-dialog.tsx'
import type { NodeSessionView } from './node-view.ts'
import { useStopHeld } from './use-nodes.ts'

/** Asks an administrator to confirm before a user's session is stopped. */
export function StopDialog({
  session,
  node,
  opened,
  onClose,
}: DialogProps & { session: NodeSessionView; node: string }): ReactNode {
  const stop = useStopHeld(node)
  const [force, setForce] = useState(false)
  const { id, user, name, ide } = session
  return (
    <QuestionDialog
      title={`Stop the session of ${user}?`}
      button="Stop session"
      dangerous
      problem="The session could not be stopped"
      pending={stop.isPending}
      error={stop.error}
      opened={opened}
      onConfirm={() => stop.mutate({ id, force }, { onSuccess: onClose })}
      onClose={onClose}
    >
      <Text>
        This stops {ideTitle({ ide })}
        {name === null ? '' : ` “${name}”`} of {user}. Unsaved work may be lost. {user} is not asked
        first.
      </Text>
      <Checkbox
        label="Force stop, without a chance to save"
        checked={force}
        onChange={(event) => setForce(event.currentTarget.checked)}
      />
    </QuestionDialog>
  )
}
