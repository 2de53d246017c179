import { Text } from '@mantine/core'
import type { ReactNode } from 'react'
import { sessionCount } from '../home/bulk-words.ts'
import { type DialogProps, QuestionDialog } from '../shell/question-dialog.tsx'
import type { NodeView } from './node-view.ts'
import { useRemoveNode } from './use-nodes.ts'

/** Asks for confirmation before an offline node is removed; calls `onGone` after the closing animation. */
export function RemoveDialog({
  node,
  opened,
  onClose,
  onGone,
}: DialogProps & { node: NodeView; onGone: () => void }): ReactNode {
  const remove = useRemoveNode()
  const { name, sessions } = node
  return (
    <QuestionDialog
      title={`Remove ${name}?`}
      button="Remove"
      dangerous
      problem={`${name} could not be removed`}
      pending={remove.isPending}
      error={remove.error}
      opened={opened}
      onConfirm={() => remove.mutate(node, { onSuccess: onClose })}
      onClose={onClose}
      onGone={onGone}
    >
      <Text>This removes the node from the list. If it starts again, it reappears.</Text>
      {sessions > 0 && (
        <Text>
          Remove the node only if it is gone for good. It still has {sessionCount(sessions)}, which
          the owners can start again elsewhere.
        </Text>
      )}
    </QuestionDialog>
  )
}
