import { Checkbox, Text, TextInput } from '@mantine/core'
import type { ReactNode } from 'react'
import type { UserJson } from '../../api/users/user-json.ts'
import { formatCount } from '../../system/formats/format-count.ts'
import { useMay } from '../admin/use-may.ts'
import { type DialogProps, QuestionDialog } from '../shell/question-dialog.tsx'
import { useDialogState } from '../shell/use-dialog-state.ts'
import { useChangeUser } from './use-users.ts'

const STOPPING = 'Unsaved work may be lost.'
export const LOCK_EFFECTS =
  'This ends all sign-ins and open tabs, revokes the API tokens, pauses the schedules, cancels the jobs that wait and closes the shared apps.'

/** Locks a user, and offers to stop the user's work. For a locked user, it only stops the work. */
export function LockDialog({ user, opened, onClose }: DialogProps & { user: UserJson }): ReactNode {
  const { name, counts } = user
  const [{ lock, accessVersion }] = useDialogState(opened, user)
  const change = useChangeUser(name)
  const mayStop = useMay()('stop')
  const [reason, setReason] = useDialogState(opened, '')
  const [stopWork, setStopWork] = useDialogState(opened, false)
  const isLocked = lock !== null
  const body = { reason: reason.trim() || null, stopWork: stopWork || isLocked }
  const work = `${formatCount(counts.sessions, 'session')} and ${formatCount(counts.jobs, 'job')}`
  return (
    <QuestionDialog
      title={isLocked ? `Stop the work of ${name}?` : `Lock ${name}?`}
      button={isLocked ? 'Stop' : 'Lock'}
      dangerous
      problem={isLocked ? 'The work could not be stopped' : `${name} could not be locked`}
      pending={change.isPending}
      error={change.error}
      opened={opened}
      onConfirm={() =>
        change.mutate({ method: 'PUT', path: '/lock', body, accessVersion }, { onSuccess: onClose })
      }
      onClose={onClose}
    >
      {isLocked ? (
        <Text>
          This stops {work}. {STOPPING}
        </Text>
      ) : (
        <>
          <Text>
            {LOCK_EFFECTS} {name} cannot sign in until you unlock the name.
          </Text>
          <ReasonField value={reason} onChange={setReason} />
          {mayStop && counts.sessions + counts.jobs > 0 && (
            <Checkbox
              label={`Also stop ${work}`}
              description={STOPPING}
              checked={stopWork}
              onChange={(event) => setStopWork(event.currentTarget.checked)}
            />
          )}
        </>
      )}
    </QuestionDialog>
  )
}

/** The field for the reason of a lock. */
export function ReasonField(props: {
  value: string
  onChange: (value: string) => void
}): ReactNode {
  return (
    <TextInput
      label="Reason"
      description="Optional. The user does not see it."
      maxLength={500}
      value={props.value}
      onChange={(event) => props.onChange(event.currentTarget.value)}
    />
  )
}
