import { Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import type pg from 'pg'
import t, { type Test } from 'tap'
import type { AuditEvent } from '../../../src/audit/audit-event.ts'
import { PersonalData } from '../../../src/auth/users/personal-data.ts'
import { BillRuns } from '../../../src/database/bill-runs.ts'
import { dumpTables } from '../../../src/database/dump.ts'
import { migrateWithin } from '../../../src/database/migrate.ts'
import { restoreTables } from '../../../src/database/restore.ts'
import { usageRows, type UsageKey } from '../../../src/database/history/usage-report.ts'
import { PostgresHistoryStore } from '../../../src/database/stores/sessions/history-store.ts'
import { PostgresJobRetention } from '../../../src/database/stores/jobs/job-retention.ts'
import { PERSONAL_TABLES } from '../../../src/database/stores/users/personal-tables.ts'
import { PostgresPersonalRows } from '../../../src/database/stores/users/personal-rows.ts'
import { PostgresUsageStore } from '../../../src/database/stores/monitoring/usage-store.ts'
import { PostgresUserChanges } from '../../../src/database/stores/users/user-changes.ts'
import { auditNode, entriesOf, KEY, problemsOf, tamper } from '../../audit/fixtures.ts'
import { sharedDatabase } from '../../fixtures/database.ts'
import { NO_SERVER_IDS } from '../../fixtures/identity/no-server-ids.ts'
import { silent } from '../../fixtures/silent-log.ts'

const migrate = (client: pg.Client) => migrateWithin(client, { log: silent })
const BY = { actor: 'boss', address: '192.0.2.1' }
/** Tables with a user's name that an export leaves out, because their rows are only secrets or are about to move. */
const NOT_EXPORTED = ['audit_inbox', 'audit_log', 'sign_in_links', 'sign_outs', 'webhook_secrets']

/** Creates lena with one of everything, two hours of a session and one of a job, and her colleague bob. */
async function stage(t: Test) {
  const db = await sharedDatabase(t)
  await db.query(`
    insert into atelier.users (user_name, uid, subject, issuer, refresh_token) values ('lena', 1001, 'lena-sub', 'i', 'SECRET');
    insert into atelier.users (user_name, uid, locked_at, locked_by) values ('bob', 1002, now(), 'lena');
    insert into atelier.openid_users (user_name, groups, home) values ('lena', '{students}', '/home/lena');
    insert into atelier.openid_sign_ins values ('s', 'lena', null, 'SECRET', now());
    insert into atelier.api_tokens (id, user_name, name, scopes, token_hash) values ('t', 'lena', 'of lena', '{read}', 'x');
    insert into atelier.notices (id, text, severity, created_by) values ('n', 'x', 'info', 'lena');
    insert into atelier.sessions (id, user_name, name, ide, node, state, active_at)
      values ('s', 'lena', 'lena thesis', 'vscode', 'n1', 'Active', '2024-11-01T00:00Z');
    update atelier.sessions set state = 'Stopped', state_at = '2024-11-01T02:00Z';
    insert into atelier.sessions (id, user_name, ide, node) values ('b', 'bob', 'vscode', 'n1');
    update atelier.sessions set shared_apps = '[{"port": 80, "epoch": 1, "users": ["lena", "cyd"]}]' where id = 'b';
    insert into atelier.jobs (id, user_name, name, kind, node, script, args, environment, batch, webhook, options, started_at)
      values ('j', 'lena', 'lena.R', 'r', 'n1', '/home/lena/a.R', '["lena"]', '{"KEY": "SECRET"}',
        '{"applied": {"environment": {"KEY": "SECRET"}}}', 'https://example.org/SECRET', '{"gpus": 2}', '2024-11-02T00:00Z');
    update atelier.jobs set state = 'Finished', ended_at = '2024-11-02T01:00Z';
    insert into atelier.schedules (id, user_name, name, cron, time_zone, missed, overlap, enabled, request)
      values ('c', 'lena', 'nightly', '0 0 * * *', 'UTC', 'skip', 'skip', true,
        '{"script": "/a.R", "environment": {"KEY": "SECRET"}, "webhook": "https://example.org/SECRET"}')`)
  const { audit, store: entries } = await auditNode(t, db)
  let storing = Promise.resolve()
  const record = (event: AuditEvent) => {
    audit.record(event)
    return (storing = storing.then(() => audit.run()))
  }
  await record({ action: 'sign-in.accepted', user: 'lena', actor: 'lena', address: '192.0.2.77' })
  await record({ action: 'user.locked', user: 'bob', actor: 'lena', details: { reason: 'Rude.' } })
  const changes = new PostgresUserChanges({ database: db })
  const data = new PersonalData({
    rows: new PostgresPersonalRows({ database: db }),
    entries,
    store: changes,
    users: { apply: () => undefined },
    signIns: { signOutEverywhere: async () => undefined },
    key: KEY,
    audit: { record: (event) => void record(event) },
  })
  const usage = new PostgresUsageStore({ database: db })
  const bill = (groups: Record<string, string[]>) =>
    new BillRuns({ store: usage, groupsOf: async (user) => groups[user] }).run()
  await bill({ lena: ['lena', 'students'], bob: ['staff'] })
  const columns = await db.query<{ name: string; column: string }>(
    `select table_name as name, column_name as column from information_schema.columns where table_schema = 'atelier'`,
  )
  return {
    db,
    changes,
    data,
    record,
    bill,
    columns,
    exported: async (name: string) => JSON.parse(await text(data.exportUser(name))),
    november: async (by: UsageKey) =>
      usageRows(await usage.monthly('2024-11', '2024-11'), by).map((row) => [
        row.name,
        row.sessionHours + row.jobHours + row.gpuHours,
      ]),
    tablesWith: async (pattern: string) => {
      await audit.run()
      const found = []
      for (const name of new Set(columns.map((each) => each.name))) {
        const rows = await db.query(`select from atelier.${name} as x where x::text ~ $1`, [
          pattern,
        ])
        if (rows.length > 0) found.push(name)
      }
      return found.toSorted()
    },
  }
}

t.test('past usage stays with the groups and the user of its time', async (t) => {
  const { db, changes, bill, november, tablesWith } = await stage(t)
  await bill({ lena: ['alumni'] })
  t.strictSame(await november('group'), [['students', 5]])
  await db.query(`update atelier.sessions set epoch = 2, state = 'Active' where id = 's'`)
  await bill({})
  await bill({ lena: ['alumni'] })
  await db.query(`update atelier.sessions set state = 'Stopped' where id = 's'`)
  t.strictSame(
    await db.query(`select billed_groups as of from atelier.session_history order by epoch`),
    [{ of: ['students'] }, { of: ['alumni'] }],
    'the next run has the new groups, also if the account was missing for a moment',
  )
  await changes.release('lena', 'bob', 'lena:former-1')
  await bill({ bob: ['staff'] })
  t.strictSame(await november('user'), [['lena:former-1', 5]])
  t.strictSame(await november('group'), [['students', 5]])
  t.strictSame(
    await tablesWith('SECRET'),
    ['openid_sign_ins'],
    'the heir gets no variable or webhook',
  )
})

t.test('a renamed user keeps usage and variables', async (t) => {
  const { changes, november, tablesWith } = await stage(t)
  await changes.rename('lena', 'helena')
  t.strictSame(await november('user'), [['helena', 5]])
  t.strictSame(await tablesWith('"KEY"'), ['jobs', 'schedules'])
})

t.test('every column with the name of a user is declared with its table', async (t) => {
  const db = await sharedDatabase(t)
  // `signed_in_by` is a method of sign-in.
  const found = await db.query<{ name: string }>(
    `select table_name || '.' || column_name as name from information_schema.columns
     join information_schema.tables using (table_schema, table_name)
     where table_schema = 'atelier' and table_type = 'BASE TABLE' and data_type in ('text', 'ARRAY')
       and column_name ~ '(^|_)(users?|user_names?|owner|actor|by|to)$' and column_name <> 'signed_in_by'`,
  )
  const declared = Object.entries(PERSONAL_TABLES).flatMap(([table, { columns }]) =>
    columns.map((column) => `${table}.${column}`),
  )
  t.strictSame(
    declared.toSorted(),
    found.map(({ name }) => name).toSorted(),
    'declare the table in src/database/stores/users/personal-tables.ts',
  )
})

t.test('an export has every table with users, and no secret or other person', async (t) => {
  const { exported, columns } = await stage(t)
  const all = await exported('lena')
  const tables = Object.keys(all).filter((key) => key !== 'name' && key !== 'audit')
  t.strictSame(
    columns.flatMap(({ name, column }) => (column === 'user_name' ? [name] : [])).toSorted(),
    [...tables, ...NOT_EXPORTED].toSorted(),
  )
  t.strictSame(all.jobs[0].environment, ['KEY'])
  t.equal(all.session_history[0].name, 'lena thesis')
  t.match(JSON.stringify(all.audit), /192\.0\.2\.77.*user\.locked/)
  t.notMatch(JSON.stringify(all), /SECRET|bob|cyd|Rude/)
})

t.test('an erasure leaves no trace, and keeps the sums and the audit chain', async (t) => {
  const { db, data, november, record, tablesWith } = await stage(t)
  await db.query(`
    insert into atelier.secrets (user_name, name, sealed, is_file, is_automatic) values ('lena', 'A', 'SECRET', false, true);
    insert into atelier.job_texts values ('d', 'script', now() - interval '1 hour');
    update atelier.jobs set text_digest = 'd'`)
  for (const details of [{ member: 'lena' }, { search: 'Lena, or lena' }])
    await record({ action: 'admin.request', actor: 'boss', details })
  const changed = ['limits.lena.cpus', 'limits.lena (added)']
  await record({ action: 'config.reloaded', details: { changed } })
  const before = await entriesOf(db)
  const pseudonym = await data.eraseUser('lena', BY)
  const traces = '[Ll]ena|SECRET|192.0.2.77'
  t.strictSame(await tablesWith(traces), ['openid_users', 'users'], 'only the bare name stays')
  t.strictSame(await problemsOf(db, { anchors: before }), [])
  t.strictSame(await november('user'), [[pseudonym, 5]])
  t.strictSame(await november('group'), [['students', 5]])
  const [lock] = await entriesOf(db, { action: 'user.locked' })
  t.match(lock, { user: 'bob', actor: pseudonym, details: { reason: 'Rude.' } })
  const retention = new PostgresJobRetention({ database: db })
  t.equal((await retention.overdueOutputs(36_500, null)).length, 1)
  await retention.removeTexts()
  t.strictSame(await db.query('select digest from atelier.job_texts'), [])

  await db.query(`update atelier.users set erased_at = erased_at - interval '2 days'`)
  await new PostgresHistoryStore({ database: db }).prune(36_500)
  t.strictSame(await tablesWith(traces), [])

  await t.rejects(db.query(`update atelier.audit_log set actor = 'x'`), /append-only/)
  await tamper(db, `update atelier.audit_log set actor = 'x' where number = ${lock?.number}`)
  t.strictSame(await problemsOf(db), [`changed ${lock?.number}`], 'the seal covers the entry')
})

t.test('of two simultaneous erasures, the second finds no user and records nothing', async (t) => {
  const { db, data, changes, tablesWith } = await stage(t)
  const results = await Promise.allSettled([data.eraseUser('lena', BY), data.eraseUser('lena', BY)])
  const [code, pseudonym] = results
    .map((result) =>
      result.status === 'fulfilled' ? `pseudonym ${result.value}` : String(result.reason.code),
    )
    .toSorted()
  t.equal(code, 'USER_NOT_FOUND')
  t.strictSame(await tablesWith('lena'), ['openid_users', 'users'])
  const entries = await entriesOf(db, { action: 'user.erased' })
  t.strictSame(
    entries.map(({ user }) => `pseudonym ${user}`),
    [pseudonym],
  )
  await t.rejects(
    changes.erase('lena', ':erased-2'),
    { code: 'USER_NOT_FOUND' },
    'also after the mark has expired',
  )
})

t.test(
  'an erasure that has failed or was killed does not keep another from beginning',
  async (t) => {
    const { db, data, changes } = await stage(t)
    await t.rejects(data.eraseUser('bob', BY), { code: 'USER_HAS_WORK' })
    t.strictSame(
      [await changes.beginErasure('bob'), await changes.beginErasure('bob')],
      [true, false],
    )
    await db.query(`update atelier.users set erasing_until = erasing_until - interval '31 seconds'`)
    t.ok(await changes.beginErasure('bob'))
  },
)

t.test('an erasure hides no forged entry', async (t) => {
  const { db, data } = await stage(t)
  await tamper(db, `update atelier.audit_log set action = 'job.lost' where number = 1`)
  await data.eraseUser('lena', BY)
  t.strictSame(await problemsOf(db), ['changed 1'])
})

t.test('export and erasure follow a person through names, and spare the next owner', async (t) => {
  const { changes, data, record, exported, tablesWith, november } = await stage(t)
  const signIn = (user: string, address: string) =>
    record({ action: 'sign-in.accepted', user, actor: user, address })
  await changes.rename('lena', 'helena')
  await record({
    action: 'user.renamed',
    user: 'lena',
    details: { to: 'helena', keepAccount: false },
  })
  await signIn('lena', '192.0.2.88')
  await changes.release('helena', 'bob', 'helena:former-1')
  const details = { dataTo: 'bob', former: 'helena:former-1' }
  await record({ action: 'user.released', user: 'helena', details })
  const addresses = async (name: string) =>
    JSON.stringify(await exported(name)).match(/192\.[\d.]+/g)
  t.strictSame(await addresses('lena'), ['192.0.2.88'])
  t.strictSame(await addresses('helena:former-1'), ['192.0.2.77'])
  t.equal(await addresses('bob'), null)
  const pseudonym = await data.eraseUser('helena:former-1', BY)
  t.strictSame(await tablesWith('192.0.2.77'), [])
  t.strictSame(await addresses('lena'), ['192.0.2.88'])
  t.strictSame(await november('user'), [[pseudonym, 5]])
})

t.test('an erasure includes the request that renamed the person', async (t) => {
  const { changes, data, record, tablesWith } = await stage(t)
  await changes.rename('lena', 'mia')
  for (const action of ['user.renamed', 'admin.request'] as const) {
    await record({ action, user: 'lena', ...BY, details: { to: 'mia', keepAccount: false } })
  }
  await data.eraseUser('mia', BY)
  t.notOk((await tablesWith('lena')).includes('audit_log'))
})

t.test('a restore repeats a later erasure', async (t) => {
  const { db, data, tablesWith, november } = await stage(t)
  await db.query(`insert into atelier.cluster (key_fingerprint, protocol) values ('key', 1)`)
  await tablesWith('lena')
  const backup = await Readable.from(dumpTables(db)).toArray()
  const pseudonym = await data.eraseUser('lena', BY)
  const carried = await restoreTables({
    database: db,
    build: migrate,
    update: migrate,
    tables: Readable.from(backup),
    signInSeconds: 60,
    server: NO_SERVER_IDS,
  })
  t.strictSame([carried.erased, carried.changedOwner], [['lena'], []])
  t.strictSame(await tablesWith('lena|SECRET|192.0.2.77'), ['openid_users', 'users'])
  t.strictSame(await problemsOf(db), [])
  t.strictSame(await november('user'), [[pseudonym, 5]])
})
