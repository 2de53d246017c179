import { readdirSync, readFileSync } from 'node:fs'
import t from 'tap'
import { PostgresSessionStore } from '../../src/database/stores/sessions/session-store.ts'
import { olderWork } from '../../src/monitoring/doctor/sessions/older-work.ts'
import { sharedDatabase } from '../fixtures/database.ts'

const folder = new URL('../../src/database/migrations/', import.meta.url)
const file = readdirSync(folder).find((name) => name.endsWith('_current-rows.sql')) ?? ''
const SESSION = `insert into atelier.sessions (id, user_name, ide, node, reason, stop_reason, created_at)
  values ($1, 'ann', 'jupyterlab', 'n1', $2, $3, now() - $4::interval)`

t.test('a migration gives the sentences of the first releases their codes', async (t) => {
  const database = await sharedDatabase(t)
  const rows = [
    ['It did not answer within 60 seconds.', null, 'start-timeout', null],
    ['It ended before it was ready: exit code 1.', null, 'ended-early', null],
    ['No response from c7.', 'Stopped after 8 hours without use.', 'host-silent', 'limit'],
    ['It is gone.', 'Killed by an administrator.', null, 'administrator'],
  ]
  for (const [index, [reason, stop]] of rows.entries()) {
    await database.query(SESSION, [`s${index}`, reason, stop, '0 s'])
  }
  await database.query(readFileSync(new URL(file, folder), 'utf8'))
  for (const [index, [, , ...codes]] of rows.entries()) {
    const [session] = await new PostgresSessionStore({ database }).some([`s${index}`])
    t.strictSame([session?.reasonCode, session?.stopCode], codes)
  }
})

t.test('the doctor names the sessions from before the last release', async (t) => {
  const database = await sharedDatabase(t)
  const check = async () =>
    JSON.stringify(await olderWork.run({ database: async () => database } as never))
  await database.query(SESSION, ['new', null, null, '0 s'])
  t.match(await check(), 'No session or job is older')
  await database.query(SESSION, ['old', null, null, '1 year'])
  t.match(await check(), 'No session or job is older', 'as after a restore')
  await database.query(
    `update atelier.migrations set run_on = run_on - interval '2 years' where name < '0050'`,
  )
  t.match(await check(), 'has started session old of ann.')
})
