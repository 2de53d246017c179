import { setTimeout as delay } from 'node:timers/promises'
import t from 'tap'
import { signIn, type ApiUser } from '../../fixtures/api.ts'
import { dataDirectory, startTestAtelier } from '../../fixtures/atelier.ts'
import { TestCli } from '../../fixtures/cli.ts'
import { placePlainIde } from '../../fixtures/sessions/plain-ide.ts'
import { until } from '../../fixtures/until.ts'
import { strictly } from '../../fixtures/strictly.ts'

interface Node {
  readonly name: string
  readonly address: string
  readonly pid: number
}

t.test('three nodes and a balancer on one machine', async (t) => {
  const ides = await placePlainIde(await dataDirectory(t))
  const atelier = await startTestAtelier(t, [`ides.directory="${ides}"`, 'ides.install=false'], {
    command: ['cluster', 'start'],
  })
  const user = await signIn(atelier.signInLink)
  let id = ''

  await t.test('each node responds, both directly and behind the balancer', async (t) => {
    const nodes = latest(atelier.output())
    t.strictSame(
      nodes.map(({ name }) => name),
      ['node-1', 'node-2', 'node-3'],
    )
    t.equal(new Set([atelier.address, ...nodes.map(({ address }) => address)]).size, 4)
    for (const { address } of nodes) {
      t.equal((await fetch(`${address}/health`)).status, 200, address)
      // All nodes share one key, so a sign-in to one node is valid on all of them.
      const same = await fetch(`${address}/api/v1/me`, { headers: { cookie: user.cookie } })
      t.equal(same.status, 200)
    }
  })

  await t.test('a session is started through the balancer', async (t) => {
    const session = await user.start('jupyterlab')
    id = session.id
    t.equal(session.state, 'Active')
    const cli = new TestCli({ directory: atelier.directory })
    t.match(await cli.json('session', 'list'), strictly({ items: [{ id, state: 'Active' }] }))
  })

  await t.test('a killed node causes no errors and restarts at the same address', async (t) => {
    const [, second] = latest(atelier.output())
    if (second === undefined) throw new Error('the second node is missing')
    const isBack = () => second.pid !== pidOf(atelier.output(), second.name)
    process.kill(second.pid, 'SIGKILL')
    await until(async () => isBack() || !(await answers(second.address)))
    let asked = 0
    do {
      t.ok(await answers(atelier.address), 'the other nodes respond')
      asked++
      await delay(50)
    } while (!isBack())
    t.comment(`${asked} requests meanwhile`)
    t.equal((await fetch(`${second.address}/health`)).status, 200)
    t.match(await user.session(id), { state: 'Active' })
  })

  await t.test('a session survives a shutdown and a new start of the cluster', async (t) => {
    t.equal(await atelier.stop(), 0)
    t.match(atelier.output(), /Sessions keep running/)
    await atelier.restart()
    const again: ApiUser = await signIn(atelier.signInLink)
    t.match(await again.untilState(id, 'Active'), { id })
  })
})

/** Returns whether the server responds to a request on a new connection. */
function answers(address: string): Promise<boolean> {
  return fetch(`${address}/health`, { headers: { connection: 'close' } }).then(
    ({ ok }) => ok,
    () => false,
  )
}

/** Returns the latest address and process id of each node in the output, sorted by name. */
function latest(output: string): readonly Node[] {
  const said = output.matchAll(/(node-\d) (?:is ready|has restarted) at (\S+), process (\d+)/g)
  const nodes = new Map<string, Node>()
  for (const [, name = '', address = '', pid] of said) {
    nodes.set(name, { name, address, pid: Number(pid) })
  }
  return [...nodes.values()].sort((one, other) => one.name.localeCompare(other.name))
}

function pidOf(output: string, wanted: string): number | undefined {
  return latest(output).find(({ name }) => name === wanted)?.pid
}
