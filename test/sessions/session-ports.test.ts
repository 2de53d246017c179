import t from 'tap'
import type { JobPort } from '../../src/launcher/service/job.ts'
import { SessionPorts } from '../../src/sessions/web-apps/session-ports.ts'
import { session } from '../fixtures/sessions/session.ts'
import { until } from '../fixtures/until.ts'

const one = session({ state: 'Active', jobId: 'job-1' })
const served = (port: number, listener = 'a'): JobPort => ({
  port,
  address: '127.0.0.1',
  process: 'R',
  listener,
})

/** A fake host. Its port scans end when the test calls `respond`. */
class Host {
  readonly requested: string[] = []
  readonly #responses: ((ports: readonly JobPort[]) => void)[] = []

  ports(jobId: string): Promise<readonly JobPort[]> {
    this.requested.push(jobId)
    return new Promise((resolve) => this.#responses.push(resolve))
  }

  respond(...ports: JobPort[]): void {
    this.#responses.shift()?.(ports)
  }
}

t.test('concurrent calls share a port scan that begins after the calls', async (t) => {
  const host = new Host()
  const ports = new SessionPorts({ launcher: host })
  const first = ports.list(one)
  const others = [ports.list(one), ports.list(one), ports.stillServes(one, served(80, 'b'))]
  t.equal(host.requested.length, 1)
  host.respond(served(80, 'a'))
  t.same(await first, [served(80, 'a')])
  await until(() => host.requested.length === 2)
  host.respond(served(80, 'b'))
  t.same(await Promise.all(others), [[served(80, 'b')], [served(80, 'b')], true])
  t.equal(host.requested.length, 2)
})

t.test(
  'returns known ports from the cache, but scans again for a new job of the session',
  async (t) => {
    const host = new Host()
    const ports = new SessionPorts({ launcher: host })
    const finding = ports.find(one, 80)
    host.respond(served(80))
    await finding
    t.same(await ports.find(one, 80), [served(80)])
    t.equal(host.requested.length, 1)
    const again = ports.find({ ...one, jobId: 'job-2' }, 80)
    await until(() => host.requested.length === 2)
    host.respond()
    await t.rejects(again, { code: 'PORT_NOT_SERVED' })
    t.same(host.requested, ['job-1', 'job-2'])
    ports.forget(one.id)
    const anew = ports.find(one, 80)
    t.equal(host.requested.length, 3)
    host.respond(served(80))
    await anew
  },
)

t.test('the next scan finds an app that started just after a scan', async (t) => {
  const host = new Host()
  const ports = new SessionPorts({ launcher: host })
  const early = ports.find(one, 80)
  host.respond()
  await t.rejects(early, { code: 'PORT_NOT_SERVED' })
  const waiting = [ports.find(one, 80), ports.find(one, 80), ports.find(one, 80)]
  t.equal(host.requested.length, 1, 'the next scan does not start immediately')
  await until(() => host.requested.length === 2)
  let done = false
  const found = Promise.all(waiting).finally(() => (done = true))
  await until(() => {
    host.respond(served(80))
    return done
  })
  t.same(await found, [[served(80)], [served(80)], [served(80)]])
  t.ok(host.requested.length <= 3, 'waiting calls share a scan')
})

t.test('a port counts as changed if another socket listens on it', async (t) => {
  const host = new Host()
  const ports = new SessionPorts({ launcher: host })
  for (const [now, still] of [
    [served(80, 'a'), true],
    [served(80, 'b'), false],
    [{ ...served(80, 'a'), address: '::1' } as const, false],
    [served(81, 'a'), false],
  ] as const) {
    const asking = ports.stillServes(one, served(80, 'a'))
    host.respond(now)
    t.equal(await asking, still)
  }
})

t.test('returns no ports for a session that is not running, without a scan', async (t) => {
  const host = new Host()
  const ports = new SessionPorts({ launcher: host })
  for (const changes of [{ jobId: null }, { state: 'Starting' }, { state: 'Stopped' }] as const) {
    t.same(await ports.list({ ...one, ...changes }), [])
  }
  t.equal(host.requested.length, 0)
})

t.test('the next call repeats a failed scan', async (t) => {
  let fails = true
  const launcher = {
    ports: () => (fails ? Promise.reject(new Error('away')) : Promise.resolve([served(80)])),
  }
  const ports = new SessionPorts({ launcher })
  await t.rejects(ports.find(one, 80), { message: 'away' })
  fails = false
  t.same(await ports.find(one, 80), [served(80)])
})
