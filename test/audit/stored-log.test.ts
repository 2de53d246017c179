import { appendFileSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import type { AuditStore } from '../../src/audit/audit-store.ts'
import { PostgresAuditStore, recordCommand } from '../../src/database/stores/audit/audit-store.ts'
import { databaseAway, sharedDatabase } from '../fixtures/database.ts'
import { strictly } from '../fixtures/strictly.ts'
import { auditNode, entriesOf, problemsOf } from './fixtures.ts'

const signIn = (user: string) => ({ action: 'sign-in.accepted', user }) as const

t.test('nodes that write at once build one chain, with each entry once', async (t) => {
  const db = await sharedDatabase(t)
  const nodes = await Promise.all(['a', 'b', 'c'].map((node) => auditNode(t, db, { node })))
  const users = await Promise.all(
    nodes.map(async ({ audit }, index) => {
      const own = Array.from({ length: 8 }, (_, round) => `user-${index}-${round}`)
      for (const user of own) {
        audit.record(signIn(user))
        await recordCommand(db, { action: 'user.locked', user })
        await audit.run()
      }
      return [...own, ...own]
    }),
  )
  const entries = await entriesOf(db)
  t.strictSame(entries.map(({ user }) => String(user)).toSorted(), users.flat().toSorted())
  t.strictSame(await problemsOf(db), [])
  const logged = nodes.flatMap((node) => node.logged)
  t.strictSame(
    logged.toSorted((a, b) => Number(a.number) - Number(b.number)),
    entries,
    'the logs of the nodes have the same entries',
  )
})

t.test('entries wait for the database, also across a kill, and keep their time', async (t) => {
  const db = await sharedDatabase(t)
  const at = new Date('2026-03-01T10:00:00.123Z')
  const killed = await auditNode(t, databaseAway(t), { now: () => at })
  killed.audit.record(signIn('ann'))
  await t.rejects(killed.audit.run(), { code: 'DATABASE_UNAVAILABLE' })
  const { directory } = killed
  const files = () => readdirSync(directory).filter((file) => file.endsWith('.jsonl'))
  for (const file of files()) appendFileSync(join(directory, file), '\n{"id": "cut by a cra')
  await (await auditNode(t, db, { directory })).audit.run()
  t.match(await entriesOf(db), strictly([{ user: 'ann', at: at.toISOString() }]))
  t.strictSame(files(), [])
})

t.test('an entry whose confirmation is lost is stored once', async (t) => {
  const db = await sharedDatabase(t)
  const real = new PostgresAuditStore({ database: db })
  const store: Pick<AuditStore, 'end' | 'append'> = {
    end: (wanted) => real.end(wanted),
    append: (entries) => real.append(entries).then(() => Promise.reject(new Error('lost'))),
  }
  const { audit, directory } = await auditNode(t, db, { store })
  audit.record(signIn('ann'))
  await t.rejects(audit.run(), /lost/)
  const again = await auditNode(t, db, { directory })
  await again.audit.run()
  t.match(await entriesOf(db), strictly([{ user: 'ann' }]))
  t.match(again.logged, strictly([{ number: 1 }]), 'it still reaches the log')
})

t.test('any text is stored as text, and keeps its hash', async (t) => {
  const db = await sharedDatabase(t)
  const { audit } = await auditNode(t, db)
  const text = 'a\0b\r\n"\\u0000\u001b[2J\ud800 🚀 \'); --'
  const kept = 'a\uFFFDb\r\n"\\u0000\u001b[2J\uFFFD 🚀 \'); --'
  const long = `${'x'.repeat(4095)}🚀 and more`
  const details = { [text]: text, list: [text], long, 10: 1e21, 9: 0.1, none: undefined }
  audit.record({ action: 'file.uploaded', user: text, details })
  await recordCommand(db, { action: 'admin.command', user: text, details })
  await audit.run()
  const stored = {
    [kept]: kept,
    list: [kept],
    long: `${'x'.repeat(4095)}\uFFFD…`,
    10: 1e21,
    9: 0.1,
  }
  t.strictSame(
    (await entriesOf(db, { user: text })).map((entry) => [
      entry.user,
      { ...entry.details, loginUid: 0 },
    ]),
    [0, 1].map(() => [kept, { ...stored, loginUid: 0 }]),
  )
  t.strictSame(await problemsOf(db), [])
})
