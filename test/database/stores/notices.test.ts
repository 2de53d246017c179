import t from 'tap'
import { Notices } from '../../../src/notices/notices.ts'
import { HintListener } from '../../../src/database/hints.ts'
import { PostgresNotices } from '../../../src/database/stores/notices/notices.ts'
import { sharedDatabase } from '../../fixtures/database.ts'
import { silent } from '../../fixtures/silent-log.ts'
import { until } from '../../fixtures/until.ts'
import { strictly } from '../../fixtures/strictly.ts'

const db = await sharedDatabase(t)
const store = new PostgresNotices({ database: db })
const notice = {
  text: 'Maintenance on Friday.',
  severity: 'info',
  beginsAt: null,
  endsAt: null,
  dismissible: true,
} as const

t.test('creates, changes and removes a notice, and increments its version', async (t) => {
  const created = await store.insert('a', 'root', notice)
  t.match(created, { id: 'a', text: 'Maintenance on Friday.', createdBy: 'root', version: 1 })
  t.ok(Math.abs(created.beginsAt.getTime() - Date.now()) < 60_000)
  const endsAt = new Date('2040-01-01T00:00:00Z')
  const changed = await store.update('a', { endsAt, severity: 'critical', dismissible: false })
  t.match(
    changed,
    strictly({
      ...notice,
      beginsAt: created.beginsAt,
      endsAt,
      severity: 'critical',
      dismissible: false,
      version: 2,
    }),
  )
  t.match(await store.update('a', { endsAt: null }), { endsAt: null, version: 3 })
  t.equal(await store.update('none', { text: 'x' }), undefined)
  t.equal(await store.remove('a'), true)
  t.equal(await store.remove('a'), false)
})

t.test('each node reports when a notice changes, begins or ends', async (t) => {
  let now = Date.now() + 1000
  const here = new Notices({ store, log: silent })
  const there = new Notices({ store, log: silent, now: () => now })
  let told = 0
  there.on('changed', () => void (told += 1))
  const nobody = { changed: () => undefined, resync: () => undefined }
  const hints = new HintListener({ config: db.config, log: silent })
  t.teardown(() => hints.close())
  let listening = false
  hints.listen({
    session: nobody,
    token: nobody,
    node: nobody,
    'sign-out': { ...nobody, resync: () => void (listening = true) },
    notice: there,
  })
  await until(() => listening)
  const { id } = await here.createNotice('root', notice)
  t.match(here.visible(), strictly([{ id }]))
  await until(() => told === 1)
  const soon = new Date(now + 3_600_000)
  await here.createNotice('root', {
    ...notice,
    text: 'Soon.',
    severity: 'critical',
    beginsAt: soon,
    endsAt: new Date(now + 7_200_000),
  })
  await until(async () => (await there.listNotices()).length === 2)
  await there.look()
  t.match(there.visible(), strictly([{ id }]))
  now += 3_700_000
  await until(async () => {
    there.resync()
    await there.look()
    return told === 2
  })
  t.match(
    there.visible().map(({ text }) => text),
    strictly(['Soon.', 'Maintenance on Friday.']),
    'the most severe first',
  )
  now += 3_700_000
  await there.look()
  t.equal(told, 3)
  await here.changeNotice(id, { text: 'Changed.' })
  await until(() => told === 4)
  t.match(there.visible(), strictly([{ text: 'Changed.', version: 2 }]))
  await here.removeNotice(id)
  await until(() => told === 5)
  t.strictSame(there.visible(), [])
})

t.test('rejects invalid times and unknown notices', async (t) => {
  const notices = new Notices({ store, log: silent })
  const past = { ...notice, endsAt: new Date(Date.now() - 1000) }
  await t.rejects(notices.createNotice('root', past), { code: 'BAD_REQUEST' })
  const { id } = await notices.createNotice('root', notice)
  await t.rejects(notices.changeNotice(id, { endsAt: new Date(0) }), { code: 'BAD_REQUEST' })
  await t.rejects(notices.changeNotice('none', {}), { code: 'NOTICE_NOT_FOUND' })
  await t.rejects(notices.removeNotice('none'), { code: 'NOTICE_NOT_FOUND' })
})
