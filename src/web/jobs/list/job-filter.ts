import { JOB_OUTCOMES } from '../../../jobs/job-outcome.ts'
import { isFinalJob, JOB_STATES, type JobState } from '../../../jobs/workbench-job.ts'

/** The values of the state filter: all that have not ended, all that have, or one state. */
export const STATE_FILTERS = ['running', 'ended', ...JOB_OUTCOMES] as const

/** The time spans of the list, in days. */
export const AGES = [1, 7, 30] as const

const LIVING: readonly JobState[] = JOB_STATES.filter((state) => !isFinalJob(state))
/** The states that a job never leaves. */
const ENDED: readonly JobState[] = JOB_STATES.filter(isFinalJob)

export interface JobFilter {
  readonly text: string
  readonly state: (typeof STATE_FILTERS)[number] | null
  readonly cluster: string | null
  /** Submitted in the last days. */
  readonly days: (typeof AGES)[number] | null
  /** The id of the schedule that submitted the jobs. */
  readonly schedule: string | null
  /** Only for administrators: a user, or `*` for all; null for the own jobs. */
  readonly user: string | null
}

/** The filter that shows all of the user's own jobs. */
export const NO_FILTER: JobFilter = {
  text: '',
  state: null,
  cluster: null,
  days: null,
  schedule: null,
  user: null,
}

const MAX_TEXT_LENGTH = 200
const PAGE = 50

/** Parses the query of a page, such as `q=model&state=ended&cluster=hpc`; ignores unknown parts. */
export function parseFilter(query: string): JobFilter {
  const parameters = new URLSearchParams(query)
  const state = parameters.get('state')?.toLowerCase()
  return {
    text: (parameters.get('q') ?? '').slice(0, MAX_TEXT_LENGTH),
    state: STATE_FILTERS.find((each) => each.toLowerCase() === state) ?? null,
    cluster: textOrNull(parameters.get('cluster')),
    days: AGES.find((each) => String(each) === parameters.get('days')) ?? null,
    schedule: textOrNull(parameters.get('schedule')),
    user: textOrNull(parameters.get('user')),
  }
}

/** Writes a filter as a query without question mark; empty if the filter hides nothing. */
export function filterQuery({ text, state, cluster, days, schedule, user }: JobFilter): string {
  return queryOf({
    q: text === '' ? null : text,
    state: state?.toLowerCase() ?? null,
    cluster,
    days: days === null ? null : String(days),
    schedule,
    user,
  })
}

/** True if the filter may hide jobs; the choice of a user does not count. */
export function isHiding({ text, state, cluster, days, schedule }: JobFilter): boolean {
  return [text.trim() || null, state, cluster, days, schedule].some((each) => each !== null)
}

/**
 * Builds the API queries of a filter: one for jobs that have not ended and one for ended jobs, so that running jobs are never
 * behind pages of history. Null if the filter excludes a group. `now` is the server's time in ms.
 */
export function listQueries(
  { text, state, cluster, days, schedule, user }: JobFilter,
  now: number,
): { readonly unfinished: string | null; readonly ended: string | null } {
  const states = statesOf(state)
  const asked = (of: readonly JobState[]): string | null => {
    const wanted = of.filter((each) => states.includes(each))
    if (wanted.length === 0) return null
    return queryOf({
      state: wanted.join(','),
      // In the API, every job with an exit code is Finished.
      outcome: state === 'Finished' || state === 'Stopped' ? state : null,
      failed: state === 'Failed' ? 'true' : null,
      q: text.trim() === '' ? null : text.trim(),
      cluster,
      schedule,
      user,
      from: days === null ? null : new Date(now - days * 86_400_000).toISOString(),
      onePerSweep: 'true',
      limit: String(PAGE),
    })
  }
  return { unfinished: asked(LIVING), ended: asked(ENDED) }
}

function statesOf(state: JobFilter['state']): readonly JobState[] {
  if (state === null) return JOB_STATES
  if (state === 'running') return LIVING
  if (state === 'ended' || state === 'Failed') return ENDED
  if (state === 'Stopped') return ['Finished']
  return [state]
}

function textOrNull(value: string | null): string | null {
  return value === null || value === '' ? null : value.slice(0, MAX_TEXT_LENGTH)
}

function queryOf(fields: Readonly<Record<string, string | null>>): string {
  const parameters = new URLSearchParams()
  for (const [name, value] of Object.entries(fields)) {
    if (value !== null) parameters.set(name, value)
  }
  return parameters.toString()
}
