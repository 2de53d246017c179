import { Modal } from '@mantine/core'
import type { ReactNode } from 'react'
import type { DialogProps } from '../shell/question-dialog.tsx'
import { ShortcutList } from './shortcut-list.tsx'

export function ShortcutsDialog({ opened, onClose }: DialogProps): ReactNode {
  return (
    <Modal opened={opened} onClose={onClose} title="Keyboard shortcuts" centered>
      <ShortcutList />
    </Modal>
  )
}
