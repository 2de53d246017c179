import { Checkbox, Text, TextInput } from '@mantine/core'
import type { ReactNode } from 'react'
import type { QueryKey } from '@tanstack/react-query'
import { stopSession } from '../api/actions.ts'
import { useChange } from '../api/use-read.ts'
import { type DialogProps, QuestionDialog } from '../shell/question-dialog.tsx'
import { useDialogState } from '../shell/use-dialog-state.ts'
import { type StoppableWork, workName } from './work-words.ts'

/** Asks an administrator to confirm before a user's session or job is stopped. Then reloads the list with `listKey`. */
export function StopWorkDialog({
  work,
  listKey,
  opened,
  onClose,
}: DialogProps & { work: StoppableWork; listKey: QueryKey }): ReactNode {
  const [force, setForce] = useDialogState(opened, false)
  const [reason, setReason] = useDialogState(opened, '')
  const [seen] = useDialogState(opened, work)
  const { kind, user, id } = work
  // A node of release 0.5.0 refuses the field `reason`, even if it is empty.
  const body = { force, reason: reason.trim() || undefined }
  const stop = useChange<unknown, void>(listKey, (api) =>
    kind === 'session'
      ? stopSession(api, seen, body)
      : api.request('POST', `/jobs/${encodeURIComponent(id)}/stop`, { body }),
  )
  return (
    <QuestionDialog
      title={`Stop the ${kind} of ${user}?`}
      button={`Stop ${kind}`}
      dangerous
      problem={`The ${kind} could not be stopped`}
      pending={stop.isPending}
      error={stop.error}
      opened={opened}
      onConfirm={() => stop.mutate(undefined, { onSuccess: onClose })}
      onClose={onClose}
    >
      <Text>
        This stops {workName(work)}, with the id {id}.{' '}
        {kind === 'session'
          ? `Unsaved work may be lost. ${user} is not asked first.`
          : `It does not restart automatically. ${user} is not asked first.`}
      </Text>
      <TextInput
        label="Reason"
        description={`Optional. ${user} reads it beside the ${kind}.`}
        maxLength={200}
        value={reason}
        onChange={(event) => setReason(event.currentTarget.value)}
      />
      <Checkbox
        label="Force stop, without a chance to save"
        checked={force}
        onChange={(event) => setForce(event.currentTarget.checked)}
      />
    </QuestionDialog>
  )
}
