import { IconPlayerStop } from '@tabler/icons-react'
import type { ReactNode } from 'react'
import { jobOutcome } from '../../jobs/job-outcome.ts'
import type { JobView } from '../api/job-view.ts'
import { StateSign } from '../home/state-sign.tsx'
import { Sign } from '../shell/sign.tsx'
import { isStopping } from './job-words.ts'

/** The state of a job, as a word with an icon. It shows Stopping until a requested stop has happened. */
export function JobSign({
  job,
}: {
  job: Pick<JobView, 'state' | 'desired' | 'exitCode'>
}): ReactNode {
  if (isStopping(job)) {
    return <Sign look={{ icon: IconPlayerStop, tone: 'warn' }} word="Stopping" />
  }
  return <StateSign state={jobOutcome(job)} />
}
