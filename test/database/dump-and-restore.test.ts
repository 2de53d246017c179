import type pg from 'pg'
import t from 'tap'
import type { Database } from '../../src/database/connect.ts'
import { dumpTables, type TableRows } from '../../src/database/dump.ts'
import { appliedMigrations, migrateWithin } from '../../src/database/migrate.ts'
import { restoreTables } from '../../src/database/restore.ts'
import { sharedDatabase } from '../fixtures/database.ts'
import { NO_SERVER_IDS } from '../fixtures/identity/no-server-ids.ts'
import { silent } from '../fixtures/silent-log.ts'

const restore = (options: Omit<Parameters<typeof restoreTables>[0], 'signInSeconds' | 'server'>) =>
  restoreTables({ ...options, signInSeconds: 60, server: NO_SERVER_IDS })

const PARENTS_AND_CHILDREN = `
  create table atelier.children (
    id bigint generated always as identity primary key,
    parent_id bigint not null,
    secret bytea not null,
    amount numeric not null,
    seen timestamptz not null,
    doubled numeric generated always as (amount * 2) stored
  );
  create table atelier.parents (id bigserial primary key, name text);
  alter table atelier.children add foreign key (parent_id) references atelier.parents (id)`

t.test('dumps and restores the tables', async (t) => {
  const db = await sharedDatabase(t)
  const build = async (client: pg.Client) => {
    await migrateWithin(client, { log: silent })
    await client.query(PARENTS_AND_CHILDREN)
  }
  const update = (client: pg.Client) => migrateWithin(client, { log: silent })
  await db.query(PARENTS_AND_CHILDREN)
  await db.query(`insert into atelier.parents (name) values ('ä "quoted" \\ line
break'), (null), (U&'\\+01F680')`)
  await db.query(`insert into atelier.children (parent_id, secret, amount, seen)
    select 1 + n % 3, decode(md5(n::text), 'hex'), 12345678901234567890.123456789 + n, '2026-01-01T00:00:00.123456Z'
    from generate_series(1, 120) as n`)
  await db.query(`insert into atelier.sessions (id, user_name, ide, node, location)
    values ('abc', 'alice', 'vscode', 'n', '{"kind": "socket", "path": "/a \\"b\\""}')`)
  await db.query(
    `insert into atelier.sign_in_links values ('x', 'alice', now() + interval '1 day', null)`,
  )

  await t.test('a dump contains the rows as they were when it began', async (t) => {
    const dump = dumpTables(db)
    const first = await dump.next()
    await db.query('delete from atelier.children where id > 100')
    const copied = [first.value as TableRows, ...(await all(dump))]
    t.equal(
      copied.filter(({ table }) => table === 'children').flatMap(({ rows }) => rows).length,
      120,
    )
    t.strictSame(
      [...new Set(copied.map(({ table }) => table))],
      ['audit_inbox', 'children', 'parents', 'sessions'],
    )
  })

  await t.test('a restore keeps every value exactly and continues the sequences', async (t) => {
    const before = await contents(db)
    const copied = await all(dumpTables(db))
    await db.query('delete from atelier.children; delete from atelier.parents where id = 1')
    await db.query('insert into atelier.parents (name) values ($1)', ['later'])
    await restore({ database: db, build, update, tables: each(copied) })
    t.strictSame(await contents(db), before)
    t.strictSame(
      await db.query('select from atelier.sign_in_links'),
      [],
      'sign-in links are not restored',
    )
    const [row] = await db.query<{ id: string }>(
      `insert into atelier.children (parent_id, secret, amount, seen) values (1, '', 0, now()) returning id`,
    )
    t.equal(row?.id, '101')
    await t.rejects(
      db.query(
        `insert into atelier.children (parent_id, secret, amount, seen) values (99, '', 0, now())`,
      ),
      /foreign key/,
      'constraints are enforced again',
    )
  })

  await t.test('a failed restore changes nothing', async (t) => {
    const before = await contents(db)
    const broken: [name: string, tables: readonly TableRows[]][] = [
      ['rows that do not fit', [{ table: 'parents', rows: ['{"id": "no number"}'] }]],
      ['an unknown table', [{ table: 'strangers', rows: ['{"id": 1}'] }]],
      ['invalid JSON', [{ table: 'parents', rows: ['{'] }]],
    ]
    for (const [name, tables] of broken) {
      await t.rejects(restore({ database: db, build, update, tables: each(tables) }), name)
      t.strictSame(await contents(db), before, name)
    }
    await t.rejects(restore({ database: db, build, update: fail, tables: each([]) }))
    t.strictSame(await contents(db), before, 'an update that fails')
  })

  await t.test('a restore that loses its connection changes nothing', async (t) => {
    const before = await contents(db)
    const copied = await all(dumpTables(db))
    const killed = async (client: pg.Client) => {
      await update(client)
      const { rows } = await client.query<{ pid: number }>('select pg_backend_pid() as pid')
      await db.query('select pg_terminate_backend($1)', [rows[0]?.pid])
    }
    await t.rejects(restore({ database: db, build, update: killed, tables: each(copied) }), {
      code: 'DATABASE_UNAVAILABLE',
    })
    t.strictSame(await contents(db), before)
  })

  await t.test('rejects rows that violate a foreign key', async (t) => {
    const before = await contents(db)
    const copied = (await all(dumpTables(db))).filter(({ table }) => table !== 'parents')
    await t.rejects(restore({ database: db, build, update, tables: each(copied) }), /foreign key/)
    t.strictSame(await contents(db), before)
  })
})

t.test('restores a dump of an older schema, then runs the remaining migrations', async (t) => {
  const db = await sharedDatabase(t)
  const known = await appliedMigrations(db)
  const build = (first: readonly string[]) => (client: pg.Client) =>
    migrateWithin(client, { log: silent, first })
  const tables = () => each([])
  const seen: (readonly string[])[] = []
  const update = async (client: pg.Client) => {
    const { rows } = await client.query<{ name: string }>(
      'select name from atelier.migrations order by id',
    )
    seen.push(rows.map(({ name }) => name))
    await migrateWithin(client, { log: silent })
  }
  await restore({ database: db, build: build(known.slice(0, 1)), tables: tables(), update })
  t.strictSame(seen, [known.slice(0, 1)])
  t.strictSame(await appliedMigrations(db), known)
  await t.rejects(
    restore({ database: db, build: build(['9999_future']), tables: tables(), update }),
    /newer Atelier/,
  )
})

async function contents(db: Database): Promise<readonly string[]> {
  const rows = await db.query<{ row: string }>(`
    select row from (select 'p' as of, p::text as row from atelier.parents p
      union all select 'c', c::text from atelier.children c
      union all select 's', s::text from atelier.sessions s) as everything order by of, row`)
  return rows.map(({ row }) => row)
}

async function* each(tables: readonly TableRows[]): AsyncGenerator<TableRows> {
  yield* tables
}

async function all(tables: AsyncIterable<TableRows>): Promise<readonly TableRows[]> {
  const found: TableRows[] = []
  for await (const table of tables) found.push(table)
  return found
}

function fail(): Promise<never> {
  return Promise.reject(new Error('the update fails on purpose'))
}
