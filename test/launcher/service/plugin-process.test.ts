import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import t, { type Test } from 'tap'
import { LauncherService } from '../../../src/launcher/service/service.ts'
import {
  clientOf,
  fixtureCommand,
  keyPath,
  shellJob,
  shortDirectory,
  SILENT,
  socketPath,
  until,
} from './fixtures/launcher-fixture.ts'
import { strictly } from '../../fixtures/strictly.ts'

const HEARTBEAT = 300
const WATCHED = { heartbeatInterval: HEARTBEAT }

/** Creates a Launcher with a fake plugin that shows this behaviour. Heartbeats are off, because a busy machine delays them. */
function withPlugin(
  t: Test,
  behaviour: string,
  limits: { requestTimeout?: number; heartbeatInterval?: number } = {},
) {
  const directory = shortDirectory(t)
  const starts = join(directory, 'starts')
  const plugin = fixtureCommand('fake-plugin.ts', behaviour, starts)
  const places = { socket: socketPath(directory), keyFile: keyPath(directory) }
  const options = { ...places, log: SILENT, plugin, heartbeatInterval: 0, ...limits }
  const service = new LauncherService(options)
  const client = clientOf(directory)
  t.teardown(async () => {
    await client.close()
    await service.stop()
  })
  return { service, client, starts: () => readFileSync(starts, 'utf8').trim().split('\n').length }
}

for (const behaviour of ['garbage', 'nonsense']) {
  t.test(`a plugin that responds with ${behaviour} is restarted`, async (t) => {
    const { service, client, starts } = withPlugin(t, behaviour)
    await service.start()
    await t.rejects(client.list([]), { code: 'LAUNCHER_UNAVAILABLE' })
    const jobs = await until(() => client.list([]).catch(() => undefined))
    t.same([jobs.map(({ id }) => id), starts()], [['one'], 2])
  })
}

t.test('a plugin that does not respond to heartbeats is killed and restarted', async (t) => {
  const { service, client, starts } = withPlugin(t, 'silent', WATCHED)
  await service.start()
  await until(() => starts() >= 2 || undefined)
  t.match(await until(() => client.list([]).catch(() => undefined)), strictly([{ id: 'one' }]))
})

t.test(
  'a plugin is not killed if its heartbeats are late because the Launcher paused',
  async (t) => {
    const { service, client, starts } = withPlugin(t, 'healthy', WATCHED)
    await service.start()
    const pause = new Int32Array(new SharedArrayBuffer(4))
    Atomics.wait(pause, 0, 0, 5 * HEARTBEAT)
    for (let asked = 0; asked < 3; asked++)
      t.match(await client.list([]), strictly([{ id: 'one' }]))
    t.equal(starts(), 1)
  },
)

t.test('a plugin is not killed while a busy server leaves the Launcher little time', async (t) => {
  const { service, client, starts } = withPlugin(t, 'healthy', WATCHED)
  await service.start()
  const pause = new Int32Array(new SharedArrayBuffer(4))
  for (let pauses = 0; pauses < 6; pauses++) {
    Atomics.wait(pause, 0, 0, 1.9 * HEARTBEAT)
    await setImmediate()
  }
  t.match(await client.list([]), strictly([{ id: 'one' }]))
  t.equal(starts(), 1)
})

t.test('a request without a response times out', async (t) => {
  const { service, client } = withPlugin(t, 'slow', { requestTimeout: 200 })
  await service.start()
  await t.rejects(client.get('one'), { code: 'LAUNCHER_UNAVAILABLE' })
})

t.test('a full disk is reported with its own error code', async (t) => {
  const { service, client } = withPlugin(t, 'full')
  await service.start()
  await t.rejects(client.submit(shellJob('exit 0'), 'k'), { code: 'DISK_FULL' })
})

t.test('if a plugin returns all output instead of a tail, the Launcher shortens it', async (t) => {
  const { service, client } = withPlugin(t, 'tells all')
  await service.start()
  t.equal(await client.tail('one', 9), 'second ä\n'.slice(-8))
  t.equal(await client.tail('one', 1000), 'first\nsecond ä\n')
})

t.test('if a plugin does not support ports, only requests for ports fail', async (t) => {
  const { service, client } = withPlugin(t, 'tells no ports')
  await service.start()
  t.equal((await client.network('one')).host, 'elsewhere')
  await t.rejects(client.ports('one'), {
    code: 'BAD_REQUEST',
    message: /does not support web apps/,
  })
})

t.test('the Launcher does not start with an unusable plugin', async (t) => {
  await t.rejects(withPlugin(t, 'refuses').service.start(), { message: /no scheduler here/ })
  await t.rejects(withPlugin(t, 'too new').service.start(), { message: /version 4/ })
  const plugin = { command: '/nonexistent/plugin', args: [] }
  const directory = shortDirectory(t)
  const places = { socket: socketPath(directory), keyFile: keyPath(directory) }
  const missing = new LauncherService({ ...places, log: SILENT, plugin })
  await t.rejects(missing.start(), { message: /ENOENT/ })
})
