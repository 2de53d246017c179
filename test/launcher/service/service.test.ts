import { once } from 'node:events'
import { createServer, type ServerResponse } from 'node:http'
import { mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { Agent, request } from 'undici'
import t from 'tap'
import { makeKeyFile } from '../../../src/system/files/key-file.ts'
import { USER_HEADER } from '../../../src/launcher/service/api-schemas.ts'
import { LauncherClient } from '../../../src/launcher/service/client.ts'
import type { Job } from '../../../src/launcher/service/job.ts'
import { LauncherService } from '../../../src/launcher/service/service.ts'
import {
  clientOf,
  keyPath,
  localPlugin,
  shellJob,
  shortDirectory,
  SILENT,
  socketPath,
  spawnLauncher,
  until,
} from './fixtures/launcher-fixture.ts'

const JOB: Job = {
  id: 'x',
  cluster: 'local',
  name: 'n',
  user: 'u',
  status: 'Running',
  statusMessage: '',
  exitCode: null,
  pid: null,
  host: 'h',
  tags: [],
  submissionTime: '',
  lastUpdateTime: '',
}
const placesIn = (directory: string) => ({
  socket: socketPath(directory),
  keyFile: keyPath(directory),
})
const plugin = { command: process.execPath, args: [] }

t.test('a second Launcher on a socket that is in use refuses to start', async (t) => {
  const directory = shortDirectory(t)
  const first = await spawnLauncher(t, directory)
  const second = new LauncherService({ ...placesIn(directory), log: SILENT, plugin })
  await t.rejects(second.start(), { message: /another Launcher already listens/ })
  t.same(await first.client.list([]), [], 'the first Launcher still responds')

  t.equal(statSync(socketPath(directory)).mode & 0o777, 0o600, 'the socket is private')
  const agent = new Agent({ connect: { socketPath: socketPath(directory) } })
  t.teardown(() => agent.destroy())
  const authorization = `Bearer ${readFileSync(keyPath(directory), 'utf8').trim()}`
  const get = async (path: string) => {
    const headers = { authorization, [USER_HEADER]: '*' }
    const options = { dispatcher: agent, headers }
    const { statusCode, body } = await request(`http://launcher${path}`, options)
    return { statusCode, body: await body.json() }
  }
  t.match(await get('/status'), { statusCode: 200, body: { status: 'Green' } })
  t.match(await get('/cluster-info'), { statusCode: 200, body: { supportsContainers: false } })
  t.match(await get('/nonesuch'), { statusCode: 404, body: { error: { code: 'NOT_FOUND' } } })

  await first.kill()
  const third = await spawnLauncher(t, directory)
  t.same(await third.client.list([]), [], 'a new Launcher replaces the socket of a killed one')
})

t.test('the Launcher does not replace a file that is not a socket', async (t) => {
  const places = placesIn(shortDirectory(t))
  mkdirSync(dirname(places.socket))
  writeFileSync(places.socket, 'precious')
  const service = new LauncherService({ ...places, log: SILENT, plugin })
  await t.rejects(service.start(), { message: /is not a socket/ })
  t.equal(statSync(places.socket).size, 8)
})

t.test('a plugin does not start if its account cannot run jobs', async (t) => {
  const directory = shortDirectory(t)
  for (const [user, message] of [
    ['root', /cannot run as root/],
    ['no-such-account', /account no-such-account does not exist/],
  ] as const) {
    const service = new LauncherService({
      ...placesIn(directory),
      log: SILENT,
      plugin: localPlugin(`${directory}/s`, `--user=${user}`),
    })
    await t.rejects(service.start(), { message })
  }
})

t.test(
  'requests time out if the Launcher does not respond, but idle streams stay open',
  async (t) => {
    const { socket, keyFile } = placesIn(shortDirectory(t))
    mkdirSync(dirname(socket))
    makeKeyFile(keyFile)
    const streams: ServerResponse[] = []
    const server = createServer(({ url }, response) => {
      if (url === '/jobs/events') streams.push(response)
    }).listen(socket)
    await once(server, 'listening')
    const client = new LauncherClient({ socket, keyFile, readLimit: 50, requestLimit: 100 })
    t.teardown(async () => {
      await client.close()
      server.close()
    })
    const watching = client.watch(new AbortController().signal)[Symbol.asyncIterator]().next()
    await until(() => streams[0])
    const unavailable = { code: 'LAUNCHER_UNAVAILABLE' }
    await Promise.all([
      t.rejects(client.list([]), unavailable),
      t.rejects(client.get('x'), unavailable),
      t.rejects(client.network('x'), unavailable),
      t.rejects(client.ports('x'), unavailable),
      t.rejects(client.submit(shellJob('exit 0'), 'k'), unavailable),
      t.rejects(client.control('x', 'stop'), unavailable),
      t.rejects(client.tail('x', 1), unavailable),
    ])
    for (const stream of streams) stream.end(`${JSON.stringify(JOB)}\n`)
    t.match(await watching, { done: false, value: { id: 'x' } })
  },
)

t.test('without a Launcher, all requests fail with LAUNCHER_UNAVAILABLE', async (t) => {
  const client = clientOf(shortDirectory(t))
  t.teardown(() => client.close())
  const unavailable = { code: 'LAUNCHER_UNAVAILABLE' }
  await t.rejects(client.get('x'), unavailable)
  await t.rejects(client.list([]), unavailable)
  await t.rejects(async () => {
    for await (const _ of client.watch(new AbortController().signal)) t.fail()
  }, unavailable)
})
