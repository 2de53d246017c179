import { Radio, Stack, Text, TextInput } from '@mantine/core'
import { notifications } from '@mantine/notifications'
import type { ReactNode } from 'react'
import type { UserJson } from '../../api/users/user-json.ts'
import { type DialogProps, QuestionDialog } from '../shell/question-dialog.tsx'
import { useDialogState } from '../shell/use-dialog-state.ts'
import { useChangeUser } from './use-users.ts'

/** Gives a name to the new identity of the same person, or to another person. A former user has only data to reassign. */
export function ReassignDialog({
  user,
  opened,
  onClose,
}: DialogProps & { user: UserJson }): ReactNode {
  const [{ name, access, accessVersion }] = useDialogState(opened, user)
  const change = useChangeUser(name)
  const isFormer = access === 'former'
  // The default gives a stranger nothing.
  const [path, setPath] = useDialogState(opened, '/release')
  const [dataTo, setDataTo] = useDialogState(opened, '')
  const body = path === '/release' ? { body: { dataTo: dataTo.trim() || null } } : {}
  const onSuccess = (answer: unknown) => {
    const { warnings = [] } = answer as { readonly warnings?: readonly string[] }
    for (const message of warnings) {
      notifications.show({
        color: 'yellow.9',
        title: `Files of ${name}`,
        message,
        autoClose: false,
      })
    }
    onClose()
  }
  return (
    <QuestionDialog
      title={isFormer ? `Reassign the data of ${name}?` : `Reassign the user name ${name}?`}
      button="Reassign"
      dangerous
      problem={`${name} could not be reassigned`}
      pending={change.isPending}
      error={change.error}
      opened={opened}
      onConfirm={() =>
        change.mutate({ method: 'POST', path, accessVersion, ...body }, { onSuccess })
      }
      onClose={onClose}
    >
      {!isFormer && (
        <Radio.Group label="The name goes to" value={path} onChange={setPath}>
          <Stack gap="sm" mt="xs">
            <Radio
              value="/release"
              label="Another person"
              description="Sign-ins, API tokens and a lock end. History and schedules are set aside."
            />
            <Radio
              value="/rebind"
              label="The same person, with a new uid or identity"
              description="Sign-ins end, and the history stays. A new uid or identity revokes the API tokens and pauses the schedules."
            />
          </Stack>
        </Radio.Group>
      )}
      {path === '/release' && (
        <TextInput
          label="Give history and schedules to this user"
          description={`${isFormer ? '' : 'Optional. '}The schedules arrive paused, without variables and webhooks.`}
          maxLength={300}
          value={dataTo}
          onChange={(event) => setDataTo(event.currentTarget.value)}
        />
      )}
      {!isFormer && (
        <Text>
          The next person with the name {name} can sign in after you have moved the earlier home
          directory away. Atelier does not change the files in it.
        </Text>
      )}
    </QuestionDialog>
  )
}
