import pg from 'pg'
import t, { type Test } from 'tap'
import type { Origin } from '../../../src/audit/audit-event.ts'
import type { Database, Transaction } from '../../../src/database/connect.ts'
import { PostgresAcceptedTerms } from '../../../src/database/stores/auth/accepted-terms.ts'
import { PostgresApiTokens } from '../../../src/database/stores/auth/api-tokens.ts'
import { keptStore } from '../../../src/database/stores/credentials/credential-stores.ts'
import { secretStore } from '../../../src/database/stores/credentials/secret-store.ts'
import { PostgresMailStore } from '../../../src/database/stores/deliveries/mail-store.ts'
import { PostgresWebhookSecrets } from '../../../src/database/stores/deliveries/webhook-secrets.ts'
import { PostgresJobStore } from '../../../src/database/stores/jobs/job-store.ts'
import { PostgresScheduleStore } from '../../../src/database/stores/jobs/schedule-store.ts'
import { PostgresSessionStore } from '../../../src/database/stores/sessions/session-store.ts'
import { teamStore } from '../../../src/database/stores/teams/team-store.ts'
import { PERSONAL_TABLES } from '../../../src/database/stores/users/personal-tables.ts'
import { PostgresUserChanges } from '../../../src/database/stores/users/user-changes.ts'
import { PostgresUserStore } from '../../../src/database/stores/users/user-store.ts'
import type { AtelierError } from '../../../src/errors.ts'
import { sharedDatabase } from '../../fixtures/database.ts'
import { until } from '../../fixtures/until.ts'
import { newJob, newSchedule } from '../../jobs/schedules/fixtures/schedules.ts'

const database = await sharedDatabase(t)
const schedules = new PostgresScheduleStore({ database })

/** Replaces all rows with those of ann, whose work has ended, and of bob, who shares an app with her. */
async function reset() {
  await database.query(`
    delete from atelier.sessions; delete from atelier.session_history; delete from atelier.jobs;
    delete from atelier.schedules; delete from atelier.api_tokens; delete from atelier.secrets; delete from atelier.users;
    delete from atelier.kept_credentials; delete from atelier.webhook_secrets; delete from atelier.teams;
    insert into atelier.users (user_name, uid) values ('ann', 1001), ('bob', 1002);
    insert into atelier.api_tokens (id, user_name, name, scopes, token_hash) values ('token', 'ann', 'ci', '{read}', 'x');
    insert into atelier.secrets (user_name, name, sealed, is_file, is_automatic) values ('ann', 'KEY', 'x', false, true);
    insert into atelier.sessions (id, user_name, ide, node, state) values ('ended', 'ann', 'vscode', 'n1', 'Stopped');
    insert into atelier.sessions (id, user_name, ide, node, shared_apps)
      values ('shared', 'bob', 'vscode', 'n1', '[{"port": 80, "epoch": 1, "users": ["ann"]}]');
    insert into atelier.jobs (id, user_name, name, kind, node, state) values ('ended', 'ann', 'a.R', 'r', 'n1', 'Finished')`)
  return schedules.insert(newSchedule({ id: 'nightly', user: 'ann' }), null)
}

type Schedule = Awaited<ReturnType<typeof reset>>

const CHANGES: Readonly<Record<string, (changes: PostgresUserChanges) => Promise<unknown>>> = {
  rename: (changes) => changes.rename('ann', 'anna'),
  release: (changes) => changes.release('ann', 'bob', 'ann:former-1'),
  erasure: (changes) => changes.erase('ann', ':erased-1'),
}

/** The steps of a change up to the first statement of a table. Only a rename is tried with all further steps too. */
const FIRST_STEPS = 6

const SESSION = {
  id: 'new',
  user: 'ann',
  node: 'n1',
  ide: 'vscode',
  name: null,
  python: null,
  r: null,
  profile: null,
} as const

/** The ways to start work without an access check in the statement, as tasks do. Each resolves to whether the work has started. */
const STARTS: Readonly<
  Record<string, (database: Transaction, schedule: Schedule) => Promise<boolean>>
> = {
  'a new session': async (database) =>
    Boolean(await new PostgresSessionStore({ database }).insert(SESSION, 5)),
  'a new job': async (database) =>
    Boolean(await new PostgresJobStore({ database }).insert(newJob({ id: 'new', user: 'ann' }))),
  'a restart': async (database) =>
    Boolean(await new PostgresSessionStore({ database }).restart('ended', 1, 'n1')),
  "a schedule's run": async (database, schedule) => {
    const job = newJob({ id: 'new', user: 'ann', schedule: schedule.id, tick: schedule.nextAt })
    return (
      (await new PostgresScheduleStore({ database }).run(schedule, null, job, null)).did === 'run'
    )
  },
}

/** Returns changes that call `before` ahead of each statement of their transaction, and ahead of its commit. */
function interrupted(
  before: (step: number) => unknown,
  source: Transaction = database,
): PostgresUserChanges {
  let step = 0
  const transaction: Database['transaction'] = (work) =>
    database.transaction(async (open) => {
      // The test may pause here for long on a busy machine.
      await open.query('set local idle_in_transaction_session_timeout = 0')
      const result = await work({
        async query(text, values) {
          await before(step++)
          return open.query(text, values)
        },
      })
      await before(step++)
      return result
    })
  return new PostgresUserChanges({
    database: { query: (text, values) => source.query(text, values), transaction },
  })
}

async function countSteps(change: (typeof CHANGES)[string]): Promise<number> {
  await reset()
  let steps = 0
  await change(interrupted(() => steps++))
  return steps
}

/** Waits until `action` has finished or waits for a lock. */
async function untilDoneOrBlocked(action: Promise<unknown>): Promise<void> {
  let isDone = false
  const done = action.then(
    () => (isDone = true),
    () => (isDone = true),
  )
  const blocked = `select from pg_stat_activity where datname = current_database() and wait_event_type = 'Lock'`
  await Promise.race([
    done,
    until(async () => isDone || (await database.query(blocked)).length > 0),
  ])
}

/** Runs `other` on another connection, beginning just before this step of a change. Returns both results. */
async function during<Result>(
  change: (typeof CHANGES)[string],
  step: number,
  other: () => Promise<Result>,
) {
  let result: Promise<Result> | undefined
  const changes = interrupted(
    (current) => current === step && untilDoneOrBlocked((result = other())),
  )
  return { isChanged: (await change(changes)) !== undefined, other: await result }
}

/** Returns the owners of the sessions and jobs that have not ended, without bob's own session. */
async function ownersOfWork(): Promise<readonly string[]> {
  const rows = await database.query<{ user_name: string }>(
    `select user_name from atelier.sessions where state = 'Starting' and id <> 'shared'
     union all select user_name from atelier.jobs where state = 'Pending'`,
  )
  return rows.map((row) => row.user_name)
}

/** Returns how many of ann's session, job, schedule and token are still hers. */
async function countLeft(): Promise<number> {
  const rows = await database.query(
    `select from atelier.sessions where user_name = 'ann' and id = 'ended'
     union all select from atelier.jobs where user_name = 'ann' and id = 'ended'
     union all select from atelier.schedules where user_name = 'ann'
     union all select from atelier.api_tokens where user_name = 'ann'`,
  )
  return rows.length
}

async function allRows(): Promise<unknown> {
  const tables = Object.keys(PERSONAL_TABLES).map(
    (table) => `select own::text from atelier.${table} as own`,
  )
  return database.query(`${tables.join(' union all ')} order by 1`)
}

/** Opens a transaction that stays open until `commit`. */
async function begin(t: Test) {
  const client = new pg.Client(database.config)
  await client.connect()
  t.teardown(() => client.end())
  await client.query('begin')
  const open: Transaction = {
    query: async (text, values = []) => (await client.query(text, [...values])).rows,
  }
  return { open, commit: () => client.query('commit') }
}

for (const [name, change] of Object.entries(CHANGES)) {
  t.test(`work that starts during the ${name} keeps its owner`, async (t) => {
    const steps = name === 'rename' ? await countSteps(change) : FIRST_STEPS
    for (const [kind, start] of Object.entries(STARTS)) {
      const outcomes = new Set<string>()
      for (let step = 0; step < steps; step++) {
        const schedule = await reset()
        const { isChanged, other } = await during(change, step, () => start(database, schedule))
        const [owners, left] = [await ownersOfWork(), await countLeft()]
        outcomes.add(
          `changed: ${isChanged}, started: ${other}, running as: [${owners.join()}], rows left: ${left}`,
        )
      }
      // These are the outcomes of a start just before the change, and of one just after it.
      const after = kind.startsWith('a new')
        ? 'started: true, running as: [ann]'
        : 'started: false, running as: []'
      t.strictSame(
        [...outcomes],
        [
          'changed: false, started: true, running as: [ann], rows left: 4',
          `changed: true, ${after}, rows left: 0`,
        ],
        kind,
      )
    }
  })

  t.test(
    `work whose start has not committed when the ${name} begins keeps its owner`,
    async (t) => {
      for (const [kind, start] of Object.entries(STARTS)) {
        const schedule = await reset()
        const { open, commit } = await begin(t)
        t.ok(await start(open, schedule))
        const changing = change(new PostgresUserChanges({ database }))
        await untilDoneOrBlocked(changing)
        await commit()
        t.strictSame(
          [(await changing) !== undefined, await ownersOfWork(), await countLeft()],
          kind.startsWith('a new') ? [true, ['ann'], 0] : [false, ['ann'], 4],
          kind,
        )
      }
    },
  )

  t.test(`a failure at any step of the ${name} changes nothing, and sends no hint`, async (t) => {
    const steps = await countSteps(change)
    await reset()
    const before = await allRows()
    const hints: unknown[] = []
    const recorder: Transaction = { query: async (_text, values) => (hints.push(values?.[1]), []) }
    for (let step = 0; step < steps; step++) {
      const changes = interrupted(
        (current) => current === step && Promise.reject(new Error('failed')),
        recorder,
      )
      await t.rejects(change(changes), { message: 'failed' })
    }
    t.strictSame([await allRows(), hints], [before, []])

    await change(interrupted(() => undefined, recorder))
    const heirs = { rename: ['anna'], release: ['ann:former-1'] }[name] ?? []
    t.strictSame(
      hints.map((hint) => JSON.parse(String(hint))),
      [
        { kind: 'user', id: 'ann' },
        { kind: 'token', id: 'token' },
        { kind: 'session', id: 'ended', version: 2 },
        { kind: 'session', id: 'shared', version: 2 },
        { kind: 'readers', id: 'user' },
        ...heirs.map((id) => ({ kind: 'user', id })),
      ],
    )
  })
}

const rename = (changes: PostgresUserChanges) => changes.rename('ann', 'anna')

t.test("an administrator's lock at any step of a rename is not lost", async (t) => {
  const locked = new Set<string>()
  for (let step = 0, steps = await countSteps(rename); step < steps; step++) {
    await reset()
    await during(rename, step, () =>
      new PostgresUserChanges({ database }).lock('ann', 'boss', null),
    )
    const rows = await database.query(
      'select user_name from atelier.users where locked_at is not null',
    )
    locked.add(rows.map((row) => row['user_name']).join())
  }
  t.strictSame([...locked], ['anna', 'ann'], 'it comes before or after the rename')
})

/** A request that has passed its access check before any change of ann. */
const origin: Origin = { actor: 'ann', means: 'token', access: { user: 'ann', revokedAt: null } }
const submit = (database: Transaction, from = origin) =>
  new PostgresJobStore({ database }).insert(
    { ...newJob({ id: 'new', user: 'ann' }), origin: from },
    5,
  )
const OWNER = { name: 'ann', id: 1001, role: 'owner', isAbsent: false } as const

/** All that a request can store under the name of its user. */
const REQUESTS: Readonly<Record<string, (database: Transaction) => Promise<unknown>>> = {
  'a job': submit,
  'a session': (database) =>
    new PostgresSessionStore({ database }).insert({ ...SESSION, origin }, 5),
  'a restored session': (database) =>
    new PostgresSessionStore({ database }).insertStopped({ ...SESSION, origin }),
  'a restart': (database) =>
    new PostgresSessionStore({ database }).restart('ended', 1, 'n1', undefined, origin),
  'a schedule': (database) =>
    new PostgresScheduleStore({ database }).insert(
      newSchedule({ id: 'new', user: 'ann' }),
      5,
      origin,
    ),
  'a change of a schedule': (database) =>
    new PostgresScheduleStore({ database }).update('nightly', 1, { enabled: true }, origin),
  'a token': (database) =>
    new PostgresApiTokens({ database }).insert({
      id: 'new',
      user: 'ann',
      name: 'new',
      scopes: ['read'],
      hash: Buffer.from('y'),
      expiresInDays: 1,
      origin,
    }),
  'a secret': (database) =>
    secretStore(database).put(
      { user: 'ann', group: null },
      { name: 'NEW', isFile: false, isAutomatic: true },
      'x',
      origin,
    ),
  'a connection': (database) =>
    keptStore(database).put('ann', 'git', { sealed: 'x', renewAt: null, endsAt: null }, origin),
  'the first webhook secret': (database) =>
    new PostgresWebhookSecrets({ database }).of('ann', origin),
  'another webhook secret': (database) =>
    new PostgresWebhookSecrets({ database }).replace('ann', origin),
  'accepted terms': (database) =>
    new PostgresAcceptedTerms({ database }).accept('ann', '1', origin),
  'muted mails': (database) => new PostgresMailStore({ database }).mute('ann', [], origin),
  'a team': (database) => teamStore(database).insert('new', [OWNER], false, origin),
  'a membership': (database) => teamStore(database).setMember('lab', OWNER, origin),
}

const outcomeOf = (request: Promise<unknown>) =>
  request.then(
    () => 'stored',
    (error: AtelierError) => error.code,
  )
const lock = (changes: PostgresUserChanges) => changes.lock('ann', 'boss', null)

for (const [name, change] of Object.entries({ ...CHANGES, lock })) {
  t.test(`a request that arrives during the ${name} waits, and is refused`, async (t) => {
    const failures = database.failures
    for (const [kind, request] of Object.entries(REQUESTS)) {
      await reset()
      await teamStore(database).insert('lab', [{ ...OWNER, name: 'bob' }], false)
      const { isChanged, other } = await during(change, 1, () => outcomeOf(request(database)))
      t.strictSame([isChanged, other], [true, 'ACCOUNT_REFUSED'], kind)
    }
    t.equal(database.failures, failures, 'a refusal is no failure of the database')
  })
}

t.test('a request is stored while its user has access', async (t) => {
  for (const [kind, request] of Object.entries(REQUESTS)) {
    await reset()
    t.equal(await outcomeOf(request(database)), 'stored', kind)
  }
})

for (const [name, change] of Object.entries(CHANGES)) {
  t.test(`the ${name} waits for a request's job, and is refused`, async (t) => {
    await reset()
    const { open, commit } = await begin(t)
    await submit(open)
    const changing = change(new PostgresUserChanges({ database }))
    await untilDoneOrBlocked(changing)
    await commit()
    t.strictSame([await changing, await countLeft()], [undefined, 4])
  })
}

t.test('a lock cancels a job that has not committed when the lock begins', async (t) => {
  const starts = {
    'a request': (open: Transaction) => submit(open),
    'a schedule': STARTS["a schedule's run"],
  }
  for (const [kind, start] of Object.entries(starts)) {
    const schedule = await reset()
    const { open, commit } = await begin(t)
    await start?.(open, schedule)
    const locking = lock(new PostgresUserChanges({ database }))
    await untilDoneOrBlocked(locking)
    await commit()
    await locking
    t.strictSame(
      await database.query(`select desired, reason from atelier.jobs where id = 'new'`),
      [{ desired: 'stopped', reason: 'Canceled because an administrator locked its owner.' }],
      kind,
    )
  }
})

t.test(
  "a name's next owner can submit, and the earlier owner's request still cannot",
  async (t) => {
    await reset()
    await new PostgresUserChanges({ database }).release('ann', 'bob', 'ann:former-1')
    const { revokedAt } = await new PostgresUserStore({ database }).noteUse('ann', { uid: 1003 })
    t.equal(await outcomeOf(submit(database)), 'ACCOUNT_REFUSED')
    t.equal(
      await outcomeOf(submit(database, { ...origin, access: { user: 'ann', revokedAt } })),
      'stored',
    )
    const entries = await database.query(`select from atelier.audit_inbox where details ? 'access'`)
    t.equal(entries.length, 0, 'the check stays out of the audit log')
  },
)

t.test(
  'requests of one user do not wait for each other, and a sign-in does not wait for them',
  async (t) => {
    await reset()
    const { open, commit } = await begin(t)
    await submit(open)
    await t.resolves(new PostgresWebhookSecrets({ database }).replace('ann', origin))
    await t.resolves(
      new PostgresUserStore({ database }).noteUse('ann', { uid: 1001, signedInBy: 'pam' }),
    )
    await commit()
  },
)

t.test('a rename to a name with an owner changes nothing', async (t) => {
  for (const owner of ['uid = 1003', `subject = 'someone'`, 'locked_at = now()']) {
    await reset()
    await database.query(`insert into atelier.users (user_name) values ('anna');
      update atelier.users set ${owner} where user_name = 'anna'`)
    const before = await allRows()
    t.equal(await rename(new PostgresUserChanges({ database })), undefined, owner)
    t.strictSame(await allRows(), before)
  }
})

t.test(
  'an erasure also removes the name from runs that have returned to their former user',
  async (t) => {
    await reset()
    await database.query(`update atelier.sessions set state = 'Failed'`)
    const changes = new PostgresUserChanges({ database })
    await changes.release('ann', 'bob', 'ann:former-1')
    await changes.release('bob', 'ann:former-1', 'bob:former-1')
    await changes.erase('ann:former-1', ':erased-1')
    const billed = await database.query(
      `select billed_to from atelier.jobs union all select billed_to from atelier.session_history where session = 'ended'`,
    )
    t.strictSame(billed, [{ billed_to: ':erased-1' }, { billed_to: ':erased-1' }])
  },
)
