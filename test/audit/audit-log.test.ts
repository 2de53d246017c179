import { appendFileSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import { type AuditEntry, waitingEntry } from '../../src/audit/audit-entry.ts'
import { AuditLog } from '../../src/audit/audit-log.ts'
import { REFUSALS_AN_HOUR, USES_AN_HOUR } from '../../src/audit/entry-limit.ts'
import { Spool } from '../../src/audit/spool.ts'
import { logFields } from '../fixtures/log-fields.ts'
import { strictly } from '../fixtures/strictly.ts'
import { FORGED_KEY, KEY, MemoryChain, NOW, pruned, signIn } from './memory-chain.ts'

const MINUTE = 60_000

type Changes = Partial<ConstructorParameters<typeof AuditLog>[0]>

/** Returns a node with its disk and database. Each call of `start` is a new process after a kill. */
function nodeOf(t: Test) {
  const directory = mkdtempSync(join(tmpdir(), 'audit-'))
  t.teardown(() => rmSync(directory, { recursive: true, force: true }))
  const store = new MemoryChain()
  const { log, logged } = logFields()
  const state = { now: NOW.getTime(), hints: 0 }
  const start = (changes: Changes = {}) => {
    const spool = new Spool({ directory, log })
    spool.load()
    const [now, hint] = [() => new Date(state.now), () => void state.hints++]
    return new AuditLog({ node: 'n1', key: KEY, store, spool, log, now, hint, ...changes })
  }
  const named = ({ user, action }: AuditEntry) => user ?? action
  return {
    directory,
    store,
    logged,
    state,
    start,
    stored: () => store.entries.map(named),
    inLog: () => logged.info.map(({ audit }) => named(audit as AuditEntry)),
    files: () => readdirSync(directory).map((file) => join(directory, file)),
  }
}

t.test('events of the node and of the inbox are stored and logged in order of time', async (t) => {
  const { store, state, logged, start, stored, inLog } = nodeOf(t)
  const audit = start()
  audit.record(signIn('ann'))
  t.equal(state.hints, 1, 'without waiting for the next period')
  store.inbox = [waitingEntry(signIn('bob'), null, new Date(state.now + 1))]
  state.now += 2
  audit.record(signIn('cid'))
  await audit.run()
  t.strictSame(stored(), ['ann', 'bob', 'cid'])
  t.strictSame(inLog(), stored())
  await start().run()
  t.equal(stored().length, 3, 'a restart repeats nothing')
  t.strictSame([logged.warn, logged.error], [[], []])
})

t.test('one run empties an inbox that the database returns in parts', async (t) => {
  const { store, start, stored } = nodeOf(t)
  store.inbox = ['ann', 'bob'].map((user) => waitingEntry(signIn(user), null, NOW))
  const end = store.end.bind(store)
  store.end = async (wanted) => ({ ...(await end(wanted)), inbox: store.inbox.slice(0, 1) })
  await start().run()
  t.strictSame(stored(), ['ann', 'bob'])
})

t.test('an event that happens while others are being stored is not lost', async (t) => {
  const { store, start, stored } = nodeOf(t)
  const audit = start()
  const append = store.append.bind(store)
  store.append = async (entries) => {
    if (store.entries.length === 0) audit.record(signIn('bob'))
    return append(entries)
  }
  audit.record(signIn('ann'))
  await audit.run()
  t.strictSame(stored(), ['ann', 'bob'])
})

t.test('a node retries if another node has continued the chain first', async (t) => {
  const { store, start, stored, inLog } = nodeOf(t)
  const audit = start()
  audit.record(signIn('ann'))
  const running = audit.run()
  store.add(signIn('bob'))
  await running
  t.strictSame(stored(), ['bob', 'ann'])
  t.strictSame(inLog(), ['ann'])
})

t.test('entries whose confirmation is lost are stored and logged once', async (t) => {
  const { store, start, stored, inLog } = nodeOf(t)
  const append = store.append.bind(store)
  store.append = (entries) => append(entries).then(() => Promise.reject(new Error('lost')))
  const audit = start()
  for (const user of ['ann', 'bob']) audit.record(signIn(user))
  await t.rejects(audit.run(), /lost/)
  store.append = append
  await audit.run()
  for (const user of ['cid', 'dan']) {
    audit.record(signIn(user))
    await audit.run()
  }
  t.strictSame(stored(), ['ann', 'bob', 'cid', 'dan'])
  t.strictSame(inLog(), stored())
})

t.test('waiting entries outlast a kill, in files that only Atelier can read', async (t) => {
  const { directory, state, store, start, stored, files } = nodeOf(t)
  const killed = start()
  const details = { text: 'é', count: 1, isNew: true, none: null, list: ['a'] }
  killed.record({ ...signIn('ann'), details })
  for (const file of files()) appendFileSync(file, '\n{"id": "cut by a full di')
  killed.record(signIn('bob'))
  state.now += 1
  start().record(signIn('cid'))
  writeFileSync(join(directory, 'notes'), '', { mode: 0o600 })
  const modes = () => files().map((file) => statSync(file).mode & 0o777)
  t.strictSame(modes(), [0o600, 0o600, 0o600])
  await start().run()
  t.strictSame(stored(), ['ann', 'bob', 'cid'])
  t.strictSame(store.entries[0]?.details, details)
  t.strictSame(readdirSync(directory), ['last-seen.json', 'notes'])
  t.strictSame(modes(), [0o600, 0o600])
})

t.test('a long backlog is stored in batches, and a shutdown interrupts it', async (t) => {
  const { start, stored } = nodeOf(t)
  const audit = start()
  for (let count = 0; count < 1001; count++) audit.record(signIn('ann'))
  const stop = new AbortController()
  const running = audit.run(stop.signal)
  stop.abort()
  await running
  t.equal(stored().length, 500)
  await audit.stop()
  t.equal(stored().length, 1001, 'the stopping node stores the rest')
})

t.test('a node stops without the database, and stores its entries after its start', async (t) => {
  const { store, start, stored } = nodeOf(t)
  let requests = 0
  const end: MemoryChain['end'] = (wanted) =>
    requests++ === 0 ? Promise.reject(new Error('away')) : store.end(wanted)
  const audit = start({ store: { end, append: (entries) => store.append(entries) } })
  await audit.stop()
  t.equal(requests, 0, 'without entries it does not wait for the database')
  audit.record(signIn('ann'))
  await audit.stop()
  t.strictSame(stored(), [])
  await start().run()
  t.strictSame(stored(), ['ann'])
})

t.test('without its folder, a node warns and keeps entries in memory', async (t) => {
  const { directory, logged, start, stored } = nodeOf(t)
  rmSync(directory, { recursive: true })
  const audit = start()
  audit.record(signIn('ann'))
  await audit.stop()
  t.strictSame(stored(), ['ann'])
  t.strictSame(logged.warn[0], { reason: 'ENOENT', directory })
})

t.test('beyond the limit, entries are only logged, and the chain says so once', async (t) => {
  const { logged, start, stored, inLog } = nodeOf(t)
  const before = start()
  for (const user of ['a', 'b']) before.record(signIn(user))
  const audit = start({ waitingBytes: 200 })
  for (const user of ['c', 'd']) audit.record(signIn(user))
  t.strictSame(inLog(), ['c', 'd'])
  t.equal(logged.error.length, 1)
  await audit.run()
  for (const user of ['e', 'f', 'g']) audit.record(signIn(user))
  await audit.run()
  t.strictSame(stored(), ['a', 'b', 'audit.overflow', 'e', 'f', 'audit.overflow'])
})

t.test(
  'a node reports that the last entry it has seen is gone, unless retention took it',
  async (t) => {
    const later = (chain: MemoryChain) => chain.add(signIn('cid'))
    const cases: readonly (readonly [string, (chain: MemoryChain) => unknown, boolean])[] = [
      ['nothing has changed', () => undefined, false],
      ['the chain has grown', later, false],
      ['retention', (chain) => later(chain).add(pruned(2)).remove(1, 2), false],
      ['the end is removed', (chain) => chain.remove(2), true],
      ['all entries are removed', (chain) => chain.remove(1, 2), true],
      ['the end is replaced', (chain) => later(chain.remove(2)), true],
      ['retention of older entries', (chain) => chain.add(pruned(1)).remove(1, 2), true],
      ['forged retention', (chain) => chain.add(pruned(2), { key: FORGED_KEY }).remove(1, 2), true],
      [
        'retention from the inbox',
        (chain) => chain.add(pruned(2), { node: null }).remove(1, 2),
        true,
      ],
    ]
    for (const [what, tamper, isCut] of cases) {
      const { store, logged, start } = nodeOf(t)
      const audit = start()
      for (const user of ['ann', 'bob']) {
        audit.record(signIn(user))
        await audit.run()
      }
      const seen = { number: 2, hash: store.entries[1]?.hash }
      tamper(store)
      await start().run()
      const cuts = store.entries.filter(({ action }) => action === 'audit.cut')
      const wanted = isCut ? [seen] : []
      t.strictSame([cuts.map(({ details }) => details), logged.error], [wanted, wanted], what)
    }
  },
)

t.test('a node also watches the entries of other nodes, and its last before a stop', async (t) => {
  const { store, start, stored } = nodeOf(t)
  const audit = start()
  store.add(signIn('ann')).add(signIn('bob'))
  await audit.run()
  store.remove(2)
  await audit.run()
  t.strictSame(stored(), ['ann', 'audit.cut'])
  audit.record(signIn('cid'))
  await audit.stop()
  store.remove(3)
  await start().run()
  t.strictSame(stored(), ['ann', 'audit.cut', 'audit.cut'])
})

function refuse(audit: AuditLog, times: number, user: (index: number) => string | null): void {
  for (let index = 0; index < times; index++) {
    audit.record({ action: 'sign-in.refused', user: user(index) })
  }
}

t.test('a flood of refused sign-ins is counted, and hides no other user or event', async (t) => {
  const { store, state, start, stored } = nodeOf(t)
  const { all, ofUser } = REFUSALS_AN_HOUR
  const audit = start()
  refuse(audit, all, () => null)
  refuse(audit, 1, () => 'ann')
  refuse(audit, all, (index) => `user-${index}`)
  audit.record(signIn('bob'))
  state.now += MINUTE - 1
  await audit.run()
  t.strictSame([stored().length, stored()[ofUser], stored().at(-1)], [all + 1, 'ann', 'bob'])
  state.now += 1
  await audit.run()
  await audit.run()
  const users = Array.from({ length: 10 }, (_, index) => `user-${all - ofUser - 1 + index}`)
  const summary = { action: 'sign-in.refusals-omitted', details: { count: all + 1, users } }
  t.match(store.entries.slice(all + 1), strictly([summary]), 'a minute later')
  state.now += 59 * MINUTE
  refuse(audit, 1, () => 'cid')
  await audit.run()
  t.equal(stored().at(-1), 'cid', 'the next hour starts anew')
})

t.test('a stopping node stores the count of the refusals that it has omitted', async (t) => {
  const { store, start } = nodeOf(t)
  const audit = start()
  refuse(audit, REFUSALS_AN_HOUR.ofUser + 2, () => 'ann')
  await audit.stop()
  t.strictSame(store.entries.at(-1)?.details, { count: 2, users: ['ann'] })
})

t.test('each action that clients can repeat has its own limit for each actor', async (t) => {
  const { store, start } = nodeOf(t)
  const audit = start()
  for (const [action, { ofUser }] of [
    ['session.refused', REFUSALS_AN_HOUR],
    ['token.refused', REFUSALS_AN_HOUR],
    ['file.deleted', USES_AN_HOUR],
  ] as const) {
    const before = store.entries.length
    for (let index = 0; index < ofUser + 2; index++)
      audit.record({ action, user: 'ann', actor: 'eve' })
    audit.record({ action, user: 'ann', actor: 'bob' })
    await audit.stop()
    t.equal(store.entries.length - before, ofUser + 2, action)
    t.match(
      store.entries.slice(-2),
      strictly([
        { actor: 'bob' },
        { action: 'audit.omitted', details: { of: action, count: 2, users: ['eve'] } },
      ]),
    )
  }
})
