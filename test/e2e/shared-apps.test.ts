import { once } from 'node:events'
import { copyFile } from 'node:fs/promises'
import type { IncomingMessage } from 'node:http'
import { request as httpsRequest } from 'node:https'
import { join } from 'node:path'
import { env } from 'node:process'
import { fileURLToPath } from 'node:url'
import t from 'tap'
import { WebSocket } from 'ws'
import { SignInLinks } from '../../src/database/stores/auth/sign-in-links.ts'
import { makeAccount } from '../fixtures/identity/accounts.ts'
import { type ApiUser, signIn } from '../fixtures/api.ts'
import { dataDirectory } from '../fixtures/atelier.ts'
import { authority } from '../fixtures/network/authority.ts'
import { startTestCluster, type TestNode } from '../fixtures/cluster.ts'
import { placePlainIde } from '../fixtures/sessions/plain-ide.ts'
import { until } from '../fixtures/until.ts'
import { strictly } from '../fixtures/strictly.ts'

// The clients do not know the test's certificate authority.
env['NODE_TLS_REJECT_UNAUTHORIZED'] = '0'

const SOURCE = fileURLToPath(new URL('../fixtures/sessions/web-app.py', import.meta.url))
const DOMAIN = 'apps.example'

t.test('owners open web apps for others, through every node', async (t) => {
  const folder = await dataDirectory(t)
  const program = join(folder, 'web-app.py')
  await copyFile(SOURCE, program)
  const cluster = await startTestCluster(t, {
    nodes: 2,
    authority: authority(t),
    settings: {
      ides: { directory: await placePlainIde(folder) },
      auth: { method: 'pam' },
      routing: { app_domain: DOMAIN },
    },
  })
  const [first, second] = cluster.nodes as [TestNode, TestNode]
  const [owner, guest, other] = [await makeAccount(t), await makeAccount(t), await makeAccount(t)]
  const signInAs = async ({ name }: { readonly name: string }): Promise<ApiUser> => {
    const token = await new SignInLinks({ database: cluster.db }).create(name, 600_000)
    return signIn(`${first.address}/sign-in#${token}`)
  }
  const [alice, bob, carol] = [await signInAs(owner), await signInAs(guest), await signInAs(other)]
  const session = await alice.start('jupyterlab')
  const response = await alice.fetch(`${session.url}api/run`, {
    method: 'POST',
    body: `/usr/bin/python3 '${program}' 0 shown`,
  })
  const reader = response.body?.getReader()
  const [port] = Buffer.from((await reader?.read())?.value ?? [])
    .toString()
    .split(' ')
  await reader?.cancel()
  const label = `${port}--${session.id}`
  const sharing = `/api/v1/sessions/${session.id}/ports/${port}/sharing`

  /** Sends a request for the app to this node. */
  const ask = async (node: TestNode, path: string, cookie = '') => {
    const { port: at } = new URL(node.address)
    const headers = { host: `${label}.${DOMAIN}:${at}`, cookie }
    const request = httpsRequest({ host: '127.0.0.1', port: at, path, headers })
    request.end()
    const [answer] = (await once(request, 'response')) as [IncomingMessage]
    const chunks: Buffer[] = []
    for await (const chunk of answer) chunks.push(chunk as Buffer)
    const body = String(Buffer.concat(chunks))
    return { status: answer.statusCode, set: answer.headers['set-cookie']?.[0], body }
  }
  /** Opens the app through this node. Returns the status of Atelier's answer and the code. */
  const open = async (user: ApiUser, node: TestNode) => {
    const answer = await user.at(node.address).fetch(`/apps/${session.id}/${port}/`)
    const location = answer.headers.get('location')
    return { status: answer.status, code: location === null ? undefined : new URL(location) }
  }

  await t.test('the owner opens the app, with a code that works on one node only', async (t) => {
    const { code } = await open(alice, second)
    t.equal(code?.host, `${label}.${DOMAIN}:${new URL(second.address).port}`)
    const path = `${code?.pathname}${code?.search}`
    const [one, two] = await Promise.all([ask(first, path), ask(second, path)])
    const cookies = [one.set, two.set].filter((each) => each !== undefined)
    t.equal(cookies.length, 1)
    t.match(cookies[0], /^__Host-atelier-app-.*; Secure/)
    const cookie = cookies[0]?.split(';')[0]
    for (const node of [first, second])
      t.match(await ask(node, '/', cookie), { status: 200, body: 'shown' })
  })

  let cookie = ''
  await t.test('a named user opens the app, and other users do not', async (t) => {
    t.equal((await alice.request('PUT', sharing, { users: ['no-such-user'] })).status, 400)
    t.equal((await alice.request('PUT', sharing, {})).status, 400)
    t.equal((await alice.request('PUT', sharing, { users: [guest.name] })).status, 200)
    const { body } = await bob.request<{ items: object[] }>('GET', '/api/v1/shared-apps')
    t.match(body.items, strictly([{ owner: owner.name, url: `/apps/${session.id}/${port}/` }]))
    const { code } = await until(async () => {
      const opened = await open(bob, second)
      return opened.code === undefined ? undefined : opened
    })
    cookie = (await ask(second, `${code?.pathname}${code?.search}`)).set?.split(';')[0] ?? ''
    t.match(await ask(second, '/', cookie), { status: 200, body: 'shown' })
    t.equal((await open(carol, first)).status, 404)
  })

  await t.test('the owner ends it at once, also for open WebSockets', async (t) => {
    // One of the nodes forwards its WebSocket to the other.
    const sockets = [first, second].map(({ address }) => {
      const { port: at } = new URL(address)
      const host = `${label}.${DOMAIN}:${at}`
      const headers = { host, cookie, origin: `https://${host}` }
      return new WebSocket(`wss://127.0.0.1:${at}/echo`, { headers })
    })
    await Promise.all(sockets.map((socket) => once(socket, 'open')))
    // A connection that is cut may report an error first.
    for (const socket of sockets) socket.on('error', () => undefined)
    const closed = sockets.map((socket) => new Promise((resolve) => socket.once('close', resolve)))
    t.equal((await alice.request('DELETE', sharing)).status, 204)
    await Promise.all(closed)
    // A node that learns of it during a request closes the connection without an answer.
    for (const node of [first, second]) {
      await until(async () => {
        const answer = await ask(node, '/', cookie).catch(() => undefined)
        return answer?.status === 404
      })
    }
  })

  await t.test('the audit log has the owner, the guest and the refused users', async (t) => {
    const entries = await until(async () => {
      const rows = await cluster.db.query<{ entry: string }>(
        `select distinct concat_ws(' ', action, actor, address) as entry from atelier.audit_log
         where action like 'app.%' and user_name = $1`,
        [owner.name],
      )
      return rows.length >= 5 && rows.map(({ entry }) => entry)
    })
    const wanted = [
      `shared ${owner.name}`,
      `unshared ${owner.name}`,
      `opened ${guest.name}`,
      `refused ${guest.name}`,
      `refused ${other.name}`,
    ]
    t.strictSame(entries.toSorted(), wanted.map((each) => `app.${each} 127.0.0.1`).toSorted())
  })

  await t.test('the owner opens it for everybody who is signed in', async (t) => {
    t.equal((await alice.request('PUT', sharing, { everyone: true })).status, 200)
    t.equal((await open(carol, first)).status, 302)
    const path = `/api/v1/sessions/${session.id}/ports`
    const { body } = await alice.request<{ shared: object[] }>('GET', path)
    t.match(
      body,
      strictly({
        shared: [{ port: Number(port), everyone: true, users: [] }],
        sharing: 'everyone',
      }),
    )
  })

  await t.test('the app closes when its owner loses access', async (t) => {
    const { port: at } = new URL(second.address)
    const host = `${label}.${DOMAIN}:${at}`
    await until(async () => (await ask(second, '/', cookie)).status === 200)
    const headers = { host, cookie, origin: `https://${host}` }
    const socket = new WebSocket(`wss://127.0.0.1:${at}/echo`, { headers })
    await once(socket, 'open')
    const closed = new Promise((resolve) => socket.on('error', resolve).on('close', resolve))
    // As after a deletion and a new account. Unlike a lock, this leaves the session's row as it is.
    await cluster.db.query(
      `with changed as (update atelier.users set uid = 1, version = version + 1 where user_name = $1)
       select pg_notify('atelier', json_build_object('kind', 'user', 'id', $1::text)::text)`,
      [owner.name],
    )
    await closed
    for (const node of [first, second])
      await until(async () => (await open(carol, node)).status === 404)
    t.strictSame((await carol.request('GET', '/api/v1/shared-apps')).body, { items: [] })
  })
})
