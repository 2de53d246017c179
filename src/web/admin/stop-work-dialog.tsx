import { Checkbox, Text } from '@mantine/core'
import { useState, type ReactNode } from 'react'
import type { RunningJson } from '../../api/admin/dashboard-json.ts'
import { type DialogProps, QuestionDialog } from '../shell/question-dialog.tsx'
import { useStopWork } from './use-dashboard.ts'
import { workName } from './work-words.ts'

/** Asks an administrator to confirm before a user's session or job is stopped. */
export function StopWorkDialog({
  work,
  opened,
  onClose,
}: DialogProps & { work: RunningJson }): ReactNode {
  const stop = useStopWork()
  const [force, setForce] = useState(false)
  const { kind, user } = work
  return (
    <QuestionDialog
      title={`Stop the ${kind} of ${user}?`}
      button={`Stop ${kind}`}
      dangerous
      problem={`The ${kind} could not be stopped`}
      pending={stop.isPending}
      error={stop.error}
      opened={opened}
      onConfirm={() => stop.mutate({ work, force }, { onSuccess: onClose })}
      onClose={onClose}
    >
      <Text>
        This stops {workName(work)}.{' '}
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
