import { chmod, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import t from 'tap'
import type { NodeJson } from '../../../src/api/nodes/node-json.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { untilAllSeeAll } from '../../fixtures/clients/cluster-view.ts'
import { threeOf } from '../../fixtures/clients/three-of.ts'
import { startTestCluster } from '../../fixtures/cluster.ts'
import { placePlainIde, ideState, untilIdeState } from '../../fixtures/sessions/plain-ide.ts'
import { until } from '../../fixtures/until.ts'

const directory = await dataDirectory(t)
const ides = await placePlainIde(directory)
// A stand-in for a server's power switch. It reports success once the test has ended the server.
const program = join(directory, 'fence')
const script = 'echo "$ATELIER_NODE_NAME" >> "$0.calls"; until [ -e "$0.off" ]; do sleep 0.2; done'
await writeFile(program, `#!/bin/sh\n${script}\n`, { mode: 0o755 })
await writeFile(`${program}.calls`, '')
await chmod(`${program}.calls`, 0o666)
const calls = () => readFile(`${program}.calls`, 'utf8')

const cluster = await startTestCluster(t, {
  networked: true,
  settings: {
    ides: { directory: ides },
    api: { requests_per_minute: 1_000_000 },
    cluster: { lease_seconds: 10, fence_program: program, fence_after_seconds: 1 },
  },
})
const [one, two, three] = threeOf(cluster.nodes)
const user = await cluster.signIn(one)
await untilAllSeeAll(user, cluster)
const nodeNamed = async (name: string) =>
  (await user.request<{ items: NodeJson[] }>('GET', '/api/v1/nodes')).body.items.find(
    (each) => each.name === name,
  )

await t.test('a server that has only lost its node keeps its sessions', async (t) => {
  const session = await user.start('jupyterlab', 'Active', { node: two.name })
  const before = await ideState(user, session, 'remember')
  t.match(await user.request('POST', `/api/v1/nodes/${two.name}/declare-dead`), { status: 409 })
  await two.kill()
  t.match(await until(async () => (await nodeNamed(two.name))?.fenceProblem), 'still answers')
  t.match(await user.request('POST', `/api/v1/nodes/${two.name}/declare-dead`), {
    body: { error: { message: /--force/ } },
  })
  await two.start()
  t.strictSame(await untilIdeState(user, session), before)
  t.equal(await calls(), '')
})

await t.test('the sessions of a silent server start again once it is switched off', async (t) => {
  const session = await user.start('jupyterlab', 'Active', { node: three.name })
  three.host?.unplug()
  await until(async () => (await calls()) !== '')
  await three.die()
  t.equal((await user.session(session.id)).state, 'Lost')
  await writeFile(`${program}.off`, '')
  await untilIdeState(user, session)
  t.match(await user.session(session.id), { node: /node-[12]/, resumed: /server failed/ })
  t.equal(await calls(), 'node-3\n')
  t.ok((await nodeNamed(three.name))?.deadAt)
})

await t.test('a refused namesake stays refused while the real node is stopped', async (t) => {
  const namesake = await cluster.add(two.name)
  await namesake.startInVain()
  await two.stop()
  t.match(await namesake.startInVain(), /already uses the node name[^]*already uses the node name/)
  await two.start()
})

await t.test('the sessions of a removed node start again', async (t) => {
  await until(async () => (await nodeNamed(two.name))?.state === 'alive')
  const session = await user.start('jupyterlab', 'Active', { node: two.name })
  two.host?.unplug()
  await two.die()
  await user.untilState(session.id, 'Lost')
  t.match(await user.request('DELETE', `/api/v1/nodes/${two.name}`), { status: 204 })
  await untilIdeState(user, session)
  t.equal((await user.session(session.id)).node, one.name)
})
