import { readdir } from 'node:fs/promises'
import { parse } from 'node:path'
import t from 'tap'
import { connectDatabase } from '../../src/database/connect.ts'
import { migrate, missingMigrations } from '../../src/database/migrate.ts'
import { database } from '../fixtures/database.ts'
import { silent } from '../fixtures/silent-log.ts'

const server = await database(t, 'empty')

async function node() {
  const db = await connectDatabase({
    source: server.connection,
    applicationName: 'atelier test',
    log: silent,
  })
  t.teardown(() => db.close())
  return db
}

t.test('five nodes that start at the same time create the schema once', async (t) => {
  const nodes = await Promise.all([1, 2, 3, 4, 5].map(node))
  const worked: unknown[] = []
  const log = { ...silent, info: (...line: unknown[]) => void worked.push(line) }
  await Promise.all(nodes.map((database) => migrate({ database, log })))
  t.equal(worked.length, 1)
  const [db] = nodes
  t.same(await db?.query('select * from atelier.sessions'), [])
  const files = await readdir(new URL('../../src/database/migrations', import.meta.url))
  t.same(
    await db?.query('select name from atelier.migrations order by name'),
    files.toSorted().map((file) => ({ name: parse(file).name })),
  )
})

t.test('a migration that Postgres ends for a deadlock runs again', async (t) => {
  const { connection: source } = await database(t, 'empty')
  const db = await connectDatabase({ source, applicationName: 'atelier test', log: silent })
  t.teardown(() => db.close())
  await db.query('create sequence public.changes')
  await db.query(`create function public.deadlock() returns event_trigger language plpgsql as $$
    begin if nextval('public.changes') = 10 then raise deadlock_detected; end if; end $$`)
  await db.query(
    'create event trigger deadlock on ddl_command_start execute function public.deadlock()',
  )
  await migrate({ database: db, log: silent })
  t.strictSame(await db.query('select * from atelier.sessions'), [])
})

t.test('a later start changes nothing and needs no write access', async (t) => {
  const db = await node()
  await db.query(`alter database atelier set default_transaction_read_only = on`)
  t.teardown(() => db.query(`alter database atelier reset default_transaction_read_only`))
  await t.resolves(migrate({ database: await node(), log: silent }))
})

t.test('a node can start if a newer Atelier has only added to the schema', async (t) => {
  const db = await node()
  const applied = (name: string) =>
    db.query(`insert into atelier.migrations (name, run_on) values ('${name}', now())`)
  await applied('9997_future')
  await t.resolves(migrate({ database: db, log: silent }))
  await applied('9998_contract-0013_no-old-scopes')
  await t.resolves(
    migrate({ database: db, log: silent }),
    'this version does not use what the migration removed',
  )
  await applied('9999_contract-9997_no-old-future')
  await t.rejects(migrate({ database: db, log: silent }), /newer Atelier \(with 9999_contract/)
})

t.test('lists the missing migrations by name', async (t) => {
  t.same(missingMigrations(['1', '2', '3'], ['1']), ['2', '3'])
  t.same(missingMigrations(['1'], ['1']), [])
  t.same(missingMigrations(['1', '2'], ['1', '2', '3']), [])
})
