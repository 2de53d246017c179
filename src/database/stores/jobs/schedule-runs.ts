import { describeFailure, type JobEnd } from '../../../jobs/mail/job-report.ts'
import { LAST_RUNS, type ScheduleRun } from '../../../jobs/schedules/last-runs.ts'
import { isFinalJob } from '../../../jobs/workbench-job.ts'

/** The column `last_jobs` of a row of the schedules. */
export const LAST_JOBS = `(
  select coalesce(json_agg(job), '[]') from (
    select id, created_at as at, state, exit_code as "exitCode", reason from atelier.jobs
    where schedule = schedules.id and retry_job is null order by created_at desc limit ${LAST_RUNS}) as job) as last_jobs`

/** The assignment that records the due run as skipped, with the problem in $4. */
export const NOTE_SKIP = `skipped_runs = (jsonb_build_object('at', next_at, 'problem', $4::text) || skipped_runs) - ${LAST_RUNS}`

export type RunColumns = {
  readonly last_jobs?: readonly (JobEnd & { readonly id: string; readonly at: string })[]
  readonly skipped_runs: readonly { readonly at: string; readonly problem: string }[]
}

/** Returns the last runs, newest first; none if the statement has not read the jobs. */
export function lastRunsOf({
  last_jobs: jobs,
  skipped_runs: skipped,
}: RunColumns): readonly ScheduleRun[] {
  if (jobs === undefined) return []
  const ofJobs = jobs.map(({ id: job, at, ...end }): ScheduleRun => {
    if (!isFinalJob(end.state) && end.state !== 'Lost')
      return { at, job, outcome: 'running', problem: null }
    const problem = describeFailure(end)
    return { at, job, outcome: problem === null ? 'succeeded' : 'failed', problem }
  })
  return [
    ...skipped.map((each): ScheduleRun => ({ ...each, job: null, outcome: 'skipped' })),
    ...ofJobs,
  ]
    .map((run) => ({ ...run, at: new Date(run.at).toISOString() }))
    .toSorted((a, b) => Date.parse(b.at) - Date.parse(a.at))
    .slice(0, LAST_RUNS)
}
