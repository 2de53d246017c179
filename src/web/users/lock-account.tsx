import { Group, Text, TextInput } from '@mantine/core'
import { useDisclosure } from '@mantine/hooks'
import type { ReactNode } from 'react'
import { useLocation } from 'wouter'
import { useMay } from '../admin/use-may.ts'
import { SmallButton } from '../shell/buttons.tsx'
import { QuestionDialog } from '../shell/question-dialog.tsx'
import { Hint } from '../shell/texts.ts'
import { useDialogState } from '../shell/use-dialog-state.ts'
import { LOCK_EFFECTS, ReasonField } from './lock-dialog.tsx'
import { useChangeUser, userAddress } from './use-users.ts'

/** Locks an account by its name, because the list lacks those that have never signed in. */
export function LockAccount(): ReactNode {
  const [opened, { open, close }] = useDisclosure(false)
  const [name, setName] = useDialogState(opened, '')
  const [reason, setReason] = useDialogState(opened, '')
  const [isTried, setTried] = useDialogState(opened, false)
  const change = useChangeUser(name)
  const [, navigate] = useLocation()
  const lock = (): void => {
    setTried(true)
    if (name === '') return
    change.mutate(
      { method: 'PUT', path: '/lock', body: { reason: reason.trim() || null } },
      { onSuccess: () => navigate(userAddress(name)) },
    )
  }
  if (!useMay()('lock')) return null
  return (
    <Group mt="md" gap="sm">
      <Hint>Accounts that have never signed in are not listed.</Hint>
      <SmallButton onClick={open}>Lock an account…</SmallButton>
      <QuestionDialog
        title="Lock an account"
        button="Lock"
        dangerous
        problem={`${name} could not be locked`}
        pending={change.isPending}
        error={change.error}
        opened={opened}
        onConfirm={lock}
        onClose={close}
      >
        <Text>The user cannot sign in until you unlock the name. {LOCK_EFFECTS}</Text>
        <TextInput
          label="User name"
          description="Spelling and letter case must be exact."
          autoCapitalize="none"
          data-autofocus
          value={name}
          error={isTried && name === '' && 'Enter the name of the account.'}
          onChange={(event) => setName(event.currentTarget.value.trim())}
        />
        <ReasonField value={reason} onChange={setReason} />
      </QuestionDialog>
    </Group>
  )
}
