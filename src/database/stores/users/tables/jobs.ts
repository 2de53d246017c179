import type { PersonalTable } from '../personal-table.ts'

/** Replaces the values of variables, which administrators cannot read, with a list of the names. */
const variableNames = (variables: string) =>
  `jsonb_build_object('environment', array(select split_part(jsonb_object_keys(coalesce(${variables}, '{}')), ' ', 1)))`

/** The statements leave jobs alone that have not ended, because those run as the earlier owner's account. */
export const JOBS: PersonalTable = {
  columns: ['user_name', 'billed_to'],
  rename: (transaction, { name, to }) =>
    transaction.query(
      `update atelier.jobs set user_name = $2, idempotency_key = null, version = version + 1
       where user_name = $1 and state in ('Finished', 'Failed', 'Killed', 'Canceled')`,
      [name, to],
    ),
  // Variables, webhooks and recipients must not pass to another person. `separateOwners` removes the same in a restore.
  release: (transaction, { name, dataTo, former }) =>
    transaction.query(
      `update atelier.jobs
       set user_name = $2, billed_to = coalesce(billed_to, nullif($3, $2)), idempotency_key = null, version = version + 1,
         environment = '{}', webhook = null, notify = null, batch = jsonb_set(batch, '{applied,environment}', '{}', false)
       where user_name = $1 and state in ('Finished', 'Failed', 'Killed', 'Canceled')`,
      [name, dataTo, former],
    ),
  // The rows stay for the sums. A node would also take a missing job back from its Launcher.
  async erase(transaction, { name, pseudonym }) {
    await transaction.query('update atelier.jobs set billed_to = $2 where billed_to = $1', [
      name,
      pseudonym,
    ])
    return transaction.query(
      `update atelier.jobs
       set user_name = $2, idempotency_key = null, idempotency_fingerprint = null, version = version + 1,
         name = 'Erased', script = null, command = null, args = '[]', environment = '{}', working_directory = null,
         python = null, r = null, kept_environment = null, batch = null, tasks = null, text_digest = null, webhook = null,
         kernel = null, sweep_row = jsonb_set(sweep_row, '{values}', '[]'), notify = null, results = null, warnings = null, reason = null, schedule = null, session = null,
         options = case when options ? 'gpus' then jsonb_build_object('gpus', options -> 'gpus') end
       where user_name = $1 and state in ('Finished', 'Failed', 'Killed', 'Canceled')`,
      [name, pseudonym],
    )
  },
  export: {
    key: 'id',
    row: `to_jsonb(own) - 'batch' - 'webhook' || ${variableNames('environment')}`,
  },
  restore: { step: 'stopWork' },
}

const FROM_EARLIER_USER =
  'This schedule is from an earlier user, without its variables and webhook. Check it before you resume it.'

export const SCHEDULES: PersonalTable = {
  columns: ['user_name'],
  rename: (transaction, { name, to }) =>
    transaction.query(
      'update atelier.schedules set user_name = $2, version = version + 1 where user_name = $1',
      [name, to],
    ),
  // Schedules are paused, because they would run one person's commands as another person. They lose the same values as jobs.
  release: (transaction, { name, dataTo }) =>
    transaction.query(
      `update atelier.schedules
       set user_name = $2, version = version + 1,
         enabled = false, next_at = null, held_until = null, last_problem = $3, last_problem_at = now(),
         request = request - 'notify' || '{"environment": {}, "webhook": null}'
       where user_name = $1`,
      [name, dataTo, FROM_EARLIER_USER],
    ),
  erase: (transaction, { name }) =>
    transaction.query('delete from atelier.schedules where user_name = $1', [name]),
  export: {
    key: 'id',
    row: `jsonb_set(to_jsonb(own), '{request}', request - 'webhook' || ${variableNames(`request -> 'environment'`)})`,
  },
  restore: { step: 'pauseSchedules' },
}
