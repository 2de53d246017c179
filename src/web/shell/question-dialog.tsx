import { Button, Modal, Stack } from '@mantine/core'
import type { ReactNode } from 'react'
import { DialogButtons } from './buttons.tsx'
import { Problem } from './load-problem.tsx'
import { type Labels, problemText } from './problems-by-field.ts'
import { useDialogState } from './use-dialog-state.ts'

export interface DialogProps {
  opened: boolean
  onClose: () => void
}

/** Asks for confirmation of an action, and shows its failure until a field changes; calls `onGone` after the closing animation. */
export function QuestionDialog({
  title,
  children,
  button,
  dangerous = false,
  pending = false,
  error = null,
  problem,
  labels,
  opened,
  onConfirm,
  onClose,
  onGone,
}: DialogProps & {
  title: string
  children: ReactNode
  button: string
  dangerous?: boolean
  pending?: boolean
  error?: Error | null
  /** The title of the error message. */
  problem?: string
  labels?: Labels
  onConfirm: () => void
  onGone?: () => void
}): ReactNode {
  const [earlierError, setEarlierError] = useDialogState(opened, error)
  return (
    <Modal
      opened={opened}
      onClose={onClose}
      title={title}
      centered
      {...(onGone !== undefined && { onExitTransitionEnd: onGone })}
    >
      <Stack gap="md" onChange={() => setEarlierError(error)}>
        {children}
        {error !== null && error !== earlierError && (
          <Problem title={problem}>{problemText(error, labels)}</Problem>
        )}
        <DialogButtons onCancel={onClose} isQuestion>
          <Button {...(dangerous && { color: 'red.9' })} loading={pending} onClick={onConfirm}>
            {button}
          </Button>
        </DialogButtons>
      </Stack>
    </Modal>
  )
}
