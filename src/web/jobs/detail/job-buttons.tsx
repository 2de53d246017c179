import { Button, Group } from '@mantine/core'
import { useDisclosure } from '@mantine/hooks'
import { IconHandStop, IconPlayerStop, IconRotate, IconShare2 } from '@tabler/icons-react'
import type { ReactNode } from 'react'
import { Link } from 'wouter'
import { isFinalJob } from '../../../jobs/workbench-job.ts'
import { useRunAgain } from '../../api/job-actions.ts'
import { useMe } from '../../api/queries.ts'
import type { JobView } from '../../api/job-view.ts'
import { publishAddress } from '../../publications/addresses.ts'
import { CopyButton } from '../../shell/copy-button.tsx'
import { StopJobDialog } from '../stop-job-dialog.tsx'
import { JobResult } from './job-result.tsx'

/** The actions for a job: stop it, force it to stop, run it again or publish it if it is the user's own, copy its link. */
export function JobButtons({ job }: { job: JobView }): ReactNode {
  const again = useRunAgain()
  const againInImage = useRunAgain({ sameImage: true })
  const me = useMe().data
  const [asking, ask] = useDisclosure(false)
  const ended = isFinalJob(job.state)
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
      {me?.user === job.user && job.imageDigest !== undefined && (
        <Button
          variant="default"
          loading={againInImage.isPending}
          onClick={() => againInImage.mutate(job)}
        >
          Run again with this image version
        </Button>
      )}
      {me?.user === job.user && ended && (
        <Button
          component={Link}
          href={publishAddress({ job: job.id })}
          variant="default"
          leftSection={<IconShare2 size={18} />}
        >
          Publish…
        </Button>
      )}
      <CopyButton text={window.location.href} label="Copy link" size="sm" />
      <StopJobDialog job={job} force={asked} opened={asking && !ended} onClose={ask.close} />
    </Group>
  )
}
