import { formatCount } from '../../../system/formats/format-count.ts'
import type { JobChoices } from './job-choices.ts'

/** The state of the user's job limits, shown before a job is submitted. */
export interface JobsLeft {
  /** True if the user cannot submit another job now. */
  readonly isReached: boolean
  /** True if a new job will wait for its turn. */
  readonly waits: boolean
  /** Null while the limits are not near. */
  readonly text: string | null
}

/** The number of remaining jobs from which on the notice is shown. */
const NEAR = 1

export function jobsLeft({ running, waiting }: JobChoices['limits']): JobsLeft {
  const nothing = { isReached: false, waits: false, text: null }
  if (running.most === 0) {
    return {
      isReached: true,
      waits: false,
      text: 'Your administrator does not allow you to run jobs.',
    }
  }
  if (waiting.most !== null && waiting.used >= waiting.most) {
    const text = `You have ${waiting.used} of ${formatCount(waiting.most, 'job')} waiting. Wait until one starts, or stop one.`
    return { isReached: true, waits: false, text }
  }
  if (running.most === null) return nothing
  const used = `You have ${running.used} of ${formatCount(running.most, 'job')} running`
  if (running.used >= running.most) {
    const before =
      waiting.used === 0
        ? `until ${running.used === 1 ? 'it' : 'one of them'} ends`
        : `for its turn, behind ${formatCount(waiting.used, 'other')}`
    return { isReached: false, waits: true, text: `${used}. This job will wait ${before}.` }
  }
  if (running.most - running.used > NEAR) return nothing
  return { isReached: false, waits: false, text: `${used}. After this job, others will wait.` }
}
