import { Checkbox, Text } from '@mantine/core'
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
  const [seen] = useDialogState(opened, work)
  const { kind, user, id } = work
  const stop = useChange<unknown, void>(listKey, (api) =>
    kind === 'session'
      ? stopSession(api, seen, force)
      : api.request('POST', `/jobs/${encodeURIComponent(id)}/stop`, { body: { force } }),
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
      <Checkbox
        label="Force stop, without a chance to save"
        checked={force}
        onChange={(event) => setForce(event.currentTarget.checked)}
      />
    </QuestionDialog>
  )
}
