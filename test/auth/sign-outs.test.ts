import t from 'tap'
import { type SignOut, SignOuts, type SignOutStore } from '../../src/auth/sign-outs.ts'
import { AtelierError } from '../../src/errors.ts'
import { until } from '../fixtures/until.ts'
import { settled } from './fixtures/settled.ts'

const HOUR = 3_600_000

/** A table of sign-outs in memory that can simulate an outage. */
class Table implements SignOutStore {
  readonly rows = new Map<string, SignOut>()
  readonly queries: string[] = []
  away = false

  async insert(signOut: SignOut): Promise<void> {
    this.#query(`insert ${signOut.user}`)
    this.rows.set(signOut.id, signOut)
  }

  async find(id: string): Promise<SignOut | undefined> {
    this.#query('find')
    return this.rows.get(id)
  }

  async list(seconds?: number): Promise<readonly SignOut[]> {
    this.#query(`list ${seconds ?? 'all'}`)
    return [...this.rows.values()]
  }

  #query(what: string): void {
    this.queries.push(what)
    if (this.away) throw new AtelierError('DATABASE_UNAVAILABLE')
  }
}

/** The sign-outs of two nodes that share a table and the clock `now`. */
class World {
  readonly table = new Table()
  readonly notified: string[] = []
  now = 100 * HOUR
  readonly one = this.#node('one')
  readonly two = this.#node('two')

  signIn(id: string, user = 'ann', at = this.now) {
    return { id, user, at, renewedAt: at, end: at + 30 * HOUR }
  }

  #node(name: string): SignOuts {
    return new SignOuts({
      store: this.table,
      onSignedOut: ({ id }) => void this.notified.push(`${name} ${id}`),
      now: () => this.now,
    })
  }
}

t.test('a sign-out applies immediately on its node, and on other nodes after a hint', async (t) => {
  const world = new World()
  const { one, two } = world
  const signIn = world.signIn('a')
  await one.signOut(signIn)
  t.ok(one.has(signIn))
  t.notOk(one.has(world.signIn('b')), 'another sign-in of the same user stays valid')
  t.notOk(two.has(signIn))
  two.changed('a')
  two.changed('never-was')
  await settled()
  t.ok(two.has(signIn))
  two.changed('a')
  await settled()
  t.strictSame(world.table.queries, ['insert ann', 'find', 'find', 'find'])
  t.strictSame(world.notified, ['one a', 'two a'], 'each node reports the sign-out once')
  t.match(world.table.rows.get('a'), { user: 'ann', before: null, expiresAt: signIn.end })
})

t.test('a sign-out everywhere ends all existing sign-ins, but no later ones', async (t) => {
  const world = new World()
  const { one, two } = world
  const ahead = world.signIn('by a node whose clock is ahead', 'ann', world.now + 30_000)
  const old = world.signIn('old', 'ann', world.now - HOUR)
  await one.signOutEverywhere('ann', 'all', 30 * HOUR)
  for (const signIn of [ahead, old]) t.ok(one.has(signIn), signIn.id)
  t.notOk(one.has(world.signIn('x', 'bob')))
  two.resync()
  await settled()
  t.ok(two.has(old))
  for (const node of [one, two]) {
    t.notOk(node.has(world.signIn('new', 'ann', node.beginOf('ann'))), 'a new sign-in is valid')
  }
  t.equal(one.beginOf('bob'), world.now)
  world.now += HOUR
  t.equal(one.beginOf('ann'), world.now)
  const between = world.signIn('between', 'ann', one.beginOf('ann'))
  await one.signOutEverywhere('ann', 'again', 30 * HOUR)
  t.ok(one.has(between), 'a second sign-out everywhere ends it too')
})

t.test(
  'during a database outage, a sign-out applies on its node and is stored later',
  async (t) => {
    const world = new World()
    const { one, table } = world
    t.teardown(() => one.stop())
    table.away = true
    const signIn = world.signIn('a')
    await t.rejects(one.signOut(signIn), { code: 'DATABASE_UNAVAILABLE' })
    t.ok(one.has(signIn))
    await settled()
    t.ok(table.queries.length > 1, 'the node retries')
    t.equal(table.rows.size, 0)
    table.away = false
    await until(() => table.rows.has('a'))
  },
)

t.test('reads all sign-outs after a lost connection, otherwise only recent ones', async (t) => {
  const world = new World()
  const { two, table } = world
  two.resync()
  await settled()
  two.refresh()
  await settled()
  t.strictSame(table.queries, ['list all', 'list 600'])
  await world.one.signOut(world.signIn('a'))
  await two.readAll()
  t.ok(two.has(world.signIn('a')))
})

t.test('deletes sign-outs from memory once their sign-ins have expired', async (t) => {
  const world = new World()
  const { one, table } = world
  await one.signOut(world.signIn('a'))
  await one.signOutEverywhere('ann', 'all', 30 * HOUR)
  table.rows.clear()
  const refresh = async () => {
    one.refresh()
    await settled()
  }
  await refresh()
  t.ok(one.has(world.signIn('a', 'eve')))
  world.now += 32 * HOUR
  await refresh()
  t.notOk(one.has(world.signIn('a', 'eve')))
  t.equal(one.beginOf('ann'), world.now)
})

t.test('a sign-out everywhere lasts as long as the cookies that it ends', async (t) => {
  const world = new World()
  const { one, table } = world
  const signIn = world.signIn('a')
  await one.signOutEverywhere('ann', 'all', 30 * HOUR)
  await one.readAll()
  t.strictSame(world.notified, ['one all'], 'the node reports the sign-out once')
  table.rows.clear()
  // Another node's clock may be a minute ahead at the sign-in, and a minute behind at the end.
  world.now += 30 * HOUR + 120_000
  one.refresh()
  await settled()
  t.ok(one.has(signIn))
})

t.test('repeats a failed read of all sign-outs, until the node stops', async (t) => {
  const world = new World()
  const { one, two, table } = world
  await one.signOut(world.signIn('a'))
  table.away = true
  two.resync()
  one.resync()
  await settled()
  two.refresh()
  await one.stop()
  table.away = false
  await until(() => two.has(world.signIn('a')))
  t.strictSame([...new Set(table.queries)], ['insert ann', 'list all'])
})
