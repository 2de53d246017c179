import { Readable } from 'node:stream'
import type pg from 'pg'
import t, { type Test } from 'tap'
import { carriedOverLines } from '../../src/cli/restore-texts.ts'
import { dumpTables } from '../../src/database/dump.ts'
import { migrateWithin } from '../../src/database/migrate.ts'
import { RESTORE_RULES } from '../../src/database/restore-rules.ts'
import { restoreTables } from '../../src/database/restore.ts'
import { PostgresUserChanges } from '../../src/database/stores/users/user-changes.ts'
import { auditNode, entriesOf, problemsOf } from '../audit/fixtures.ts'
import { sharedDatabase } from '../fixtures/database.ts'
import { NO_SERVER_IDS } from '../fixtures/identity/no-server-ids.ts'
import { silent } from '../fixtures/silent-log.ts'

const migrate = (client: pg.Client) => migrateWithin(client, { log: silent })

/** Backs up a cluster whose five users each have a token and a schedule. */
async function backedUp(t: Test, more = '') {
  const database = await sharedDatabase(t)
  await database.query(`
    insert into atelier.cluster (key_fingerprint, protocol) values ('key', 1);
    insert into atelier.nodes (name, installation, boot_id, url, version, lease_until) values ('n1', '', '', '', '', now());
    insert into atelier.nodes (name, installation, boot_id, url, version, lease_until, draining, deadline) values ('n2', '', '', '', '', now(), true, now());
    insert into atelier.users (user_name, issuer, subject, refresh_token)
      select name, 'sso', name, 'first' from unnest('{ann,bob,cyd,dan,eve}'::text[]) as name;
    insert into atelier.api_tokens (id, user_name, name, scopes, token_hash)
      select user_name, user_name, '', '{read}', user_name::bytea from atelier.users;
    insert into atelier.schedules (id, user_name, name, cron, time_zone, missed, overlap, enabled, request)
      select user_name, user_name, '', '', '', 'skip', 'skip', true, '{}' from atelier.users;
    ${more}`)
  const { audit } = await auditNode(t, database)
  await audit.run()
  const rows = await Readable.from(dumpTables(database)).toArray()
  return {
    database,
    audit,
    changes: new PostgresUserChanges({ database }),
    restore: () =>
      restoreTables({
        database,
        build: migrate,
        update: migrate,
        tables: Readable.from(rows),
        signInSeconds: 60,
        server: NO_SERVER_IDS,
      }),
    names: async (table: string, condition = 'true') => {
      const found = await database.query(
        `select distinct user_name from atelier.${table} where ${condition} order by 1`,
      )
      return found.map((row) => row.user_name).join(' ')
    },
  }
}

t.test('a restore gives no access back, and keeps drains and the audit log', async (t) => {
  const { database, audit, changes, restore, names } = await backedUp(t)
  await changes.lock('ann', 'boss', 'left')
  await changes.release('cyd', 'cyd:former-1', 'cyd:former-1')
  await database.query(`
    delete from atelier.api_tokens where id = 'bob';
    insert into atelier.sign_outs (id, user_name, expires_at) values ('cookie', 'bob', now() + interval '1 hour');
    update atelier.users set refresh_token = 'second', denied_at = now() where user_name = 'bob';
    update atelier.users set user_name = 'daniel' where user_name = 'dan';
    update atelier.nodes set draining = true`)
  await changes.lock('daniel', 'boss', null)
  await audit.run()
  const entries = await entriesOf(database)
  const carried = await restore()
  t.equal(await names('users', 'locked_at is not null'), 'ann dan daniel')
  t.equal(await names('api_tokens'), 'eve')
  t.equal(await names('schedules', 'enabled'), 'bob eve')
  t.equal(await names('sign_outs', 'expires_at > now()'), 'ann bob cyd dan daniel')
  t.equal(await names('users', `refresh_token = 'second' and denied_at is not null`), 'bob')
  t.strictSame(await entriesOf(database), entries)
  await audit.run()
  t.strictSame(await problemsOf(database), [], 'a node continues the chain')
  t.strictSame(carriedOverLines(carried), [
    'These users stay locked: ann, dan, daniel.',
    'Revoked again: 3 API tokens.',
    'Paused, because they were removed, paused or changed after the backup: 2 schedules.',
    'These nodes stay drained: n1.',
    `Newer entries that stay in the audit log: ${carried.auditEntries}.`,
    'These names were released, rebound or renamed after the backup: cyd, dan. Release or rebind them again. After a rename, release the old name with --data-to and the new name. Their sign-ins and tokens have ended, and their schedules are paused.',
  ])
})

t.test(
  'a database that began empty revokes no token, and adds its locks and entries',
  async (t) => {
    const { database, changes, restore, names } = await backedUp(t)
    const [{ id } = {}] = await database.query('select id from atelier.cluster')
    await database.query('drop schema atelier cascade')
    await restoreTables({
      database,
      build: migrate,
      update: migrate,
      tables: Readable.from([]),
      signInSeconds: 60,
      server: NO_SERVER_IDS,
    })
    await database.query(
      `insert into atelier.cluster (id, key_fingerprint, protocol) values ($1, 'key', 1)`,
      [id],
    )
    await changes.lock('ann', 'boss', null)
    const { audit } = await auditNode(t, database)
    audit.record({ action: 'user.locked', user: 'ann', address: '192.0.2.7' })
    await audit.run()
    const carried = await restore()
    t.equal(await names('users', 'locked_at is not null'), 'ann')
    t.equal(await names('api_tokens'), 'bob cyd dan eve')
    await (await auditNode(t, database)).audit.run()
    const [entry] = await entriesOf(database, { action: 'user.locked' })
    t.match(entry, { user: 'ann', details: { address: '192.0.2.7', recordedBy: 'n1' } })
    t.strictSame(await problemsOf(database), [])
    t.match(carriedOverLines(carried).join('\n'), 'Repeat later locks')
  },
)

t.test('a damaged database is replaced, and the restore says what to repeat', async (t) => {
  const { database, restore, names } = await backedUp(t)
  await database.query(`drop table atelier.users; update atelier.nodes set draining = true`)
  const carried = await restore()
  t.equal(await names('users'), 'ann bob cyd dan eve')
  t.match(carriedOverLines(carried).join('\n'), /stay drained: n1\.\n.*Repeat later locks/s)
})

t.test('every table has a rule for a restore, with the key of that table', async (t) => {
  const database = await sharedDatabase(t)
  const tables = await database.query<{ name: string; key: string }>(
    `select relname::text as name, pg_get_constraintdef(pg_constraint.oid) as key from pg_class
     left join pg_constraint on conrelid = pg_class.oid and contype = 'p'
     where relnamespace = 'atelier'::regnamespace and relkind in ('r', 'p')`,
  )
  t.strictSame(
    Object.keys(RESTORE_RULES).toSorted(),
    tables.map(({ name }) => name).toSorted(),
    'decide in src/database/restore-rules.ts whether a restore can give back what was withdrawn',
  )
  for (const { name, key } of tables) {
    const rule: Record<string, string | undefined> = { ...RESTORE_RULES[name] }
    const named = rule['addLater'] ?? rule['followLater'] ?? rule['takeLater']
    if (named !== undefined) t.equal(`PRIMARY KEY (${named})`, key, name)
  }
})

t.test('a restore gives nothing back that users have withdrawn', async (t) => {
  const { database, restore, names } = await backedUp(
    t,
    `insert into atelier.sessions (id, user_name, ide, node, shared_apps)
       select user_name, user_name, 'vscode', 'n1', '[{"port": 80, "users": ["x"], "groups": []}]' from atelier.users;
     insert into atelier.jobs (id, user_name, name, kind, node) select user_name, user_name, '', 'shell', 'n1' from atelier.users;
     insert into atelier.webhook_secrets (user_name, seed) select user_name, 'first' from atelier.users;
     insert into atelier.sign_in_links select user_name::bytea, user_name, now() + interval '1 hour' from atelier.users;
     insert into atelier.notices (id, text, severity, created_by) values ('1', '', 'info', 'boss')`,
  )
  await database.query(`
    delete from atelier.schedules where id = 'ann';
    update atelier.schedules set enabled = false where id = 'bob';
    update atelier.schedules set request = '{"script": "other"}' where id = 'cyd';
    update atelier.sessions set shared_apps = null where id = 'ann';
    update atelier.sessions set desired = 'stopped' where id = 'bob';
    update atelier.sessions set state = 'Failed' where id = 'cyd';
    delete from atelier.sessions where id = 'cyd';
    update atelier.jobs set desired = 'stopped' where id = 'ann';
    delete from atelier.jobs where id = 'bob';
    update atelier.webhook_secrets set seed = 'second' where user_name = 'ann';
    delete from atelier.notices;
    insert into atelier.used_app_codes values ('code', now());
    insert into atelier.saml_requests values ('request', now());
    insert into atelier.openid_sign_ins values ('1', 'ann', 'sid', '', now())`)
  t.match(await restore(), { pausedSchedules: 3, closedApps: 2, keepsKey: false })
  t.equal(await names('schedules', 'enabled'), 'dan eve')
  t.equal(await names('sessions', 'shared_apps is not null'), 'bob dan eve')
  t.equal(await names('sessions', `desired = 'running'`), 'ann dan eve')
  t.equal(await names('jobs', `desired = 'running'`), 'cyd dan eve')
  t.equal(await names('webhook_secrets', `seed = 'first'`), 'bob cyd dan eve')
  t.equal(await names('sign_in_links'), '')
  t.equal(await names('openid_sign_ins'), 'ann')
  for (const [table, count] of Object.entries({
    notices: 0,
    used_app_codes: 1,
    saml_requests: 1,
  })) {
    t.equal((await database.query(`select from atelier.${table}`)).length, count, table)
  }
})

t.test('a restore shows readers no publication or version that was withdrawn', async (t) => {
  const { database, restore, names } = await backedUp(
    t,
    `insert into atelier.publications (id, user_name, name, readers, current_version)
       select user_name, user_name, 'a', '{*}', user_name from atelier.users;
     insert into atelier.publication_versions (id, publication, number, content, files, bytes)
       select user_name, user_name, 1, '{}', '[]', 0 from atelier.users`,
  )
  await database.query(`
    delete from atelier.publications where id = 'ann';
    update atelier.publications set readers = '{}' where id = 'bob';
    update atelier.publications set current_version = 'later' where id = 'cyd';
    update atelier.publications set closed_reason = '' where id = 'dan'`)
  await restore()
  t.equal(
    await names(
      'publications',
      `readers = '{*}' and current_version is not null and closed_reason is null`,
    ),
    'eve',
  )
  t.equal(await names('publications', 'problem is not null'), 'cyd')
  t.equal(await names('publications'), 'ann bob cyd dan eve')
})

t.test('a restore brings back neither a replaced cluster key nor its tokens', async (t) => {
  const { database, restore, names } = await backedUp(t)
  await database.query(`
    delete from atelier.api_tokens;
    delete from atelier.cluster;
    insert into atelier.cluster (key_fingerprint, protocol) values ('new', 1)`)
  t.match(carriedOverLines(await restore()).join('\n'), 'the old key was not restored')
  t.equal(await names('api_tokens'), '')
  t.strictSame(await database.query('select from atelier.cluster'), [])
})

t.test('a restore keeps the current deadlines, and brings no withdrawn one back', async (t) => {
  const { database, restore } = await backedUp(t)
  await database.query(`update atelier.nodes set draining = name = 'n1', deadline = now()`)
  await restore()
  const rows = await database.query('select name from atelier.nodes where deadline is not null')
  t.strictSame(rows, [{ name: 'n1' }])
})

t.test(
  'secrets and variables keep their later values, and never pass between two owners of a name',
  async (t) => {
    const secretsOf = (
      users: string,
      value: string,
    ) => `insert into atelier.secrets (user_name, name, sealed, is_file, is_automatic)
    select unnest('{${users}}'::text[]), 'KEY', '${value}', false, true`
    const { database, changes, restore, names } = await backedUp(
      t,
      `update atelier.users set uid = 2000, issuer = null, subject = null where user_name = 'ann';
     update atelier.schedules set request = '{"environment": {"KEY": "first"}}';
     ${secretsOf('ann,bob,cyd', 'first')}`,
    )
    await changes.release('ann', 'ann:former-1', 'ann:former-1')
    await changes.rename('eve', 'eva')
    await database.query(`
    update atelier.users set uid = 2000 where user_name = 'ann';
    update atelier.schedules set request = '{"environment": {"KEY": "sealed again"}}' where id = 'bob';
    delete from atelier.secrets;
    ${secretsOf('ann,bob,dan', 'second')}`)
    t.strictSame((await restore()).changedOwner, ['ann', 'eve'])
    t.equal(await names('schedules', `request::text ~ 'first'`), 'cyd dan eve')
    t.equal(await names('schedules', 'enabled'), 'bob cyd dan')
    t.strictSame(
      [await names('secrets'), await names('secrets', `sealed = 'first'`)],
      ['bob dan', ''],
    )
  },
)
