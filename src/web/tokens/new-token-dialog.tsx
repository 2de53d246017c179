import { Modal, Alert, Button, Group, Stack, Text } from '@mantine/core'
import { IconInfoCircle } from '@tabler/icons-react'
import { useState, type ReactNode } from 'react'
import { CommandLine } from '../shell/command-line.tsx'
import type { DialogProps } from '../shell/question-dialog.tsx'
import { NewTokenForm } from './new-token-form.tsx'
import type { CreatedToken } from './token-view.ts'
import { curlExample } from './token-words.ts'

/** The dialog that creates a token and shows it once; closing the dialog discards it. */
export function NewTokenDialog({ opened, onClose }: DialogProps): ReactNode {
  const [created, setCreated] = useState<CreatedToken | null>(null)
  return (
    <Modal
      opened={opened}
      onClose={onClose}
      onExitTransitionEnd={() => setCreated(null)}
      title={created === null ? 'New token' : `Token ${created.name}`}
      size="lg"
      // The token is shown only once, so an accidental click must not close the dialog.
      closeOnClickOutside={created === null}
      closeOnEscape={created === null}
    >
      {created === null ? (
        <NewTokenForm onCreated={setCreated} onCancel={onClose} />
      ) : (
        <NewTokenShown created={created} onClose={onClose} />
      )}
    </Modal>
  )
}

/** Shows a new token, the only time that the user can copy it. */
function NewTokenShown({
  created,
  onClose,
}: {
  created: CreatedToken
  onClose: () => void
}): ReactNode {
  return (
    <Stack gap="md">
      <Alert
        color="var(--atelier-warn)"
        icon={<IconInfoCircle />}
        title="Copy the token now. It is not shown again."
        role="status"
      >
        Atelier stores only a hash of it. If you lose the token, revoke it and create a new one.
      </Alert>
      <CommandLine command={created.token} copy="Copy token" />
      <Text>To test it in a terminal, put the token in the variable ATELIER_TOKEN and run:</Text>
      <CommandLine command={curlExample(window.location.origin)} />
      <Group justify="flex-end">
        <Button onClick={onClose}>I have copied it</Button>
      </Group>
    </Stack>
  )
}
