import t from 'tap'
import { freePorts } from '../../../src/supervisor/start-cluster.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { database, migrated } from '../../fixtures/database.ts'
import { needs } from '../../fixtures/needs.ts'
import { overTcp, pgbouncer } from '../../fixtures/postgres/pgbouncer.ts'
import { doctor, examined } from '../../monitoring/doctor/doctor.ts'

t.test('problems with a real Postgres', async (t) => {
  const server = await database(t)
  const db = await migrated(t, server)
  const directory = await dataDirectory(t)
  const url = new URL(await overTcp(t, server))
  const keys = (wanted: URL | string) => ({
    'database.url': String(wanted),
    'data.directory': directory,
  })
  const examine = (wanted: URL | string, only = ['database']) => examined(only, keys(wanted))
  const changed = (change: (url: URL) => void) => {
    const other = new URL(url)
    change(other)
    return other
  }

  t.test('a healthy database passes all checks', async (t) => {
    const { failed, checks } = await examine(url)
    t.strictSame(failed, [])
    t.notOk(checks.some(({ result }) => result === 'skipped'))
  })

  t.test('a port without a server', async (t) => {
    const [port = 0] = await freePorts('127.0.0.1', 1, 0)
    const found = await examine(changed((other) => (other.port = String(port))))
    t.match(
      found.of('database'),
      /^failed: Cannot connect to the database \(ECONNREFUSED.* Start Postgres, and make it listen /,
    )
    t.match(found.of('database-rights'), /^skipped: .*see the check "database"/)
  })

  t.test('an unknown host name', async (t) => {
    const found = await examine(changed((other) => (other.hostname = 'no-such-host.invalid')))
    t.match(found.of('database'), /^failed: .* Correct the host in database\.url/)
  })

  t.test('a wrong password, which is not printed', async (t) => {
    const found = await examine(changed((other) => (other.password = 'not-this-one')))
    t.match(found.of('database'), /^failed: .*28P01.* Correct user and password in database\.url/)
    t.notMatch(found.of('database'), 'not-this-one')
  })

  t.test('a missing database', async (t) => {
    const found = await examine(changed((other) => (other.pathname = '/missing')))
    t.match(found.of('database'), /^failed: .*3D000.* createdb /)
  })

  t.test('a role that does not own the tables', async (t) => {
    await db.query(`create role guest login password 'guest'`)
    const guest = changed((other) => {
      other.username = 'guest'
      other.password = 'guest'
    })
    const found = await examine(guest)
    t.match(
      found.of('database-rights'),
      /^failed: \d+ tables of Atelier do not belong to the role guest/,
    )
    t.match(found.of('database-rights'), /reassign owned by OLD_ROLE to guest/)
  })

  t.test('a read-only database', async (t) => {
    await db.query(`create role reader superuser login password 'reader'`)
    await db.query(`alter role reader set default_transaction_read_only = on`)
    const reader = changed((other) => {
      other.username = 'reader'
      other.password = 'reader'
    })
    const found = await examine(reader, ['database-rights'])
    t.match(found.of('database-rights'), /^failed: The database \w+ is read-only\. .* primary/)
  })

  t.test('too few connections, and a timeout for idle connections', async (t) => {
    await db.query(`create role few login password 'few' connection limit 8`)
    const few = changed((other) => {
      other.username = 'few'
      other.password = 'few'
    })
    const found = await examine(few, ['database-settings'])
    t.match(
      found.of('database-settings'),
      /^failed: Postgres allows 8 connections, but 1 node may need \d+\. Set max_connections/,
    )
    await db.query(`create role idle login password 'idle'`)
    await db.query(`alter role idle set idle_session_timeout = '30s'`)
    const idle = changed((other) => {
      other.username = 'idle'
      other.password = 'idle'
    })
    const cut = await examine(idle, ['database-settings'])
    t.match(
      cut.of('database-settings'),
      /^warning: Postgres closes connections that are idle for 30s/,
    )
  })

  t.test('a wrong clock', needs('faketime'), async (t) => {
    const byClock = (shift: string) =>
      doctor(['--only', 'clock'], keys(url), ['faketime', '-m', '-f', shift])
    const ahead = await byClock('+90s')
    t.match(
      ahead.of('clock'),
      /^failed: The clock of this server is (89|90)\.\d s ahead of the database's/,
    )
    t.match(ahead.of('clock'), /timedatectl set-ntp true/)
    const behind = await byClock('-10s')
    t.match(behind.of('clock'), /^warning: The clock of this server is .* s behind the database's/)
  })

  t.test('PgBouncer in transaction mode', needs('pgbouncer'), async (t) => {
    const lent = await pgbouncer(t, url, 'transaction')
    const found = await examine(lent, ['database-hints'])
    t.match(found.of('database-hints'), /^failed: .*LISTEN.* pool_mode = session/)
    const kept = await pgbouncer(t, url, 'session')
    t.match((await examine(kept, ['database-hints'])).of('database-hints'), /^ok: /)
  })

  const leftBehind = await db.query(
    `select relname from pg_class where relname like 'doctor%' and relnamespace = 'atelier'::regnamespace`,
  )
  t.strictSame(leftBehind, [], 'no table is left behind')
})
