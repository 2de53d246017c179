import { Checkbox, Text, TextInput } from '@mantine/core'
import { useState, type ReactNode } from 'react'
import type { UserJson } from '../../api/users/user-json.ts'
import { formatCount } from '../../system/formats/format-count.ts'
import { useMay } from '../admin/use-may.ts'
import { type DialogProps, QuestionDialog } from '../shell/question-dialog.tsx'
import { useChangeUser } from './use-users.ts'

const STOPPING = 'Unsaved work may be lost.'

/** Locks a user, and offers to stop the user's work. For a locked user, it only stops the work. */
export function LockDialog({
  user: { name, lock, counts },
  opened,
  onClose,
}: DialogProps & { user: UserJson }): ReactNode {
  const change = useChangeUser(name)
  const mayStop = useMay()('stop')
  const [reason, setReason] = useState('')
  const [stopWork, setStopWork] = useState(false)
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
        change.mutate({ method: 'PUT', path: '/lock', body }, { onSuccess: onClose })
      }
      onClose={onClose}
      onGone={() => {
        change.reset()
        setReason('')
        setStopWork(false)
      }}
    >
      {isLocked ? (
        <Text>
          This stops {work}. {STOPPING}
        </Text>
      ) : (
        <>
          <Text>
            This ends all sign-ins and open tabs, revokes the API tokens, pauses the schedules and
            closes the shared apps. {name} cannot sign in until you unlock the name.
          </Text>
          <TextInput
            label="Reason"
            description="Optional. The user does not see it."
            maxLength={500}
            value={reason}
            onChange={(event) => setReason(event.currentTarget.value)}
          />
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
