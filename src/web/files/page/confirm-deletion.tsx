import { Button, Stack, Text } from '@mantine/core'
import type { ReactNode } from 'react'
import { DialogButtons } from '../../shell/buttons.tsx'

export function ConfirmDeletion({
  names,
  isPending,
  onConfirm,
  onCancel,
  children,
}: {
  names: readonly string[]
  isPending: boolean
  onConfirm: () => void
  onCancel: () => void
  /** A reason, shown above the question. */
  children?: ReactNode
}): ReactNode {
  return (
    <Stack>
      {children}
      <Text>
        {names.length === 1
          ? `Delete ${names[0]} for good? This cannot be undone.`
          : `Delete ${names.length} files and folders for good? This cannot be undone.`}
      </Text>
      <DialogButtons onCancel={onCancel} isQuestion>
        <Button color="red.9" loading={isPending} onClick={onConfirm}>
          Delete for good
        </Button>
      </DialogButtons>
    </Stack>
  )
}
