import { randomBytes } from 'node:crypto'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { inspect } from 'node:util'
import t, { type Test } from 'tap'
import { connectDatabase, type Database } from '../../../src/database/connect.ts'
import { HintListener, sendHint } from '../../../src/database/hints.ts'
import { appliedMigrations, migrate } from '../../../src/database/migrate.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { TestCli } from '../../fixtures/cli.ts'
import { tcpRelay } from '../../fixtures/network/tcp-relay.ts'
import {
  configure,
  replicatedDatabase,
  socketOf,
  sql,
  urlThrough,
} from '../../fixtures/postgres/replicated-database.ts'
import { silent } from '../../fixtures/silent-log.ts'
import { until } from '../../fixtures/until.ts'
import { examined } from '../../monitoring/doctor/doctor.ts'

const pair = await replicatedDatabase(t, 'empty')
const { db, url } = pair
await db.query('create table public.notes (note text)')

const relayOf = (server: unknown) => pair.relays[server === pair.servers[0] ? 0 : 1]
const roles = (of: Database) =>
  of.servers
    .map(({ role }) => role)
    .toSorted()
    .join()
const write = (note: string) =>
  until(() => db.query('insert into public.notes values ($1)', [note]).catch(() => undefined))
const has = async (note: string) =>
  (await sql(pair.primary, `select from public.notes where note = '${note}'`)).length > 0

async function connect(t: Test): Promise<Database> {
  const other = await connectDatabase({ source: url, applicationName: 'other', log: silent })
  t.teardown(() => other.close())
  return other
}

/** Listens for hints, and returns a function that waits until a new one has arrived. */
function listen(t: Test, hints: HintListener): (id: string) => Promise<unknown> {
  const heard = new Set<string>()
  t.teardown(() => hints.close())
  hints.listen({ token: { changed: (id) => void heard.add(id), resync: () => undefined } })
  return (id) =>
    until(() => {
      sendHint(db, { kind: 'token', id })
      return heard.has(id)
    })
}

async function doctorSays(t: Test): Promise<string> {
  const keys = { 'database.url': url, 'data.directory': await dataDirectory(t) }
  return (await examined(['database'], keys)).of('database')
}

const hints = new HintListener({ config: db.config, log: silent })
db.onMove((config) => hints.moveTo(config))
const hears = listen(t, hints)

t.test('statements and hints move to a standby that is promoted while it lags', async (t) => {
  await write('replicated')
  await pair.lag()
  await write('lost')
  await pair.primary.kill()
  const refusal = await connect(t).catch((error: unknown) => error)
  t.match(refusal, {
    code: 'DATABASE_UNAVAILABLE',
    cause: { message: /no usable primary: 127\S+ fails with .*; 127\S+ is a standby$/ },
  })
  t.notMatch(inspect(refusal, { depth: 9 }), pair.primary.connection.password)
  t.match(await doctorSays(t), /^failed: .* is a standby\)\. For 127/)
  await pair.promote()
  await write('after')
  await hears('after')
  t.strictSame(
    [await has('replicated'), await has('lost'), await has('after')],
    [true, false, true],
  )
  await pair.rebuildStandby()
})

t.test('migrations, backup and restore pass over a standby that is first in the URL', async (t) => {
  t.equal(pair.standby, pair.servers[0])
  await migrate({ database: await connect(t), log: silent })
  const place = await dataDirectory(t)
  const cli = new TestCli({ directory: place })
  const key = join(place, 'cluster.key')
  await writeFile(key, randomBytes(32).toString('base64'), { mode: 0o600 })
  const on = ['--set', `database.url=${url}`, '--set', `cluster.key_file=${key}`]
  const file = join(place, 'backup.gz')
  await cli.json('backup', file, ...on)
  await db.query('drop schema atelier cascade')
  await cli.json('restore', file, ...on)
  t.not((await appliedMigrations(db)).length, 0)
  t.match(await doctorSays(t), /is a standby; 127\S+ is the primary\)/)
})

t.test('leaves a primary that has become silent, and ends its statements', async (t) => {
  const relay = relayOf(pair.primary)
  await pair.catchUp()
  relay.cut()
  const pending = t.rejects(db.query('select 1'), { code: 'DATABASE_UNAVAILABLE' })
  await pair.promote()
  await pending
  await write('silent')
  await hears('silent')
  t.ok(await has('silent'))
  await pair.rebuildStandby()
  relay.heal()
})

t.test('leaves a primary that has become read-only', async (t) => {
  await configure(pair.primary, 'default_transaction_read_only', 'on')
  await until(() => roles(db) === 'read-only,standby')
  await pair.promote()
  await write('read-only')
  await hears('read-only')
  t.ok(await has('read-only'))
  await pair.rebuildStandby()
})

t.test('leaves a former primary that still accepts changes, and never returns', async (t) => {
  await pair.promote()
  await until(() => roles(db) === 'outdated,primary')
  await write('promoted')
  await hears('promoted')
  t.ok(await has('promoted'))
  t.equal(pair.standby, pair.servers[1])
  await pair.rebuildStandby()
  await pair.promote()
  await (await connect(t)).query(`insert into public.notes values ('newcomer')`)
  t.ok(await has('newcomer'), 'a new client passes over the former primary, although it is first')
  t.match(await doctorSays(t), /^warning: .* former primary .* rebuild it as a standby/)

  // The roles are the same as after the first promotion, so only their order shows that `db` knows the second one.
  await until(() => db.servers.map(({ role }) => role).join() === 'outdated,primary')
  await pair.primary.stop()
  await until(() => roles(db) === 'away,outdated')
  await t.rejects(db.query('select 1'), { code: 'DATABASE_UNAVAILABLE' })
  await pair.primary.start()
  await write('back')
  t.ok(await has('back'))
  await pair.rebuildStandby()
})

t.test(
  'a listener leaves a standby when its only address leads to the primary again',
  async (t) => {
    // As with a name in DNS, the change affects only new connections.
    const to = { ...socketOf(pair.standby) }
    const connectionString = urlThrough(pair.primary, [await tcpRelay(t, { to })])
    const single = new HintListener({ config: { connectionString }, log: silent })
    const hearsToo = listen(t, single)
    await until(() => single.record.losses > 0)
    to.path = socketOf(pair.primary).path
    await t.resolves(hearsToo('single'))
  },
)
