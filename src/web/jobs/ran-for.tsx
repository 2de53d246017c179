import type { ReactNode } from 'react'
import type { JobView } from '../api/job-view.ts'
import { formatElapsed } from '../../system/formats/format-duration.ts'
import { useNow } from '../live/use-now.ts'
import { Unknown } from '../shell/card-cell.tsx'
import { ranMs } from './job-words.ts'

type Times = Pick<JobView, 'startedAt' | 'endedAt'>

/** The run time of a job; it counts up while the job runs. */
export function RanFor({ job }: { job: Times }): ReactNode {
  if (job.startedAt === null) return <Unknown />
  return job.endedAt === null ? (
    <Clock job={job} />
  ) : (
    formatElapsed(ranMs(job, Date.parse(job.endedAt)) ?? 0)
  )
}

function Clock({ job }: { job: Times }): ReactNode {
  const now = useNow(1000)
  return <span role="timer">{formatElapsed(ranMs(job, now) ?? 0)}</span>
}
