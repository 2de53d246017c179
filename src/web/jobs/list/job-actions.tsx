import { Group, Menu } from '@mantine/core'
import { useDisclosure } from '@mantine/hooks'
import { IconEdit, IconHandStop, IconPlayerStop, IconRotate } from '@tabler/icons-react'
import type { ReactNode } from 'react'
import { Link, useSearch } from 'wouter'
import { useRunAgain, useStopJob } from '../../api/job-actions.ts'
import type { JobView } from '../../api/job-view.ts'
import { useMe } from '../../api/queries.ts'
import { MoreMenu } from '../../list/more-menu.tsx'
import rows from '../../list/rows.module.css'
import { useKeptFocus } from '../../list/use-kept-focus.ts'
import { SmallButton } from '../../shell/buttons.tsx'
import { StopJobDialog } from '../stop-job-dialog.tsx'
import { isMeant } from './job-bulk.ts'

export function JobActions({ job }: { job: JobView }): ReactNode {
  const me = useMe().data?.user
  const stop = useStopJob()
  const again = useRunAgain()
  const [asking, ask] = useDisclosure(false)
  const search = useSearch()
  const canForce = isMeant('force', job, me)
  const isOwn = job.user === me
  return (
    <Group gap={6} className={rows['buttons']} {...useKeptFocus(`${job.state} ${job.desired}`)}>
      {isMeant('stop', job, me) && (
        <SmallButton
          leftSection={<IconPlayerStop size={16} />}
          loading={stop.isPending}
          onClick={() => stop.mutate({ job })}
          aria-label={`Stop ${job.name}`}
        >
          Stop
        </SmallButton>
      )}
      {isMeant('again', job, me) && (
        <SmallButton
          leftSection={<IconRotate size={16} />}
          loading={again.isPending}
          onClick={() => again.mutate(job)}
          aria-label={`Run again ${job.name}`}
        >
          Run again
        </SmallButton>
      )}
      {(canForce || isOwn) && (
        <MoreMenu name={job.name} width={230}>
          {isOwn && (
            <Menu.Item
              component={Link}
              href={`/jobs?${againQuery(search, job.id)}`}
              leftSection={<IconEdit size={16} />}
            >
              Run with changes…
            </Menu.Item>
          )}
          {canForce && (
            <Menu.Item
              c="var(--mantine-color-error)"
              leftSection={<IconHandStop size={16} />}
              onClick={ask.open}
            >
              Force stop…
            </Menu.Item>
          )}
        </MoreMenu>
      )}
      <StopJobDialog job={job} force opened={asking} onClose={ask.close} />
    </Group>
  )
}

/** Adds the job to copy to the query of the list, which keeps its filter. */
function againQuery(search: string, id: string): string {
  const parameters = new URLSearchParams(search)
  parameters.set('again', id)
  return parameters.toString()
}
