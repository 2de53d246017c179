import { readFileSync } from 'node:fs'
import { createServer, type AddressInfo } from 'node:net'
import { execa } from 'execa'
import pg from 'pg'
import t, { type Test } from 'tap'
import { ConfigError } from '../../src/config.ts'
import type { Log } from '../../src/log.ts'
import { awaitDatabase } from '../../src/database/await-database.ts'
import { assertServerFits, connectDatabase } from '../../src/database/connect.ts'
import { parseServers } from '../../src/database/servers.ts'
import { authority } from '../fixtures/network/authority.ts'
import { database } from '../fixtures/database.ts'
import { needs } from '../fixtures/needs.ts'
import { silent } from '../fixtures/silent-log.ts'
import { tcpPostgres, tlsOnlyPostgres } from '../fixtures/postgres/tcp-postgres.ts'
import { tlsDatabase } from '../fixtures/postgres/tls-database.ts'
import { until } from '../fixtures/until.ts'
import { strictly } from '../fixtures/strictly.ts'

const applicationName = 'atelier test'
const server = await database(t)

t.test('Postgres ends the connections of a server that has vanished', async (t) => {
  const { urlOf } = await tcpPostgres(t, (place) => ({
    listen_addresses: '127.0.0.1',
    hba_file: place('rules.conf', 'host all all samehost scram-sha-256\n'),
  }))
  const db = await connectDatabase({
    source: urlOf('atelier', '127.0.0.1'),
    applicationName,
    log: silent,
  })
  t.teardown(() => db.close())
  t.strictSame(await db.query('show tcp_keepalives_idle'), [{ tcp_keepalives_idle: '60' }])
})

t.test(
  'queries fail during a server outage, and the same pool works again afterwards',
  async (t) => {
    const lines: unknown[] = []
    const log: Log = { ...silent, warn: (...line: unknown[]) => void lines.push(line) }
    const db = await connectDatabase({ source: server.url, applicationName, log })
    t.teardown(() => db.close())
    const [me] = await db.query<{ name: string }>(
      `select current_setting('application_name') as name`,
    )
    t.equal(me?.name, applicationName)
    const pending = t.rejects(db.query('select pg_sleep(60)'), { code: 'DATABASE_UNAVAILABLE' })
    await Promise.all([1, 2, 3].map(() => db.query('select pg_sleep(0.1)')))
    await server.stop()
    await pending
    t.match(
      lines,
      strictly([[{ err: Error }, 'the database is unavailable; open sessions continue']]),
      'the interrupted query begins the outage, although other queries succeeded while it ran',
    )
    await t.rejects(db.query('select 1'), { code: 'DATABASE_UNAVAILABLE', status: 503 })
    await t.rejects(connectDatabase({ source: server.connection, applicationName, log }), {
      code: 'DATABASE_UNAVAILABLE',
    })
    await server.start()
    t.same(await db.query('select 1 as one'), [{ one: 1 }])
    await server.kill()
    // A backend process may still answer a query before it notices that the server was killed.
    const query = () => db.query('select 1').then(() => undefined)
    const error = await until(() => query().catch((error: unknown) => error))
    t.match(error, { code: 'DATABASE_UNAVAILABLE' })
    await server.start()
    t.same(await db.query('select 1 as one'), [{ one: 1 }])
    t.notMatch(JSON.stringify(lines), server.connection.password)
  },
)

t.test('a query that times out while others succeed is not an outage', async (t) => {
  const db = await connectDatabase({ source: server.connection, applicationName, log: silent })
  t.teardown(() => db.close())
  let hasEnded = false
  const slow = db.query('select pg_sleep(60)').finally(() => (hasEnded = true))
  await Promise.all([
    t.rejects(slow, { code: 'DATABASE_UNAVAILABLE' }),
    until(() => db.query('select 1').then(() => hasEnded)),
  ])
  t.notOk(db.isOut)
})

t.test('the caller gets the errors of the server', async (t) => {
  const db = await connectDatabase({ source: server.connection, applicationName, log: silent })
  t.teardown(() => db.close())
  await t.rejects(db.query('select nonsense'), { code: '42703' })
  await t.rejects(db.query(`do $$ begin raise sqlstate '53100'; end $$`), {
    code: 'DISK_FULL',
    status: 507,
  })
  await db.query('create table public.sessions ()')
  await t.rejects(
    db.query('select * from sessions'),
    { code: '42P01' },
    'does not use tables in the schema public',
  )
  const wrong = server.url.replace(server.connection.password, 'open-sesame')
  const refusal = await connectDatabase({ source: wrong, applicationName, log: silent }).then(
    () => new Error('the wrong password was accepted'),
    (error: Error) => error,
  )
  t.match(refusal, { code: 'DATABASE_UNAVAILABLE', cause: { code: '28P01' } })
  t.notMatch(`${refusal.stack} ${(refusal.cause as Error).stack}`, 'open-sesame')
})

t.test('a server that accepts connections but does not respond is unavailable', async (t) => {
  const sockets = new Set<{ destroy(): void }>()
  const silentServer = createServer((socket) => sockets.add(socket)).listen(0, '127.0.0.1')
  t.teardown(() => {
    for (const socket of sockets) socket.destroy()
    silentServer.close()
  })
  await new Promise((resolve) => silentServer.once('listening', resolve))
  const { port } = silentServer.address() as AddressInfo
  await t.rejects(
    connectDatabase({
      source: `postgres://me:secret@127.0.0.1:${port}/x`,
      applicationName,
      log: silent,
    }),
    { code: 'DATABASE_UNAVAILABLE' },
  )
})

function trustAsSystem(t: Test, file: string): void {
  const before = process.env['SSL_CERT_FILE']
  process.env['SSL_CERT_FILE'] = file
  t.teardown(() => {
    if (before === undefined) delete process.env['SSL_CERT_FILE']
    else process.env['SSL_CERT_FILE'] = before
  })
}

t.test(
  'reports a permanent TLS problem as a mistake in database.url and says how to fix it',
  async (t) => {
    const ca = authority(t)
    const here = await tlsDatabase(t, server, ca.sign('here', 'DNS:localhost'))
    const elsewhere = await tlsDatabase(t, server, ca.sign('elsewhere', 'DNS:db.example.org'))
    const open = async (source: string) => {
      const { signal } = new AbortController()
      const db = await awaitDatabase({ source: () => source, applicationName, log: silent, signal })
      await db.close()
    }
    const mistake = (message: RegExp) => ({ name: 'ConfigError', message })
    await t.rejects(
      open(`${here}?sslmode=require`),
      mistake(/does not trust .* sslrootcert=FILE .*uselibpqcompat=true/),
    )
    await t.resolves(open(`${here}?sslmode=require&uselibpqcompat=true`))
    await t.resolves(open(`${here}?sslmode=verify-full&sslrootcert=${ca.file}`))
    await t.rejects(
      open(`${elsewhere}?sslmode=verify-full&sslrootcert=${ca.file}`),
      mistake(/for another host .* sslmode=verify-ca/),
    )
    await t.resolves(
      open(`${elsewhere}?sslmode=verify-ca&uselibpqcompat=true&sslrootcert=${ca.file}`),
    )

    trustAsSystem(t, ca.file)
    await t.resolves(open(`${here}?sslrootcert=system&channel_binding=prefer`))
    await t.rejects(open(`${elsewhere}?sslrootcert=system`), mistake(/for another host/))

    const plain = `${server.url}&sslmode=verify-full`
    await t.rejects(
      connectDatabase({ source: plain, applicationName, log: silent }),
      mistake(/does not offer it\. Set ssl = on/),
    )
  },
)

t.test(
  'without sslmode, a connection has TLS exactly if that of psql has',
  needs('psql'),
  async (t) => {
    const files = authority(t).sign('db', 'DNS:another-name')
    const { urlOf } = await tcpPostgres(t, (place) => ({
      listen_addresses: '127.0.0.1',
      ssl: 'on',
      ssl_cert_file: place('own.pem', readFileSync(files.certificate_file)),
      ssl_key_file: place('own.key', readFileSync(files.key_file)),
      hba_file: place(
        'rules.conf',
        'host atelier all samehost scram-sha-256\nhostnossl postgres all samehost scram-sha-256\n',
      ),
    }))
    const statement = 'select ssl::text from pg_stat_ssl where pid = pg_backend_pid()'
    for (const [name, hasTls] of [
      ['atelier', 'true'],
      ['postgres', 'false'],
    ] as const) {
      const db = await connectDatabase({
        source: `${urlOf(name)}?channel_binding=prefer`,
        applicationName,
        log: silent,
      })
      const [row] = await db.query<{ ssl: string }>(statement)
      const [large] = await db.query<{ text: string }>('select $1::text as text', ['x'.repeat(5e6)])
      await db.close()
      const { stdout } = await execa('psql', ['-XAtc', statement, urlOf(name)])
      t.strictSame([row?.ssl, stdout, large?.text.length], [hasTls, hasTls, 5e6], name)
    }
  },
)

t.test('tells a server that requires TLS from one that refuses this host', async (t) => {
  const ca = authority(t)
  const client = ca.sign('client', 'DNS:client')
  const { urlOf } = await tlsOnlyPostgres(t, ca.sign('db', 'DNS:localhost'), ca.file)
  const open = (source: string) => connectDatabase({ source, applicationName, log: silent })
  const needsTls = { name: 'ConfigError', message: /accepts only TLS .* sslmode=verify-full/ }
  await t.rejects(open(`${urlOf('atelier')}?sslmode=disable`), needsTls)
  await t.rejects(
    open(`${urlOf('postgres')}?sslmode=disable`),
    needsTls,
    'with a client certificate',
  )
  await t.rejects(open(urlOf('template1')), {
    code: 'DATABASE_UNAVAILABLE',
    cause: { code: '28000' },
  })

  trustAsSystem(t, ca.file)
  const files = `sslcert=${client.certificate_file}&sslkey=${client.key_file}`
  for (const more of ['', '&sslnegotiation=direct'])
    await t.resolves(
      open(`${urlOf('postgres')}?sslmode=verify-full&${files}${more}`).then((db) => db.close()),
      'the authorities of the system count without sslrootcert',
    )
})

t.test('a node that waits for the database logs each new reason once', async (t) => {
  const reasons: unknown[] = []
  const reported: unknown[] = []
  const log: Log = { ...silent, warn: (line: object) => void reasons.push(line) }
  const nowhere = server.url.replace(server.connection.password, 'open-sesame')
  await server.stop()
  const stop = new AbortController()
  const waiting = awaitDatabase({
    source: () => nowhere,
    applicationName,
    log,
    signal: stop.signal,
    onWait: (reason) => void reported.push({ reason }),
  })
  const ended = t.rejects(waiting)
  await until(() => reasons.length > 0)
  await server.start()
  await until(() => reasons.some((line) => /28P01/.test(JSON.stringify(line))))
  stop.abort()
  await ended
  t.strictSame(reported, reasons)
  t.match(reasons[0], { reason: /ENOENT|ECONNREFUSED/ })
  t.equal(new Set(reasons.map((line) => JSON.stringify(line))).size, reasons.length)
})

t.test('rejects an unsuitable server and lists all problems', async (t) => {
  t.doesNotThrow(() => assertServerFits({ version: 140_000, encoding: 'UTF8', standby: false }))
  const faults = { version: 130_011, encoding: 'SQL_ASCII', standby: true }
  t.throws(
    () => assertServerFits(faults),
    /Postgres 13, but Atelier needs version 14.*SQL_ASCII.*standby/s,
  )
})

t.test('the error for an invalid URL does not contain the URL', async (t) => {
  for (const url of [
    'db.example.org',
    'http://me:s3cret@h/x',
    'postgres://me:s3cret@h:99999999/x',
    'postgres://me:s3cret@a,b/x?port=1,2,3',
    'postgres://me:s3cret@a,b/x?sslrootcert=/no/such/file',
  ]) {
    try {
      parseServers(url, applicationName)
      t.fail(url)
    } catch (error) {
      t.ok(error instanceof ConfigError)
      t.notMatch((error as Error).stack ?? '', 's3cret')
    }
  }
})

t.test('the URL of the built-in server matches its connection settings', async (t) => {
  const { connection, url } = server
  const { host, port, user, password, database: name } = new pg.Client(url)
  t.match({ ...connection }, { host, port, user, password, database: name })
})
