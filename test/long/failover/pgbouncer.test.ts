import t from 'tap'
import { connectDatabase } from '../../../src/database/connect.ts'
import { migrate } from '../../../src/database/migrate.ts'
import { database } from '../../fixtures/database.ts'
import { needs } from '../../fixtures/needs.ts'
import { overTcp, pgbouncer } from '../../fixtures/postgres/pgbouncer.ts'
import { silent } from '../../fixtures/silent-log.ts'

t.test('the first start works through PgBouncer in session mode', needs('pgbouncer'), async (t) => {
  const server = await database(t, 'empty')
  const url = new URL(await pgbouncer(t, new URL(await overTcp(t, server)), 'session'))
  const connect = (source: URL) =>
    connectDatabase({ source: source.href, applicationName: 'atelier test', log: silent })
  const db = await connect(url)
  t.teardown(() => db.close())
  await migrate({ database: db, log: silent })
  t.same(await db.query('select * from atelier.sessions'), [])

  url.searchParams.set('lock_timeout', '5000')
  await t.rejects(connect(url), {
    name: 'ConfigError',
    message: /refuses a parameter .*lock_timeout.* ignore_startup_parameters/,
  })
})
