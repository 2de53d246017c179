import { Button, Group, Text } from '@mantine/core'
import { useDisclosure } from '@mantine/hooks'
import { IconHandStop, IconPlayerStop, IconRotate } from '@tabler/icons-react'
import type { ReactNode } from 'react'
import { useRunAgain, useStopJob } from '../../api/job-actions.ts'
import { isEnded } from '../../api/job-state.ts'
import { useMe } from '../../api/queries.ts'
import type { JobView } from '../../api/job-view.ts'
import { CopyButton } from '../../shell/copy-button.tsx'
import { type DialogProps, QuestionDialog } from '../../shell/question-dialog.tsx'
import { JobResult } from './job-result.tsx'

/** The actions for a job: stop it, force it to stop, run it again if it is the user's own, copy its link. */
export function JobButtons({ job }: { job: JobView }): ReactNode {
  const again = useRunAgain()
  const me = useMe().data
  const [asking, ask] = useDisclosure(false)
  const ended = isEnded(job.state)
  const asked = job.desired !== 'running'
  return (
    <Group gap="xs">
      {!ended && job.desired !== 'killed' && (
        <Button
          variant="default"
          leftSection={asked ? <IconHandStop size={18} /> : <IconPlayerStop size={18} />}
          onClick={ask.open}
        >
          {asked ? 'Force stop…' : 'Stop…'}
        </Button>
      )}
      {me?.user === job.user && <JobResult job={job} />}
      {me?.user === job.user && (
        <Button
          variant={ended ? 'filled' : 'default'}
          leftSection={<IconRotate size={18} />}
          loading={again.isPending}
          onClick={() => again.mutate(job)}
        >
          Run again
        </Button>
      )}
      <CopyButton text={window.location.href} label="Copy link" size="sm" />
      <StopDialog job={job} force={asked} opened={asking && !ended} onClose={ask.close} />
    </Group>
  )
}

function StopDialog({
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
          ? 'The job ends now, without a chance to clean up. Use this only if Stop does not help.'
          : 'The job gets time to end. Its output and files so far are kept.'}
      </Text>
    </QuestionDialog>
  )
}
