import { Anchor, Text } from '@mantine/core'
import type { ReactNode } from 'react'
import { Link } from 'wouter'
import { valueWords } from '../../../jobs/groups/sweep-words.ts'
import { useJobRecord } from '../../api/job-queries.ts'
import type { JobView } from '../../api/job-view.ts'
import { useItems } from '../../api/use-read.ts'

/** How a job is related to others, and what has changed since the job that it repeats. Empty for most jobs. */
export function JobLinks({ job }: { job: JobView }): ReactNode {
  const { sweep, after, repeats, attempt, retries, retryJob } = job
  const { changes = [] } = useJobRecord(job).data ?? {}
  return (
    <>
      {sweep && (
        <Text>
          Job {sweep.index + 1} of {sweep.size} in <To href={`/sweeps/${sweep.id}`}>its sweep</To>:{' '}
          <code>{valueWords(sweep.values)}</code>
        </Text>
      )}
      {after && (
        <Text>
          It runs after{' '}
          {after.map((id, index) => (
            <span key={id}>
              {index > 0 && ', '}
              <Predecessor id={id} user={job.user} />
            </span>
          ))}
          .
        </Text>
      )}
      {repeats && (
        <Text>
          {attempt && `This is attempt ${attempt} of ${(retries ?? 0) + 1}. `}It repeats{' '}
          <To href={`/jobs/${repeats}`}>an earlier job</To>. {changes.join(' ')}
        </Text>
      )}
      {retryJob && (
        <Text>
          Atelier has submitted <To href={`/jobs/${retryJob}`}>the next attempt</To>.
        </Text>
      )}
    </>
  )
}

/** The id is that of a job or of a sweep, and the search finds both. */
function Predecessor({ id, user }: { id: string; user: string }): ReactNode {
  const query = new URLSearchParams({ q: id, user, onePerSweep: 'true', limit: '1' })
  const [job] = useItems<JobView>(['predecessor', id], `/jobs?${query.toString()}`).data ?? []
  return <To href={`/${job?.sweep?.id === id ? 'sweeps' : 'jobs'}/${id}`}>{job?.name ?? id}</To>
}

function To({ href, children }: { href: string; children: ReactNode }): ReactNode {
  return (
    <Anchor component={Link} href={href} underline="always">
      {children}
    </Anchor>
  )
}
