import { once } from 'node:events'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import { WebSocket } from 'ws'
import { SealedHops } from '../../../src/nodes/peers/sealed-hops.ts'
import type { ApiUser, SessionResponse } from '../../fixtures/api.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { needs } from '../../fixtures/needs.ts'
import { startBalancer } from '../../fixtures/network/balancers.ts'
import { startTestCluster, type TestCluster } from '../../fixtures/cluster.ts'
import { untilSeen } from '../../fixtures/clients/cluster-view.ts'
import { echoSocket } from '../../fixtures/network/echo-socket.ts'
import { FaithfulSocket } from '../../fixtures/network/faithful-socket.ts'
import { placePlainIde, ideState } from '../../fixtures/sessions/plain-ide.ts'
import { steadyLoad } from '../../fixtures/clients/steady-load.ts'
import { until } from '../../fixtures/until.ts'

const ROUTING = { mode: 'single-node' }
/** A web app that listens on a free port. */
const APP = `require('http').createServer((_, response) => response.end('an app')).listen(0, '127.0.0.1')`

t.test('in single-node mode, the first node serves all browsers', async (t) => {
  const cluster = await startTestCluster(t, {
    nodes: 2,
    inheriting: true,
    settings: { ides: { directory: await idesWithApp(t) }, routing: ROUTING },
  })
  const { nodes } = cluster
  const first = await firstNode(cluster)
  const others = nodes.filter((node) => node !== first)
  const user = await cluster.signIn(first)
  for (const { address } of others) {
    // Other nodes learn the address of the first node shortly after it has started.
    await until(async () => (await leadsTo(user.at(address), '/')) === `${first.address}/`)
  }
  for (const { name } of nodes) await untilSeen(user, [first], name, 'alive')
  const sessions: SessionResponse[] = []
  for (const _ of nodes) sessions.push(await user.start('jupyterlab'))
  t.equal(new Set(sessions.map(({ node }) => node)).size, 2, 'there is a session on each node')
  const its = sessions.find(({ node }) => node !== first.name)
  if (its === undefined) throw new Error('all sessions are on the first node')

  await t.test('the first node serves the sessions of all nodes', async (t) => {
    for (const { node, url } of sessions) {
      t.equal((await user.fetch(`${url}api/status`)).status, 200, `a session of ${node}`)
    }
    await t.resolves(echo(user, its), 'a WebSocket')
    t.match(await firstEvent(user, `/api/v1/sessions/${its.id}/output`), /"output":/)
    const port = await until(async () => {
      const { body } = await user.request('GET', `/api/v1/sessions/${its.id}/ports`)
      return /"port":(\d+)/.exec(JSON.stringify(body))?.[1]
    })
    const app = await user.fetch(`${its.url}p/${port}/`)
    t.strictSame([app.status, await app.text()], [200, 'an app'])
  })

  await t.test('other nodes redirect browsers to the first node', async (t) => {
    const paths = ['/', '/sessions?ide=vscode', '/api/v1/sessions?limit=2', `${its.url}lab?reset`]
    for (const { address, name } of others) {
      const there = user.at(address)
      for (const path of paths) {
        t.equal(await leadsTo(there, path), first.address + path, `${path} at ${name}`)
      }
      const start = await there.request('POST', '/api/v1/sessions', { ide: 'jupyterlab' })
      t.equal(start.status, 307)
      t.equal(start.headers.get('location'), `${first.address}/api/v1/sessions`)
      t.equal(await upgradeStatus(there, `${its.url}api/events/subscribe`), 421)
    }
    for (const { address, name } of nodes) {
      for (const path of ['/health', '/ready']) {
        t.equal((await user.at(address).fetch(path)).status, 200, `${path} of ${name}`)
      }
    }
  })

  await t.test('every node refuses requests with a forged hop header', async (t) => {
    const path = `${its.url}api/status`
    const hops = new SealedHops({ key: Buffer.alloc(32, 'x'), node: first.name })
    const client = { address: '127.0.0.1', scheme: 'http' } as const
    for (const { address, name } of nodes) {
      const there = user.at(address)
      const sealed = hops.seal({ method: 'GET', url: path }, { session: its.id, to: name, client })
      for (const hop of ['', 'x', sealed]) {
        const headers = { 'x-atelier-hop': hop }
        for (const asked of [path, '/api/v1/sessions', '/api/v1/nodes', '/']) {
          const answer = await there.fetch(asked, { headers })
          t.equal(answer.status, 403, `${asked} at ${name}`)
          const { error } = (await answer.json()) as { error: { code: string } }
          t.equal(error.code, 'HOP_REFUSED')
          t.equal(answer.headers.get('set-cookie'), null)
        }
        t.equal(await upgradeStatus(there, `${its.url}api/events/subscribe`, headers), 403)
      }
    }
  })

  await t.test(
    'routing.direct allows administrators to use the own address of a node',
    async (t) => {
      const direct = await cluster.add('node-3', { routing: { ...ROUTING, direct: true } })
      await direct.revive()
      const there = user.at(direct.address)
      for (const path of ['/', '/api/v1/nodes', `${its.url}api/status`]) {
        t.equal((await there.fetch(path)).status, 200, path)
      }
      await t.resolves(echo(there, its), 'a WebSocket')
      t.equal(await direct.stop(), 0)
    },
  )

  await t.test(
    'behind nginx, no request fails when a node is killed',
    needs('nginx'),
    async (t) => {
      const { host } = new URL(first.address)
      const there = user.at(await startBalancer(t, 'nginx-single-node', [host, host]))
      const sockets = sessions.map(
        ({ url }) => new FaithfulSocket({ user: there, path: `${url}api/echo` }),
      )
      for (const socket of sockets) socket.start(t)
      const allOpen = () => sockets.every(({ isOpen }) => isOpen)
      await until(allOpen)
      const before = await Promise.all(sessions.map((session) => ideState(there, session)))

      // The load uses no session of the other node, because those are unavailable while that node is down.
      const own = sessions.find(({ node }) => node === first.name)
      const paths = ['/', '/api/v1/sessions', `${own?.url}api/status`]
      const load = steadyLoad(t, {
        perSecond: 10,
        headers: { cookie: there.cookie },
        next: (count) => ({ method: 'GET', url: there.address + paths[count % paths.length] }),
      })
      for (const node of [...others, first]) {
        const { answered } = load
        await until(() => load.answered > answered + 10)
        await node.kill()
        await node.start()
        await until(allOpen)
      }
      await load.stop()
      t.strictSame(load.failures.slice(0, 5), [], 'no request failed')
      t.comment(`${load.answered} requests, the slowest ${load.slowest.toFixed(0)} ms`)
      const after = await Promise.all(sessions.map((session) => ideState(there, session)))
      t.strictSame(after, before, 'the sessions are the same')
    },
  )
})

/** Creates a folder of IDEs with a fake JupyterLab that also starts the web app. */
async function idesWithApp(t: Test): Promise<string> {
  const folder = await placePlainIde(await dataDirectory(t))
  const node = `"${process.execPath}"`
  const script = `#!/bin/sh\necho it starts\n${node} -e "${APP}" &\nexec ${node} "${folder}/ide.mjs"\n`
  await writeFile(join(folder, 'jupyter/venv/bin/jupyter-lab'), script)
  return folder
}

/** Sends a message to the session over a WebSocket and waits for the echo. */
async function echo(user: ApiUser, session: SessionResponse): Promise<void> {
  const socket = await echoSocket(user, session)
  await socket.echo('here')
  socket.close()
}

/** Returns the node that joined the cluster first, according to the database. */
async function firstNode({ db, nodes }: TestCluster) {
  const [row] = await db.query<{ name: string }>(
    'select name from atelier.nodes order by joined_at, name limit 1',
  )
  const found = nodes.find(({ name }) => name === row?.name)
  if (found === undefined) throw new Error('the first node was not found')
  return found
}

/** Returns the address to which a request for this path is redirected, or null without a redirect. */
async function leadsTo(user: ApiUser, path: string): Promise<string | null> {
  const { status, headers } = await user.fetch(path)
  return status === 307 ? headers.get('location') : null
}

async function upgradeStatus(user: ApiUser, path: string, headers = {}): Promise<unknown> {
  const socket = new WebSocket(user.address.replace('http', 'ws') + path, {
    headers: { cookie: user.cookie, origin: user.address, ...headers },
  })
  socket.on('error', () => undefined)
  const [, response] = await once(socket, 'unexpected-response')
  socket.terminate()
  return response.statusCode
}

/** Returns the data of the first event of a stream and closes the stream. */
async function firstEvent(user: ApiUser, path: string): Promise<string> {
  const leave = new AbortController()
  const { body } = await user.fetch(path, { signal: leave.signal })
  let text = ''
  for await (const chunk of body?.pipeThrough(new TextDecoderStream()) ?? []) {
    text += chunk
    const [, data] = /^data: (.*)\n/m.exec(text) ?? []
    if (data !== undefined) return data
  }
  throw new Error(`the stream ended without an event: ${text}`)
}
