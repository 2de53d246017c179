import { once } from 'node:events'
import { readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { WebSocket } from 'ws'
import { submit, untilJob } from '../../fixtures/jobs/jobs.ts'
import { until, WAIT_LIMIT_MS } from '../../fixtures/until.ts'
import { MACHINE, Release } from './chart-release.ts'
import { createGateway } from './gateway.ts'
import { freePort, startTraefik } from './traefik.ts'

const IMAGE = 'localhost/atelier-test/atelier'
/** An id like those that OpenShift gives to a namespace. */
const USER_ID = 1_000_650_000
/** An app that answers a request with the size of its body, and greets each WebSocket. */
const APP = `require("http")
  .createServer(async (request, response) => response.end(String(Buffer.concat(await request.toArray()).length)))
  .on("upgrade", ({ headers }, socket) => {
    const key = headers["sec-websocket-key"] + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11"
    const head = ["HTTP/1.1 101 OK", "Upgrade: websocket", "Connection: Upgrade", "Sec-WebSocket-Accept: " + crypto.hash("sha1", key, "base64")]
    socket.on("error", () => {}).write([...head, "", "\\x81\\x05hello"].join("\\r\\n"), "latin1")
  })
  .listen(process.env.ATELIER_PORT, "127.0.0.1")`

t.test('the chart with a Gateway, a volume for each user and a given user id', async (t) => {
  const release = await Release.create(t)
  const { namespace } = release
  await release.kubectl('label', 'ns', namespace, 'pod-security.kubernetes.io/enforce=restricted')
  const home = await release.offerStorage('home-atelier')
  await release.offerStorage('job-output-atelier-0')
  await release.offerStorage('data-atelier-postgres-0')
  await release.create({
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: 'database' },
    stringData: { 'postgres-password': 'a/password@with:signs' },
  })
  const port = await freePort()
  await createGateway(t, release, port)
  startTraefik(t, release, { provider: 'kubernetesGateway', port })
  const storage = { size: '500Mi', storageClass: namespace }
  const values = {
    replicas: 1,
    image: { repository: IMAGE, tag: '1', pullPolicy: 'Never' },
    userId: USER_ID,
    httpRoute: { enabled: true, parentRefs: [{ name: 'public' }] },
    imagePuller: { enabled: true },
    sessionPods: { images: [`${IMAGE}:1`] },
    config: {
      jobs: { commands: { note: { exe: '/bin/sh', args: ['-c', 'id -un >>note'] } } },
      apps: { sizes: { command: `exec /usr/lib/atelier/node/bin/node -e '${APP}'` } },
    },
    homes: { ...storage, perUser: true },
    jobOutput: storage,
    postgres: { ...storage, existingSecret: 'database' },
  }
  await release.install(values)
  const user = (await release.signIn()).at(`http://${MACHINE}:${port}`)

  await t.test('the Gateway leads to the nodes', async () => {
    await until(async () => (await user.fetch('/api/v1/sessions').catch(() => undefined))?.ok)
  })

  await t.test('the jobs of a user share a volume that the first one creates', async (t) => {
    for (const name of ['first', 'second']) {
      const { id } = await submit(user, { command: 'note', name })
      await untilJob(user, id, { state: 'Finished', exitCode: 0 }, WAIT_LIMIT_MS)
    }
    t.equal(readFileSync(join(home, 'note'), 'utf8'), 'atelier\natelier\n')
    t.equal(statSync(join(home, 'note')).uid, USER_ID)
    t.equal(await release.value('pvc/home-atelier', '{.spec.resources.requests.storage}'), '500Mi')
  })

  await t.test('the Gateway forwards WebSockets and large uploads', async (t) => {
    const { id, url } = await user.start('sizes')
    const headers = { cookie: user.cookie, origin: user.address }
    const socket = new WebSocket(user.address.replace('http', 'ws') + url, { headers })
    t.equal(String(await once(socket, 'message').then(([data]) => data)), 'hello')
    socket.terminate()
    const body = Buffer.alloc(50_000_000)
    const response = await fetch(user.address + url, { method: 'POST', headers, body })
    t.equal(await response.text(), String(body.length))
    await user.request('DELETE', `/api/v1/sessions/${id}`)
  })

  await t.test('the node and its metrics also listen on IPv6', async (t) => {
    const sockets = await release.kubectl('exec', 'atelier-0', '--', 'cat', '/proc/net/tcp6')
    for (const each of [8787, 9464]) {
      t.match(sockets, `${'0'.repeat(32)}:${each.toString(16).toUpperCase()} `)
    }
  })

  await t.test('the server holds the images of sessions', async (t) => {
    const puller = 'daemonset/atelier-image-puller'
    await release.kubectl('rollout', 'status', puller)
    t.equal(await release.value(puller, '{.status.numberReady}'), '1')
  })

  await t.test('an upgrade with larger claims works, and says how to expand them', async (t) => {
    const notes = await release.install({
      ...values,
      jobOutput: { ...storage, size: '2Gi' },
      postgres: { ...values.postgres, size: '3Gi' },
    })
    t.match(notes, 'The claim job-output-atelier-0 has 500Mi, not 2Gi.')
    t.match(notes, 'The claim data-atelier-postgres-0 has 500Mi, not 3Gi.')
  })

  await t.test('an upgrade that removes the claims says what to do first', async (t) => {
    const without = { ...values, jobOutput: { size: '' } }
    const command = ['delete', 'statefulset', 'atelier', '--cascade=orphan']
    await t.rejects(release.install(without), new RegExp(command.join(' ')))
    await release.kubectl(...command)
    await release.install(without)
    t.notMatch(await release.value('pod/atelier-0', '{.spec.volumes}'), 'job-output-atelier-0')
  })
})
