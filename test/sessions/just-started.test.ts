import t from 'tap'
import { PostgresSessionStore } from '../../src/database/stores/sessions/session-store.ts'
import { sharedDatabase } from '../fixtures/database.ts'
import { sessionsOn } from '../fixtures/sessions/sessions-on.ts'

const wanted = { ide: 'vscode', name: null, python: null, r: null, profile: null } as const

t.test('a node can rename and stop a session that another node has just started', async (t) => {
  const store = new PostgresSessionStore({ database: await sharedDatabase(t) })
  const { session } = await sessionsOn(store).sessions.startSession('ann', wanted)
  const renamed = await sessionsOn(store).sessions.renameSession('ann', session.id, { name: 'new' })
  t.equal(renamed.name, 'new')
  const stopped = await sessionsOn(store).sessions.stopSession('ann', session.id, { force: false })
  t.match(stopped, { state: 'Stopping', desired: 'stopped' })
  const missing = sessionsOn(store).sessions.stopSession('bea', session.id, { force: false })
  await t.rejects(missing, { code: 'SESSION_NOT_FOUND' }, 'other users cannot stop the session')
})

t.test('every request finds a session that another node has just started', async (t) => {
  const store = new PostgresSessionStore({ database: await sharedDatabase(t) })
  const { session } = await sessionsOn(store).sessions.startSession('cid', wanted)
  const { id } = session
  t.match(await sessionsOn(store).sessions.findSession('cid', id), { id })
  t.match(await sessionsOn(store).sessions.lookUp(id), { id, user: 'cid' })
  const notLost = sessionsOn(store).sessions.restartSession('cid', id)
  await t.rejects(notLost, { code: 'SESSION_NOT_LOST' })
})

t.test('a session that was removed is not read again, however often a page asks', async (t) => {
  const store = new PostgresSessionStore({ database: await sharedDatabase(t) })
  let reads = 0
  const { sessions } = sessionsOn(store, {
    some: (ids) => {
      reads += 1
      return store.some(ids)
    },
  })
  for (let times = 0; times < 3; times++) t.equal(await sessions.lookUp('removed'), undefined)
  t.equal(reads, 1)
})
