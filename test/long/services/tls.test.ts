import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { env } from 'node:process'
import { connect } from 'node:tls'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { readFileSync } from 'node:fs'
import { chmod, mkdir, readFile, writeFile } from 'node:fs/promises'
import t from 'tap'
import { Agent, request } from 'undici'
import { WebSocket } from 'ws'
import { findAccount } from '../../../src/system/accounts/accounts.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { authority } from '../../fixtures/network/authority.ts'
import { certificateOf, renew, startTestCluster, type TestNode } from '../../fixtures/cluster.ts'
import { untilSeen } from '../../fixtures/clients/cluster-view.ts'
import { echoSocket } from '../../fixtures/network/echo-socket.ts'
import { placePlainIde, ideState } from '../../fixtures/sessions/plain-ide.ts'
import { steadyRequests } from '../../fixtures/clients/steady-requests.ts'
import { until } from '../../fixtures/until.ts'

// The clients do not know the test's certificate authority. `shownAt` verifies the certificate instead.
env['NODE_TLS_REJECT_UNAUTHORIZED'] = '0'

const script = fileURLToPath(new URL('../../../dist/src/main.js', import.meta.url))

t.test('a cluster without a load balancer uses TLS for all connections', async (t) => {
  const own = authority(t)
  const folder = await dataDirectory(t)
  const ides = { directory: await placePlainIde(folder, await askingNode(folder)) }
  const cluster = await startTestCluster(t, {
    nodes: 2,
    networked: true,
    authority: own,
    settings: {
      ides,
      server: { redirect_port: 80 },
      routing: { mode: 'single-node', node: 'node-1' },
    },
  })
  const [first, second] = cluster.nodes as [TestNode, TestNode]
  const user = await cluster.signIn(first)
  t.match(user.cookie, /^__Host-atelier-/, 'the cookie is restricted to TLS')
  await untilSeen(user, [first], second.name, 'alive')
  const sessions = [await user.start('jupyterlab'), await user.start('jupyterlab')]
  const its = sessions.find(({ node }) => node === second.name)
  if (its === undefined) throw new Error('no session is on the second node')

  await t.test('sessions of the other node are reachable by request and WebSocket', async (t) => {
    t.equal((await user.fetch(`${its.url}api/status`)).status, 200)
    const socket = await echoSocket(user, its)
    await socket.echo('over TLS')
    socket.close()
    const { body } = await user.request<{ items: { url: string }[] }>('GET', '/api/v1/nodes')
    for (const { url } of body.items) t.match(url, /^https:/)
  })

  await t.test('a program in a session can call the API of its node', async (t) => {
    const { pid } = await ideState(user, its)
    const jobs = await until(() => readFile(join(folder, 'jobs', `${pid}`), 'utf8').catch(() => ''))
    t.match(jobs, /^\{"items":\s*\[\]/)
  })

  await t.test('commands on a server connect to its node', async (t) => {
    const config = ['--config', join(second.directory, 'atelier.toml')]
    const inside = [`--net=/run/netns/${second.host?.namespace}`, process.execPath, script]
    const { stdout } = await promisify(execFile)('nsenter', [...inside, 'node', 'list', ...config])
    t.match(stdout, /node-1 .*ready/)
    const link = await promisify(execFile)('nsenter', [...inside, 'sign-in', ...config])
    t.match(link.stdout, /^https:\/\/bench\.example:8787\/sign-in#/)
  })

  await t.test('requests without TLS are redirected to https', async (t) => {
    const host = first.host?.address
    const ask = (url: string) => fetch(url, { redirect: 'manual' })
    for (const [port, status] of [
      [80, 308],
      [8787, 307],
    ]) {
      const answer = await ask(`http://${host}:${port}/s/x/?a=b`)
      t.equal(answer.status, status)
      t.equal(answer.headers.get('location'), `https://${host}:8787/s/x/?a=b`)
      t.equal((await ask(`http://${host}:${port}/health`)).status, 200)
    }
    const socket = new WebSocket(`ws://${host}:8787${its.url}api/events/subscribe`)
    const [, refused] = await once(
      socket.on('error', () => undefined),
      'unexpected-response',
    )
    t.equal(refused.statusCode, 421)
  })

  await t.test('a certificate renewal under load interrupts no connection', async (t) => {
    // Each request uses a new connection, and so a new TLS handshake.
    const dispatcher = new Agent({ pipelining: 0 })
    const ask = async () => {
      const { statusCode, body } = await request(`${first.address}${its.url}api/status`, {
        dispatcher,
        headers: { cookie: user.cookie },
      })
      await body.dump()
      return statusCode === 200 ? undefined : `answered ${statusCode}`
    }
    const load = Array.from({ length: 4 }, () => steadyRequests(t, ask))
    const socket = await echoSocket(user, its)
    const before = await shownAt(first, own.file)
    const names = `DNS:bench.example,IP:${first.host?.address}`
    const account = await findAccount('atelier')
    await renew(certificateOf(first.directory), own.sign('renewed', names), account)
    process.kill(first.pid, 'SIGHUP')
    await until(async () => (await shownAt(first, own.file)) !== before)
    const made = load.map((each) => each.made())
    await until(() => load.every((each, at) => each.made() > (made[at] ?? 0) + 12))
    for (const each of load) t.same((await each.stop()).failures, [])
    await dispatcher.close()
    await t.resolves(socket.echo('still there'), 'the WebSocket stays open')
    socket.close()
  })
})

/** Creates a wrapper for Node.js that also runs `atelier job list` and writes the result to jobs/<its pid>. */
async function askingNode(folder: string): Promise<string> {
  const jobs = join(folder, 'jobs')
  await mkdir(jobs)
  await chmod(jobs, 0o777)
  const program = join(folder, 'asking-node')
  const ask = `until atelier job list --json > ${jobs}/$$.new; do sleep 0.5; done; mv ${jobs}/$$.new ${jobs}/$$`
  await writeFile(program, `#!/bin/sh\n(${ask}) &\nexec "${process.execPath}" "$@"\n`)
  await chmod(program, 0o755)
  return program
}

/** Checks the node's certificate against this authority and the node's address, and returns its fingerprint. */
async function shownAt({ address }: TestNode, authorityFile: string): Promise<string> {
  const { hostname: host, port } = new URL(address)
  const ca = readFileSync(authorityFile)
  const socket = connect({ host, port: Number(port), ca, rejectUnauthorized: true })
  await once(socket, 'secureConnect')
  const { fingerprint256 } = socket.getPeerCertificate()
  socket.destroy()
  return fingerprint256
}
