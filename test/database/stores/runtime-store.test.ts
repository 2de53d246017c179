import t from 'tap'
import { runtimeStore } from '../../../src/database/stores/sessions/runtime-store.ts'
import { sharedDatabase } from '../../fixtures/database.ts'

const db = await sharedDatabase(t)
const store = runtimeStore(db)

t.test('removes a runtime once no node has used it for 30 days', async (t) => {
  const ages = { unused: 31, recent: 29, current: 31 }
  for (const id of Object.keys(ages)) await store.noteUse(id, Buffer.from(id))
  for (const entry of Object.entries(ages)) {
    await db.query(
      'update atelier.runtimes set used_at = now() - make_interval(days => $2) where id = $1',
      entry,
    )
  }
  await store.noteUse('current', Buffer.from('current'))
  await store.noteUse('new', Buffer.from('new'))
  const kept = await Promise.all(
    Object.keys(ages).map(async (id) => (await store.get(id))?.toString()),
  )
  t.strictSame(kept, [undefined, 'recent', 'current'])
})
