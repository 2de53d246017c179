// Servers that fail without a warning, and addresses that change their owner.
import { execa } from 'execa'
import t from 'tap'
import type { SessionResponse } from '../../fixtures/api.ts'
import type { TestNode } from '../../fixtures/cluster.ts'
import { commandOn } from '../../fixtures/network/network.ts'
import { ideState, untilIdeState } from '../../fixtures/sessions/plain-ide.ts'
import { until } from '../../fixtures/until.ts'
import { cloud } from './servers.ts'

const { cluster, user, cli, create, destroy, findNode, listNodes, fenced } = await cloud(t)
const startOn = ({ name }: TestNode) => user.start('jupyterlab', 'Active', { node: name })

/** Waits until a session of a dead server runs again, and stops it. */
async function untilResumed(session: SessionResponse): Promise<void> {
  await until(async () =>
    JSON.stringify(await user.session(session.id)).includes('restarted because its server failed'),
  )
  await untilIdeState(user, session)
  await user.request('DELETE', `/api/v1/sessions/${session.id}?force=true`)
  await user.untilState(session.id, 'Stopped')
}

let server = await create('first', 1)

await t.test(
  'a server is declared dead without force if another node has its address',
  async (t) => {
    const session = await startOn(server)
    await destroy(server)
    server = await create('second', 1)
    await user.untilState(session.id, 'Lost')
    t.match(await cli.run('node', 'declare-dead', 'first'), { code: 0 })
    await untilResumed(session)
  },
)

await t.test('fencing spares the new owner of an address, and the sessions return', async (t) => {
  const session = await startOn(server)
  await destroy(server)
  server = await create('third', 1)
  await untilResumed(session)
  t.equal(await fenced(), '')
})

await t.test('fencing still works after several dead servers, which are forgotten', async (t) => {
  const session = await startOn(server)
  await destroy(server)
  await untilResumed(session)
  t.equal(await fenced(), 'third\n')
  await until(async () => (await listNodes()).length === 1)
})

await t.test(
  'a server with the name and address of a dead one brings its sessions back',
  async (t) => {
    server = await create('fourth', 1)
    const session = await startOn(server)
    const clone = await cluster.add('fourth', {}, { host: 2, hasOwnBoot: true })
    t.match(await clone.startInVain(), /already uses the node name/)
    await destroy(server)
    await user.untilState(session.id, 'Lost')
    server = await create('fourth', 1)
    await untilResumed(session)
    t.ok(server.log().some(({ msg }) => msg.includes('replaces the one')))
  },
)

await t.test('a node whose address changes is reached at the new one', async (t) => {
  const mover = await create('mover', 2, {
    server: { host: '0.0.0.0' },
    gossip: { host: '0.0.0.0' },
  })
  const session = await startOn(mover)
  const before = await ideState(user, session, 'remember')
  const old = mover.host?.address ?? ''
  const next = old.replace(/\d+$/, '99')
  const change = `ip address del ${old}/24 dev eth0; ip address add ${next}/24 dev eth0`
  await execa('env', commandOn(mover.host, ['sh', '-ec', change]))
  await until(() => mover.log().some((line) => JSON.stringify(line).includes('has changed from')))
  await mover.stop()
  await mover.start()
  await until(async () => (await findNode('mover'))?.url.includes(next))
  t.strictSame(await untilIdeState(user, session), before)
})
