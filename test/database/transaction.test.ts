import t, { type Test } from 'tap'
import { Database, NODE_CONNECTIONS, type Transaction } from '../../src/database/connect.ts'
import { sharedDatabase } from '../fixtures/database.ts'
import { tcpRelay } from '../fixtures/network/tcp-relay.ts'
import { silent } from '../fixtures/silent-log.ts'
import { until } from '../fixtures/until.ts'

const UNAVAILABLE = { code: 'DATABASE_UNAVAILABLE' }
const INSERT = 'insert into atelier.numbers values ($1)'

/** Returns a database behind a relay, and a direct connection that watches it. */
async function stage(t: Test) {
  const direct = await sharedDatabase(t)
  await direct.query('create table atelier.numbers (number integer primary key)')
  const relay = await tcpRelay(t, { to: { path: `${direct.config.host}/.s.PGSQL.5432` } })
  const config = { ...direct.config, host: relay.host, port: relay.port }
  const database = new Database({ config, log: silent })
  t.teardown(() => database.close())
  const numbers = async (source: Transaction = direct) =>
    (await source.query('select number from atelier.numbers order by 1')).map(
      (row) => row['number'],
    )
  return { direct, relay, database, numbers }
}

t.test('others see the statements of a transaction only after its commit', async (t) => {
  const { database, numbers } = await stage(t)
  const result = await database.transaction(async (transaction) => {
    await transaction.query(INSERT, [1])
    await transaction.query(INSERT, [2])
    t.strictSame(await numbers(), [])
    return numbers(transaction)
  })
  t.strictSame(
    [result, await numbers()],
    [
      [1, 2],
      [1, 2],
    ],
  )
  t.strictSame(database.connections, { open: 1, idle: 1, waiting: 0 })
})

t.test('a failed transaction changes nothing, and leaves nothing in the pool', async (t) => {
  const { database, numbers } = await stage(t)
  const failures: [(transaction: Transaction) => Promise<unknown>, RegExp][] = [
    [(transaction) => transaction.query(INSERT, [1]), /duplicate key/],
    [() => Promise.reject(new Error('refused')), /refused/],
    [
      (transaction) => transaction.query(INSERT, [1]).catch(() => undefined),
      /a statement of the transaction has failed/,
    ],
  ]
  for (let round = 0; round < NODE_CONNECTIONS; round++) {
    for (const [fail, error] of failures) {
      const work = (transaction: Transaction) =>
        transaction.query(INSERT, [1]).then(() => fail(transaction))
      await t.rejects(database.transaction(work), error)
    }
  }
  t.strictSame(await numbers(database), [], 'also on a connection of the same pool')
  t.equal(database.failures, 0, 'the database was available')
})

t.test('a transaction accepts no statement after its end', async (t) => {
  const { database } = await stage(t)
  const ended = await database.transaction(async (transaction) => transaction)
  await t.rejects(ended.query(INSERT, [1]), /the transaction has ended/)
})

t.test(
  'a lost connection makes the database unavailable, until the next transaction',
  async (t) => {
    const cases: [what: string, words: RegExp, when: 'before' | 'after', stored: number[]][] = [
      ['at the beginning', /begin/, 'after', []],
      ['in the middle', /select 'middle'/, 'after', []],
      ['before the commit', /commit\0/, 'before', []],
      ['after the commit', /commit\0/, 'after', [1]],
    ]
    for (const [what, words, when, stored] of cases) {
      const { database, relay, numbers } = await stage(t)
      relay.trap(words, when, () => relay.reset())
      const work = (transaction: Transaction) =>
        transaction.query(INSERT, [1]).then(() => transaction.query(`select 'middle'`))
      await t.rejects(database.transaction(work), UNAVAILABLE, what)
      t.equal(database.failures, 1, 'so the node reports that hints may be missing')
      await database.transaction((transaction) => transaction.query(INSERT, [2]))
      t.strictSame(await numbers(), [...stored, 2], what)
    }
  },
)

t.test('a statement that times out ends its transaction', async (t) => {
  const { database, numbers } = await stage(t)
  const slow = database.transaction(async (transaction) => {
    await transaction.query(INSERT, [1])
    await transaction.query('set local statement_timeout = 1')
    await transaction.query('select pg_sleep(60)')
  })
  await t.rejects(slow, UNAVAILABLE)
  t.strictSame(await numbers(database), [])
})

t.test('the server frees the locks of a node that stalls in a transaction', async (t) => {
  const { database, direct, numbers } = await stage(t)
  const setting = `select setting::integer as ms from pg_settings where name = $1`
  const limitOf = async (source: Transaction, name: string) =>
    Number((await source.query(setting, [name]))[0]?.['ms'])
  const idleLimit = await database.transaction((transaction) =>
    limitOf(transaction, 'idle_in_transaction_session_timeout'),
  )
  t.ok(
    idleLimit > 0 && idleLimit < (await limitOf(database, 'statement_timeout')),
    'before waiting statements time out',
  )
  t.equal(
    await limitOf(database, 'idle_in_transaction_session_timeout'),
    0,
    'the connection keeps no setting',
  )

  const stalled = database.transaction(async (transaction) => {
    const [own] = await transaction.query('select pg_backend_pid() as pid')
    await transaction.query(INSERT, [1])
    await transaction.query('set local idle_in_transaction_session_timeout = 1')
    await direct.query(INSERT, [1])
    await until(
      async () =>
        (await direct.query('select from pg_stat_activity where pid = $1', [own?.['pid']]))
          .length === 0,
    )
    await transaction.query(INSERT, [2])
  })
  await t.rejects(stalled, UNAVAILABLE)
  t.strictSame(await numbers(database), [1])
})
