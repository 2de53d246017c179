import { IconPlayerStop } from '@tabler/icons-react'
import type { ReactNode } from 'react'
import type { JobView } from '../api/job-view.ts'
import { STATE_LOOKS } from '../home/state-sign.tsx'
import { Sign } from '../shell/sign.tsx'
import { isStopping } from './job-words.ts'

/**
 * The state of a job, as a word with an icon. It shows Stopping until a requested stop has happened. A job that finished
 * without success shows Stopped or its exit code.
 */
export function JobSign({
  job,
}: {
  job: Pick<JobView, 'state' | 'desired' | 'exitCode'>
}): ReactNode {
  if (isStopping(job)) {
    return <Sign look={{ icon: IconPlayerStop, tone: 'warn' }} word="Stopping" />
  }
  if (job.state === 'Finished' && (job.exitCode ?? 0) !== 0) {
    if (job.desired !== 'running') return <Sign look={STATE_LOOKS.Canceled} word="Stopped" />
    return <Sign look={STATE_LOOKS.Failed} word={`Exit code ${job.exitCode}`} />
  }
  return <Sign look={STATE_LOOKS[job.state]} word={job.state} />
}
