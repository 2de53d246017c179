import { JOB_STATES } from './workbench-job.ts'

export function hasSucceeded(job: {
  readonly state: string
  readonly exitCode: number | null
}): boolean {
  return job.state === 'Finished' && job.exitCode === 0
}

export const JOB_OUTCOMES = [...JOB_STATES, 'Stopped'] as const

export type JobOutcome = (typeof JOB_OUTCOMES)[number]

/**
 * Returns the state of a job in the word that people read. For Launcher clusters and the API, a job is Finished if its
 * command has an exit code, whatever the code is. `JOB_END_STATE` is the same rule in SQL.
 */
export function jobOutcome<State extends string>({
  state,
  exitCode,
  desired = 'running',
}: {
  readonly state: State
  readonly exitCode: number | null
  readonly desired?: string | undefined
}): State | 'Failed' | 'Stopped' {
  if (state !== 'Finished' || (exitCode ?? 0) === 0) return state
  return desired === 'running' ? 'Failed' : 'Stopped'
}
