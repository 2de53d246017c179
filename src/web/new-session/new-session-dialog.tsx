import { Modal } from '@mantine/core'
import type { ReactNode } from 'react'
import { NewSessionForm } from './new-session-form.tsx'

export function NewSessionDialog({
  opened,
  onClose,
}: {
  opened: boolean
  onClose: () => void
}): ReactNode {
  return (
    <Modal opened={opened} onClose={onClose} title="New session" size="56rem">
      <NewSessionForm onCancel={onClose} />
    </Modal>
  )
}
