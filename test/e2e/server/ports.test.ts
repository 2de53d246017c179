import { once } from 'node:events'
import { copyFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { userInfo } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import t from 'tap'
import { WebSocket } from 'ws'
import { ownTrackingCgroup } from '../../../src/launcher/plugins/local/cgroup-paths.ts'
import type { ApiUser, SessionResponse } from '../../fixtures/api.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { TestCli } from '../../fixtures/cli.ts'
import { runInSession } from '../../fixtures/sessions/plain-ide.ts'
import { endSession, sharedAtelier } from '../../fixtures/shared-atelier.ts'
import { until } from '../../fixtures/until.ts'
import { strictly } from '../../fixtures/strictly.ts'

const SOURCE = fileURLToPath(new URL('../../fixtures/sessions/web-app.py', import.meta.url))

interface Told {
  readonly path: string
  readonly mark: string
  readonly headers: Readonly<Record<string, string>>
}

t.test('web apps of sessions', async (t) => {
  const { atelier, user } = await sharedAtelier()
  const program = join(await dataDirectory(t), 'web-app.py')
  // The account of the sessions can read this directory.
  await copyFile(SOURCE, program)
  const [one, other] = await Promise.all([user.start('jupyterlab'), user.start('jupyterlab')])
  /** Starts the app in a session. In `line`, `app` stands for the command of the app. */
  const startApp = async (session: SessionResponse, mark: string, wanted = 0, line = 'app') => {
    const app = `/usr/bin/python3 '${program}' ${wanted} ${mark}`
    const body = line.replace('app', app)
    const response = await user.fetch(`${session.url}api/run`, { method: 'POST', body })
    const reader = response.body?.getReader()
    const [port, pid] = Buffer.from((await reader?.read())?.value ?? [])
      .toString()
      .split(' ')
    await reader?.cancel()
    return { port: Number(port), pid: Number(pid) }
  }
  const { port, pid } = await startApp(one, 'one')
  const at = (session: SessionResponse, wanted: number, rest = '') =>
    `${session.url}p/${wanted}/${rest}`

  await t.test('the owner reaches an app, which gets its path prefix in a header', async (t) => {
    const answer = await user.fetch(at(one, port, 'deep/page?x=1'), {
      headers: { cookie: `${user.cookie}; _xsrf=secret; mine=1` },
    })
    t.equal(answer.status, 200)
    const told = (await answer.json()) as Told
    t.equal(told.path, '/deep/page?x=1')
    t.match(told.headers, { 'x-forwarded-prefix': `/s/${one.id}/p/${port}`, cookie: 'mine=1' })
    t.equal(told.headers['cookie'], 'mine=1', "the app gets neither our cookie nor the IDE's")
    t.notOk('authorization' in told.headers, "the app does not get the IDE's secret")
  })

  await t.test('a WebSocket to the app works', async (t) => {
    const socket = open(user, at(one, port, 'echo'))
    await once(socket, 'open')
    socket.send('hello')
    t.equal(String((await once(socket, 'message'))[0]), 'hello')
    socket.close()
  })

  await t.test('the API and the command line list the app', async (t) => {
    const { status, body } = await user.request<{ items: { port: number; url: string }[] }>(
      'GET',
      `/api/v1/sessions/${one.id}/ports`,
    )
    t.equal(status, 200)
    const item = body.items.find((each) => each.port === port)
    t.match(item, { process: /python/, title: /^\S*app\.py in /, url: at(one, port) })
    t.equal((await user.request('GET', '/api/v1/sessions/nonesuch/ports')).status, 404)
    t.notOk(
      (await portsOf(user, other)).includes(port),
      'the port is not listed for another session',
    )
    const cli = new TestCli(atelier)
    t.match(await cli.json('session', 'ports', one.id), strictly({ items: body.items }))
    const table = await cli.run('session', 'ports', one.id)
    t.match(table.stdout, new RegExp(`${port} +\\S*app\\.py in \\S+ +/apps/${one.id}/${port}/`))
  })

  await t.test('the app needs the cookie and the path of its own session', async (t) => {
    t.equal((await fetch(atelier.address + at(one, port))).status, 404)
    t.equal((await user.fetch(at(other, port))).status, 404)
    t.equal((await user.fetch(`/s/nonesuch/p/${port}/`)).status, 404)
    const stranger = new WebSocket(atelier.address.replace('http', 'ws') + at(one, port), {
      headers: { origin: atelier.address },
    })
    stranger.on('error', () => undefined)
    t.equal((await once(stranger, 'unexpected-response'))[1].statusCode, 404)
    const elsewhere = open(user, at(other, port))
    t.equal((await once(elsewhere, 'unexpected-response'))[1].statusCode, 404)
  })

  await t.test('other servers on the host cannot be reached', async (t) => {
    const foreign = createServer((_request, response) => response.end('foreign')).listen(
      0,
      '127.0.0.1',
    )
    await once(foreign, 'listening')
    t.teardown(() => foreign.close())
    const ports = {
      'a server outside all sessions': (foreign.address() as AddressInfo).port,
      Atelier: Number(new URL(atelier.address).port),
      'an unused port': 1,
    }
    for (const [whose, wanted] of Object.entries(ports)) {
      const answer = await user.request<{ error: { code: string; message: string } }>(
        'GET',
        at(one, wanted),
      )
      t.equal(answer.status, 404, whose)
      t.equal(answer.body.error.code, 'PORT_NOT_SERVED', whose)
      t.match(answer.body.error.message, `on 127.0.0.1 and port ${wanted}`)
    }
  })

  await t.test('an app is reachable again after a restart on the same port', async (t) => {
    const keptOpen = open(user, at(one, port, 'echo'))
    await once(keptOpen, 'open')
    await runInSession(user, one, `kill ${pid}`)
    await until(async () => (await user.fetch(at(one, port))).status === 404)
    t.equal((await startApp(one, 'two', port)).port, port)
    t.equal(await until(() => mark(user, at(one, port))), 'two')
    keptOpen.close()
  })

  await t.test('a port is refused after a program of another session takes it over', async (t) => {
    t.equal(await mark(user, at(one, port)), 'two')
    await user.fetch(at(one, port, 'close'))
    const squatter = await startApp(other, 'squatter', port)
    t.equal(squatter.port, port)
    // The old app may still respond on an open connection, but the other program never does.
    await until(async () => {
      const answer = await user.fetch(at(one, port))
      if (answer.status === 404) return true
      t.equal(((await answer.json()) as Told).mark, 'two')
      return false
    })
    for (let tries = 0; tries < 20; tries++) {
      t.equal((await user.fetch(at(one, port))).status, 404)
    }
    t.equal(await until(() => mark(user, at(other, port))), 'squatter')
  })

  await t.test('an app that was started with setsid is found', async (t) => {
    const daemon = await startApp(one, 'daemon', 0, 'setsid app &')
    t.equal(await until(() => mark(user, at(one, daemon.port))), 'daemon')
  })

  await t.test(
    'an app without its environment and parent process is found by its cgroup',
    async (t) => {
      const stray = await startApp(one, 'stray', 0, 'env -i setsid app &')
      // Without a cgroup, nothing shows which session the process belongs to.
      const isTracked = userInfo().uid === 0 && ownTrackingCgroup() !== undefined
      t.equal((await user.fetch(at(one, stray.port))).status, isTracked ? 200 : 404)
      await runInSession(user, one, `kill ${stray.pid}`)
    },
  )

  await t.test('an app is reachable after its node was killed and restarted', async (t) => {
    const fresh = await startApp(one, 'three')
    await atelier.kill('node')
    t.equal(await until(() => mark(user, at(one, fresh.port)).catch(() => undefined)), 'three')
    await until(async () => (await user.request('GET', '/ready')).status === 200)
  })

  await t.test('the end of a session closes the connections to its apps', async (t) => {
    const fresh = await startApp(one, 'four')
    const socket = open(user, at(one, fresh.port, 'echo'))
    await once(socket, 'open')
    const closed = once(socket, 'close')
    await user.request('DELETE', `/api/v1/sessions/${one.id}`)
    await closed
    await user.untilState(one.id, 'Stopped')
    t.equal((await user.fetch(at(one, fresh.port))).status, 410)
    t.strictSame(await portsOf(user, one), [])
  })
  await endSession(user, other)
})

async function portsOf(user: ApiUser, { id }: SessionResponse): Promise<readonly number[]> {
  const path = `/api/v1/sessions/${id}/ports`
  const { body } = await user.request<{ items: { port: number }[] }>('GET', path)
  return body.items.map(({ port }) => port)
}

async function mark(user: ApiUser, path: string): Promise<string | undefined> {
  const answer = await user.fetch(path)
  return answer.status === 200 ? ((await answer.json()) as Told).mark : undefined
}

function open(user: ApiUser, path: string): WebSocket {
  const socket = new WebSocket(user.address.replace('http', 'ws') + path, {
    headers: { cookie: user.cookie, origin: user.address },
  })
  socket.on('error', () => undefined)
  return socket
}
