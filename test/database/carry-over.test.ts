import { Readable } from 'node:stream'
import type pg from 'pg'
import t, { type Test } from 'tap'
import { carriedOverLines } from '../../src/cli/restore-texts.ts'
import { dumpTables } from '../../src/database/dump.ts'
import { migrateWithin } from '../../src/database/migrate.ts'
import { restoreTables } from '../../src/database/restore.ts'
import { PostgresUserChanges } from '../../src/database/stores/user-changes.ts'
import { auditNode, entriesOf, problemsOf } from '../audit/fixtures.ts'
import { sharedDatabase } from '../fixtures/database.ts'
import { silent } from '../fixtures/silent-log.ts'

const migrate = (client: pg.Client) => migrateWithin(client, { log: silent })

/** Backs up a cluster whose five users each have a token and a schedule. */
async function backedUp(t: Test) {
  const database = await sharedDatabase(t)
  await database.query(`
    insert into atelier.cluster (key_fingerprint, protocol) values ('key', 1);
    insert into atelier.nodes (name, installation, boot_id, url, version, lease_until) values ('n1', '', '', '', '', now());
    insert into atelier.users (user_name, issuer, subject, refresh_token)
      select name, 'sso', name, 'first' from unnest('{ann,bob,cyd,dan,eve}'::text[]) as name;
    insert into atelier.api_tokens (id, user_name, name, scopes, token_hash)
      select user_name, user_name, '', '{read}', user_name::bytea from atelier.users;
    insert into atelier.schedules (id, user_name, name, cron, time_zone, missed, overlap, enabled, request)
      select user_name, user_name, '', '', '', 'skip', 'skip', true, '{}' from atelier.users`)
  const { audit } = await auditNode(t, database)
  await audit.activate()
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
  await audit.activate()
  const entries = await entriesOf(database)
  const carried = await restore()
  t.equal(await names('users', 'locked_at is not null'), 'ann dan daniel')
  t.equal(await names('api_tokens'), 'eve')
  t.equal(await names('schedules', 'enabled'), 'bob eve')
  t.equal(await names('sign_outs', 'expires_at > now()'), 'ann bob cyd dan daniel')
  t.equal(await names('users', `refresh_token = 'second' and denied_at is not null`), 'bob')
  t.strictSame(await entriesOf(database), entries)
  await audit.activate()
  t.strictSame(await problemsOf(database), [], 'a node continues the chain')
  t.strictSame(carriedOverLines(carried), [
    'These users stay locked: ann, dan, daniel.',
    'Revoked again: 3 API tokens.',
    'These nodes stay drained: n1.',
    `Newer entries that stay in the audit log: ${carried.auditEntries}.`,
    'These names were released, rebound or renamed after the backup: cyd, dan. Release or rebind them again. Their sign-ins and tokens have ended, and their schedules are paused.',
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
    })
    await database.query(
      `insert into atelier.cluster (id, key_fingerprint, protocol) values ($1, 'key', 1)`,
      [id],
    )
    await changes.lock('ann', 'boss', null)
    const { audit } = await auditNode(t, database)
    audit.record({ action: 'user.locked', user: 'ann', address: '192.0.2.7' })
    await audit.activate()
    const carried = await restore()
    t.equal(await names('users', 'locked_at is not null'), 'ann')
    t.equal(await names('api_tokens'), 'bob cyd dan eve')
    await (await auditNode(t, database)).audit.activate()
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
