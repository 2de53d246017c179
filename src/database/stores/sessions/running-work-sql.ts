const ENDED_SESSION_STATES = ['Stopped', 'Failed'] as const

export const ENDED_JOB_STATES = ['Finished', 'Failed', 'Killed', 'Canceled'] as const

/**
 * The final state of a job as people understand it. For Launcher clusters, a job is Finished if its
 * command has an exit code, whatever the code is.
 */
export const JOB_END_STATE = `(case when state = 'Finished' and exit_code <> 0
  then case when desired = 'running' then 'Failed' else 'Stopped' end else state end)`

/** Formats constant words as an SQL list; not for user input. */
export function sqlWords(words: readonly string[]): string {
  return words.map((word) => `'${word}'`).join(', ')
}

/**
 * Selects all sessions and jobs that have not ended, with their resource use from the last minute.
 */
export const UNFINISHED_WORK = `
  select 'session' as kind, work.id, work.user_name, work.name, atelier.ide_of(work) as what, work.state, work.node, work.cluster,
    coalesce(work.begun_at, work.created_at) as created_at, work.active_at as started_at, usage.cpu_percent,
    usage.memory_bytes::float8,
    case when work.state = 'Active' and (work.active_cause ->> 'since')::timestamptz >= work.last_used_at
      then work.active_cause end as kept_active, work.epoch as run
  from atelier.sessions as work left join atelier.usage on usage.kind = 'session' and usage.id = work.id
    and usage.epoch = work.epoch and usage.at > now() - interval '1 minute'
  where work.state not in (${sqlWords(ENDED_SESSION_STATES)})
  union all
  select 'job', work.id, work.user_name, work.name, work.kind, work.state, work.node, work.cluster, work.created_at, work.started_at,
    usage.cpu_percent, usage.memory_bytes::float8, null, null
  from atelier.jobs as work left join atelier.usage on usage.kind = 'job' and usage.id = work.id
    and usage.epoch = work.epoch and usage.at > now() - interval '1 minute'
  where work.state not in (${sqlWords(ENDED_JOB_STATES)})`
