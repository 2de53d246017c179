import t from 'tap'
import { readSome } from '../../src/sessions/session-cache.ts'
import { GiveUpSessions } from '../../src/sessions/take-back/give-up-sessions.ts'
import { session } from '../fixtures/sessions/session.ts'
import { stoppedClock } from '../fixtures/stopped-clock.ts'
import { NODE, reconcilerWith } from './reconciler.ts'

const KNOWN = [
  session({ id: 'started' }),
  session({ id: 'restarted', epoch: 2, version: 6 }),
  session({ id: 'stopped', state: 'Stopping', desired: 'stopped', version: 4 }),
]
const ROWS = [
  session({ id: 'restarted', state: 'Stopped', version: 5 }),
  session({ id: 'stopped', state: 'Active', version: 3 }),
]
const IDS = KNOWN.map(({ id }) => id)

/** Returns a node that knows a start, a restart and a stop on NODE which the database has lost. */
async function afterFailover(node: string) {
  const { parts, store, sessionCache, logged } = reconcilerWith(KNOWN)
  store.rows.clear()
  for (const row of ROWS) store.rows.set(row.id, row)
  await readSome(IDS, parts)
  const run = (...checked: string[]) =>
    new GiveUpSessions({ ...parts, node, checks: { checked: async () => checked } }).run()
  return { parts, store, sessionCache, logged, run }
}

t.test('follows the database once the node of a session has checked it', async (t) => {
  const { store, sessionCache, logged, run } = await afterFailover('other')
  await run('other', 'third')
  t.strictSame([sessionCache.all(), logged.warn], [KNOWN, []], 'and not before')
  await run(NODE)
  t.strictSame([sessionCache.all(), sessionCache.forgotten()], [ROWS, []])
  const versions = [...store.rows.values()].map(({ version }) => version)
  t.strictSame(versions, [1006, 1004], 'above those that open pages have seen')
  t.strictSame(
    new Set(logged.warn),
    new Set(KNOWN.map(({ id, user, epoch, state }) => ({ session: id, user, epoch, state }))),
  )
})

t.test('sessions that their node has taken back stay, even without a hint', async (t) => {
  const { store, sessionCache, logged, run } = await afterFailover('other')
  const written = await Promise.all(KNOWN.map(store.takeBack))
  await run(NODE)
  t.strictSame([sessionCache.all(), logged.warn], [written, []])
})

t.test('a node does not give up its own sessions', async (t) => {
  const { sessionCache, run } = await afterFailover(NODE)
  await run(NODE)
  t.strictSame(sessionCache.forgotten().length, KNOWN.length)
})

t.test('a read that began during the wait gives up nothing', async (t) => {
  const { parts, sessionCache } = await afterFailover('other')
  const pass = stoppedClock(t)
  const reading = readSome(IDS, parts)
  pass(1)
  for (const id of IDS) sessionCache.stopWaiting(id)
  await reading
  t.strictSame(sessionCache.all(), KNOWN)
})
