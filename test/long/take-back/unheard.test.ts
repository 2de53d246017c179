import { isDeepStrictEqual } from 'node:util'
import t from 'tap'
import { PostgresSessionStore } from '../../../src/database/stores/sessions/session-store.ts'
import type { ApiUser } from '../../fixtures/api.ts'
import { replicatedDatabase } from '../../fixtures/postgres/replicated-database.ts'
import { untilIdeState } from '../../fixtures/sessions/plain-ide.ts'
import { until } from '../../fixtures/until.ts'
import { startTwoNodes, stop, usedSession } from './two-nodes.ts'

async function statesAt(user: ApiUser): Promise<object> {
  const { body } = await user.request('GET', '/api/v1/sessions')
  const { items = [] } = body as { items?: readonly { id: string; state: string }[] }
  return Object.fromEntries(items.map(({ id, state }) => [id, state]))
}

t.test("a failover loses changes that the sessions' node has not heard of", async (t) => {
  const replicated = await replicatedDatabase(t)
  const settings = { cluster: { lease_seconds: 600 } }
  const { cluster, one, two, user } = await startTwoNodes(t, { replicated, settings })
  const atTwo = await cluster.signIn(two)
  const [stopped, restarted] = await Promise.all([usedSession(user, two), usedSession(user, two)])
  await stop(user, restarted)
  await replicated.lag()
  const heard = await usedSession(user, two)

  // The API would refuse to start a session on a node without its database.
  two.databases.forEach((relay) => relay.cut())
  const store = new PostgresSessionStore({ database: cluster.db })
  const rowOf = ({ id }: { id: string }) => until(async () => (await store.some([id]))[0])
  const started = await store.insert({ ...(await rowOf(heard)), id: 'unheardstart' })
  await store.restart(restarted.id, (await rowOf(restarted)).version, two.name)
  await user.request('DELETE', `/api/v1/sessions/${stopped.id}`)
  const unheard = { [started.id]: 'Starting', [restarted.id]: 'Starting', [stopped.id]: 'Stopping' }
  const before = { ...unheard, [heard.id]: 'Active' }
  await until(async () => isDeepStrictEqual(await statesAt(user), before))
  await replicated.primary.kill()
  await replicated.promote()
  two.databases.forEach((relay) => relay.heal())

  const given = () =>
    one.log().filter(({ msg }) => msg.startsWith('the database has lost a change'))
  await until(() => given().length >= 3)
  const remaining = { [restarted.id]: 'Stopped', [stopped.id]: 'Active', [heard.id]: 'Active' }
  t.strictSame(await statesAt(user), remaining)
  t.strictSame(await statesAt(atTwo), remaining)
  t.strictSame(new Set(given().map(({ session }) => session)), new Set(Object.keys(unheard)))
  for (const each of [heard, stopped]) t.strictSame(await untilIdeState(user, each), each.state)
})
