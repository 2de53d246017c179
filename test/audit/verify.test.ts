import t, { type Test } from 'tap'
import { chainKey } from '../../src/audit/chain.ts'
import { PruneAudit } from '../../src/audit/prune-audit.ts'
import { ClusterKey } from '../../src/auth/cluster-key.ts'
import { sharedDatabase } from '../fixtures/database.ts'
import { silent } from '../fixtures/silent-log.ts'
import { auditNode, entriesOf, KEY, problemsOf, tamper } from './fixtures.ts'

const LOG = 'atelier.audit_log'
const DAY_MS = 86_400_000
const db = await sharedDatabase(t)

/** Replaces the chain with six entries: one of each of the last six days. */
async function sixEntries(t: Test) {
  await tamper(db, `delete from ${LOG}`)
  let age = 5
  const node = await auditNode(t, db, { now: () => new Date(Date.now() - age * DAY_MS) })
  for (; age >= 0; age--) {
    node.audit.record({ action: 'sign-in.accepted', user: 'ann', details: { method: 'pam' } })
    await node.audit.run()
  }
  age = 0
  const prune = (days: number) =>
    new PruneAudit({ ...node, node: 'n1', key: KEY, log: silent, days: () => days }).run()
  return { ...node, prune }
}

const numbers = async () => (await entriesOf(db)).map(({ number }) => number)
const shifted = (by: number, where: string) =>
  `update ${LOG} set number = number + 100 where ${where};
   update ${LOG} set number = number - 100 + ${by} where number > 100`

t.test('the database refuses to change or delete entries', async (t) => {
  await sixEntries(t)
  for (const sql of [
    `update ${LOG} set user_name = 'bob'`,
    `delete from ${LOG} where number = 1`,
    `delete from ${LOG} where number = 6`,
    `truncate ${LOG}`,
  ]) {
    await t.rejects(db.query(sql), /append-only/, sql)
  }
  t.strictSame(await problemsOf(db), [])
})

t.test('a check names the entries that were tampered with', async (t) => {
  const changes = [
    `id = gen_random_uuid()`,
    `at = at + interval '1 ms'`,
    `stored_at = 'infinity'`,
    `node = null`,
    `action = 'sign-in.refused'`,
    `user_name = 'bob'`,
    `actor = 'bob'`,
    `address = '::1'`,
    `details = '{"method": "link"}'`,
    `previous = ''`,
    `hash = ''`,
  ]
  const cases: (readonly [sql: string, problems: readonly string[]])[] = [
    ...changes.map((set) => [`update ${LOG} set ${set} where number = 3`, ['changed 3']] as const),
    [`delete from ${LOG} where number in (3, 4)`, ['removed 3-4']],
    [`delete from ${LOG} where number = 1`, ['removed 1']],
    [`delete from ${LOG} where number = 3; ${shifted(-1, 'number > 3')}`, ['moved 3-5']],
    [
      `update ${LOG} set number = 107 - number where number in (3, 4); ${shifted(0, 'false')}`,
      ['moved 3-4'],
    ],
    [
      `${shifted(1, 'number > 2')}; insert into ${LOG} select 3, gen_random_uuid(), at, stored_at, node, action,
         'eve', actor, address, details, key, hash, md5(hash) from ${LOG} where number = 2`,
      ['changed 3', 'moved 4-7'],
    ],
  ]
  await sixEntries(t)
  await db.query(`create table atelier.sound as table ${LOG}`)
  for (const [sql, problems] of cases) {
    await tamper(db, `delete from ${LOG}; insert into ${LOG} table atelier.sound; ${sql}`)
    t.strictSame(await problemsOf(db), problems, sql)
  }
  await sixEntries(t)
  await tamper(
    db,
    `delete from ${LOG} where number = 6; insert into ${LOG} select * from atelier.sound where number = 6`,
  )
  t.strictSame(await problemsOf(db), ['unlinked 6'], 'a genuine entry of another chain')
})

t.test('an anchor and the next run of a node reveal a removed end', async (t) => {
  const { directory } = await sixEntries(t)
  const anchors = (await entriesOf(db)).slice(-1)
  t.strictSame(await problemsOf(db, { anchors }), [])
  await tamper(db, `delete from ${LOG} where number > 4`)
  t.strictSame(await problemsOf(db, { anchors }), ['removed 5-6'])
  const { audit } = await auditNode(t, db, { directory })
  await audit.run()
  audit.record({ action: 'sign-in.accepted' })
  await audit.run()
  t.strictSame(await problemsOf(db), ['cut 5'])
  t.strictSame(await problemsOf(db, { anchors }), ['cut 5', 'anchor 6'])
  t.strictSame(await problemsOf(db, { after: 5 }), [], 'a check can begin after a known fault')
})

t.test('entries of an earlier cluster key need that key', async (t) => {
  await sixEntries(t)
  const key = chainKey(new ClusterKey(Buffer.alloc(32, 2)))
  const { audit } = await auditNode(t, db, { key })
  audit.record({ action: 'sign-in.accepted' })
  await audit.run()
  t.strictSame(await problemsOf(db, { keys: [key] }), ['other-key 1-6'])
  t.strictSame(await problemsOf(db, { keys: [key, KEY] }), [])
})

t.test('retention deletes old entries, and leaves a sound chain', async (t) => {
  const { prune, spool, audit } = await sixEntries(t)
  const [first] = await entriesOf(db)
  await prune(0)
  t.equal((await numbers()).length, 6, '0 keeps all entries')
  await Promise.all([prune(3), prune(3)])
  t.strictSame(await numbers(), [3, 4, 5, 6, 7])
  spool.saw(first)
  await audit.run()
  t.strictSame(await problemsOf(db), [], 'also for a node that was away since then')
  await t.rejects(db.query(`delete from ${LOG} where number = 3`), /append-only/)
  await tamper(db, `delete from ${LOG} where number = 3`)
  t.strictSame(await problemsOf(db), ['removed 3'])
})

t.test('access to the database cannot disguise a deletion as retention', async (t) => {
  const { prune, audit } = await sixEntries(t)
  await tamper(db, `update ${LOG} set stored_at = '2001-01-01' where number = 5`)
  await prune(30)
  t.equal((await numbers()).length, 6, 'by a changed time')
  await db.query(`select atelier.audit('audit.pruned', null, '{"through": 5}')`)
  await audit.run()
  await t.rejects(db.query(`delete from ${LOG} where number <= 5`), /append-only/)
  await tamper(db, `delete from ${LOG} where number <= 5`)
  t.strictSame(await problemsOf(db), ['removed 1-5'], 'by an entry in the inbox')
})
