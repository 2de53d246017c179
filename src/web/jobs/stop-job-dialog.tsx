import { Text } from '@mantine/core'
import type { ReactNode } from 'react'
import { useStopJob } from '../api/job-actions.ts'
import type { JobView } from '../api/job-view.ts'
import { type DialogProps, QuestionDialog } from '../shell/question-dialog.tsx'

export function StopJobDialog({
  job,
  force,
  opened,
  onClose,
}: DialogProps & { job: JobView; force: boolean }): ReactNode {
  const stop = useStopJob()
  return (
    <QuestionDialog
      title={force ? `Force stop ${job.name}?` : `Stop ${job.name}?`}
      button={force ? 'Force stop' : 'Stop job'}
      dangerous
      pending={stop.isPending}
      opened={opened}
      onConfirm={() => stop.mutate({ job, force }, { onSettled: onClose })}
      onClose={onClose}
    >
      <Text>
        {force
          ? 'The job ends now, without a chance to clean up. Its output so far is kept. Use this only if Stop does not help.'
          : 'The job gets time to end. Its output and files so far are kept.'}
      </Text>
    </QuestionDialog>
  )
}
