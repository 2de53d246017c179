import t from 'tap'
import { PostgresJobStore } from '../../../src/database/stores/jobs/job-store.ts'
import type { ScheduleJson } from '../../../src/api/jobs/schedule-json.ts'
import type { JobJson } from '../../../src/api/jobs/job-json.ts'
import { tickAfter } from '../../../src/jobs/schedules/ticks.ts'
import type { TestNode } from '../../fixtures/cluster.ts'
import { jobCluster } from '../../fixtures/jobs/job-cluster.ts'
import { until } from '../../fixtures/until.ts'
import { strictly } from '../../fixtures/strictly.ts'

const CRON = '*/2 * * * * *'
const { cluster, one, two, scripts, at } = await jobCluster()
const user = at(one)
const jobs = new PostgresJobStore({ database: cluster.db })
const script = await scripts.write('tick.sh', 'true')

async function create(changes: object): Promise<ScheduleJson> {
  const request = { script, name: 'tick' }
  const body = { cron: CRON, overlap: 'allow', request, ...changes }
  // An earlier test may have just restarted the Launcher.
  const answer = await until(async () => {
    const each = await user.request<ScheduleJson>('POST', '/api/v1/schedules', body)
    return each.status !== 503 && each
  })
  if (answer.status !== 201) throw new Error(`${answer.status} ${JSON.stringify(answer.body)}`)
  return answer.body
}

const ticksOf = async (schedule: string): Promise<readonly number[]> =>
  (await jobs.list({ schedule, limit: 500 }))
    .map(({ tick }) => tick?.getTime() ?? 0)
    .toSorted((a, b) => a - b)

/** Kills a node after it has inserted a scheduled job, but before it gets the result of the insert. */
function killAtTick(node: TestNode): Promise<TestNode> {
  return new Promise((resolve) => {
    node.database.trap(/insert into atelier\.jobs/, 'after', () => {
      // At once, because the other node may insert the next job before this one has ended.
      for (const each of [one, two]) each.database.disarm()
      void node.kill().then(() => resolve(node))
    })
  })
}

/** True if no scheduled time between the first and the last is missing or repeated. */
function isComplete(ticks: readonly number[]): boolean {
  return ticks.every(
    (tick, at) =>
      at === 0 ||
      tick === tickAfter({ cron: CRON, timeZone: 'UTC' }, new Date(ticks[at - 1] ?? 0))?.getTime(),
  )
}

t.test('each scheduled time runs one job, even if a node is killed at that time', async (t) => {
  const { id } = await create({ name: 'Every other second' })
  await until(async () => (await ticksOf(id)).length >= 2)
  const killed = await Promise.race([killAtTick(one), killAtTick(two)])
  const before = (await ticksOf(id)).length
  await until(async () => (await ticksOf(id)).length >= before + 2)
  await killed.start()
  const paused = await user.request<ScheduleJson>('PATCH', `/api/v1/schedules/${id}`, {
    enabled: false,
  })
  t.match(paused.body, { enabled: false, nextAt: null, lastProblem: null })
  const ticks = await ticksOf(id)
  t.ok(isComplete(ticks), 'no scheduled time is missing or has two jobs')
  await until(async () => {
    const some = await jobs.list({ schedule: id, limit: 500 })
    return some.every(({ state }) => state === 'Finished')
  })
  t.equal(await scripts.runs(script), ticks.length, 'each job ran once')
  t.same(await ticksOf(id), ticks, 'a paused schedule starts nothing')
  t.equal((await user.request('DELETE', `/api/v1/schedules/${id}`)).status, 204)
  t.equal((await user.request('GET', `/api/v1/schedules/${id}`)).status, 404)
})

t.test('a schedule is validated on creation and can be run manually', async (t) => {
  const refuse = async (changes: object, said: RegExp) => {
    const request = { script, name: 'x', ...(changes as { request?: object }).request }
    const body = { cron: '0 0 * * *', ...changes, request }
    const { body: error, status } = await user.request('POST', '/api/v1/schedules', body)
    t.ok(status >= 400, said.source)
    t.match(JSON.stringify(error), said)
  }
  await refuse({ cron: '61 * * * *' }, /is not a valid minute/)
  await refuse({ timeZone: 'Mars/Base' }, /timeZone: unknown time zone/)
  await refuse({ request: { script: 'x.sh' } }, /absolute path/)
  const { host } = new URL(one.address)
  await refuse({ request: { webhook: `https://${host}/` } }, /webhook: .* private address/)
  await refuse({ request: { webhook: `https://u:p@${host}/` } }, /user name or password/)
  await refuse({ request: { profile: 'huge' } }, /PROFILE_UNKNOWN/)

  const made = await create({
    name: 'Nightly',
    cron: '0 3 * * *',
    timeZone: 'Europe/Berlin',
    request: { script, environment: { KEY: 'secret' } },
  })
  t.match(
    made,
    strictly({ name: 'Nightly', request: { environmentNames: ['KEY'], kind: 'shell' } }),
  )
  t.notMatch(JSON.stringify(made), /secret/)
  const named = await create({ cron: ' @daily', timeZone: ' Europe/Berlin ' })
  t.match(named, { cron: '0 0 * * *', timeZone: 'Europe/Berlin' })
  await user.request('DELETE', `/api/v1/schedules/${named.id}`)
  const repeated = async () => {
    const response = await user.fetch('/api/v1/schedules', {
      method: 'POST',
      headers: { 'content-type': 'application/json', 'idempotency-key': 'one' },
      body: JSON.stringify({ cron: '0 4 * * *', request: { script } }),
    })
    return ((await response.json()) as ScheduleJson).id
  }
  const [first, second] = await Promise.all([repeated(), repeated()])
  t.equal(second, first, 'repeated requests create one schedule')
  t.equal(await repeated(), first)
  await user.request('DELETE', `/api/v1/schedules/${first}`)
  const renamed = await user.request<ScheduleJson>('PATCH', `/api/v1/schedules/${made.id}`, {
    name: 'Daily',
    request: { args: ['--all'] },
  })
  t.match(
    renamed.body,
    strictly({
      name: 'Daily',
      nextAt: made.nextAt,
      request: { args: ['--all'], environmentNames: ['KEY'], script },
    }),
  )
  const environment = { MORE: 'x', KEY: null, ALSO: 'y' }
  const changed = await user.request<ScheduleJson>('PATCH', `/api/v1/schedules/${made.id}`, {
    request: { environment: { MORE: '1' } },
  })
  t.same(new Set(changed.body.request.environmentNames), new Set(['KEY', 'MORE']))
  const less = await user.request<ScheduleJson>('PATCH', `/api/v1/schedules/${made.id}`, {
    request: { environment },
  })
  t.same(new Set(less.body.request.environmentNames), new Set(['MORE', 'ALSO']))
  const before = await scripts.runs(script)
  const job = await user.request<JobJson>('POST', `/api/v1/schedules/${made.id}/run`)
  t.match(job, strictly({ status: 201, body: { schedule: made.id, tick: null, args: ['--all'] } }))
  await until(async () => (await scripts.runs(script)) === before + 1)
  const list = await user.request<{ items: ScheduleJson[]; most: number }>(
    'GET',
    '/api/v1/schedules',
  )
  t.match(list.body, { most: 3, shortestIntervalSeconds: 1 })
  t.match(
    list.body.items.find(({ id }) => id === made.id),
    { lastJob: job.body.id, lastAt: null },
  )
  while (
    (await user.request<{ items: unknown[] }>('GET', '/api/v1/schedules')).body.items.length < 3
  )
    await create({ cron: '0 0 * * *' })
  await refuse({}, /LIMIT_REACHED.*You have 3 schedules/)
})
