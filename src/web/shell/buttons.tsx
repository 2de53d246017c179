import { ActionIcon, Button, Group, type GroupProps } from '@mantine/core'
import type { ReactNode } from 'react'

/** The button of rows and toolbars. */
export const SmallButton = Button.withProps({ size: 'compact-md', fz: 'sm', variant: 'default' })

/** The button within a line of text or a dense table. */
export const TinyButton = Button.withProps({ size: 'compact-sm', variant: 'default' })

/** A button without a border that shows only an icon. It needs an `aria-label`. */
export const IconButton = ActionIcon.withProps({
  variant: 'subtle',
  color: 'gray',
  c: 'var(--mantine-color-text)',
})

/** The last row of a dialog: "Cancel", then the given buttons. In a question, "Cancel" gets the focus. */
export function DialogButtons({
  onCancel,
  isQuestion,
  children,
  ...group
}: GroupProps & { onCancel: () => void; isQuestion?: true }): ReactNode {
  return (
    <Group justify="flex-end" {...group}>
      <Button variant="default" onClick={onCancel} data-autofocus={isQuestion}>
        Cancel
      </Button>
      {children}
    </Group>
  )
}
