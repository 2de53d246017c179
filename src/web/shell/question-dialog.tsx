import { Button, Group, Modal, Stack } from '@mantine/core'
import type { ReactNode } from 'react'
import { Problem } from './load-problem.tsx'

export interface DialogProps {
  opened: boolean
  onClose: () => void
}

/** Asks for confirmation of an action, and shows its failure; calls `onGone` after the closing animation. */
export function QuestionDialog({
  title,
  children,
  button,
  dangerous = false,
  pending,
  error = null,
  problem,
  opened,
  onConfirm,
  onClose,
  onGone,
}: DialogProps & {
  title: string
  children: ReactNode
  button: string
  dangerous?: boolean
  pending: boolean
  error?: Error | null
  /** The title of the error message. */
  problem?: string
  onConfirm: () => void
  onGone?: () => void
}): ReactNode {
  return (
    <Modal
      opened={opened}
      onClose={onClose}
      title={title}
      centered
      {...(onGone !== undefined && { onExitTransitionEnd: onGone })}
    >
      <Stack gap="md">
        {children}
        {error !== null && <Problem title={problem}>{error.message}</Problem>}
        <Group justify="flex-end">
          <Button variant="default" onClick={onClose} data-autofocus>
            Cancel
          </Button>
          <Button {...(dangerous && { color: 'red.9' })} loading={pending} onClick={onConfirm}>
            {button}
          </Button>
        </Group>
      </Stack>
    </Modal>
  )
}
