import t from 'tap'
import type { JobJson } from '../../../src/api/jobs/job-json.ts'
import { steadyRequests } from '../../fixtures/clients/steady-requests.ts'
import { jobNow, submit, untilJob } from '../../fixtures/jobs/jobs.ts'
import { replicatedDatabase, sql } from '../../fixtures/postgres/replicated-database.ts'
import { plainIdesIn, untilIdeState } from '../../fixtures/sessions/plain-ide.ts'
import { until } from '../../fixtures/until.ts'
import { restart, startTwoNodes, stop, takenBack, usedSession } from './two-nodes.ts'

t.test('a standby is promoted while it lags', async (t) => {
  const replicated = await replicatedDatabase(t)
  const settings = { limits: { '*': { jobs: 1 } } }
  const { one, two, user, scripts } = await startTwoNodes(t, { replicated, settings })
  // Each statement has its own connection, because a pool fails for a moment after the failover.
  const query = (text: string) => sql(replicated.primary, text)
  const drain = (node: string, verb = 'drain') =>
    user.request('POST', `/api/v1/nodes/${node}/${verb}`)
  const releaseSchedule = () => query('update atelier.schedules set held_until = null')
  const [stopped, restarted] = await Promise.all([usedSession(user, one), usedSession(user, two)])

  // The standby has a job that waits on node-1, and a schedule that is due. Both run on node-2.
  await drain(two.name)
  const blocking = await scripts.held('blocking.sh')
  const blocker = await submit(user, { script: blocking })
  const moving = await scripts.write('moving.sh', '')
  const moved = await submit(user, { script: moving })
  await drain(two.name, 'undrain')
  await untilJob(user, blocker.id, { state: 'Running' })
  const scheduled = await scripts.write('scheduled.sh', '')
  const request = { script: scheduled }
  await user.request('POST', '/api/v1/schedules', { cron: '0 0 1 1 *', missed: 'once', request })
  await query(
    `update atelier.schedules set next_at = date_trunc('year', now(), 'UTC'), held_until = now() + interval '1 day'`,
  )
  await query(`insert into atelier.users (user_name) values ('leaver')`)
  await replicated.lag()
  await user.request('PUT', '/api/v1/users/leaver/lock', { reason: 'left' })
  await drain(one.name)
  await releaseSchedule()
  await untilJob(user, moved.id, { node: two.name })
  await scripts.release(blocking)
  await untilJob(user, moved.id, { state: 'Finished' })

  const keyed = await scripts.write('keyed.sh', '')
  const submitWithKey = async () => {
    const headers = { 'content-type': 'application/json', 'idempotency-key': 'once' }
    const body = JSON.stringify({ script: keyed })
    const response = await user.fetch('/api/v1/jobs', { method: 'POST', headers, body })
    return response.ok && ((await response.json()) as JobJson).id
  }
  const first = await until(submitWithKey)
  await untilJob(user, first, { state: 'Finished' })
  await until(async () => (await scripts.runs(scheduled)) === 1)
  await Promise.all([stop(user, stopped), stop(user, restarted)])
  const [newestRun, later] = await Promise.all([restart(user, restarted), usedSession(user, two)])
  const load = steadyRequests(t, async () => {
    const asked = [later, restarted].map(({ url }) => user.request('GET', `${url}api/told`))
    const answers = await Promise.all(asked)
    return answers.every(({ status }) => status === 200) ? undefined : JSON.stringify(answers)
  })

  // The Launcher that knows the jobs is the last to reach the new primary.
  two.databases.forEach((relay) => relay.cut())
  await replicated.primary.kill()
  await replicated.promote()
  await releaseSchedule()
  await until(() => one.log().some(({ msg }) => msg.startsWith('new jobs wait until all nodes')))
  await untilJob(user, blocker.id, { state: 'Finished' })
  t.match(
    await jobNow(user, moved.id),
    { state: 'Pending' },
    'the job waits although it has its turn',
  )
  two.databases.forEach((relay) => relay.heal())

  await t.test('sessions continue without a failed request', async (t) => {
    await until(() =>
      [later, restarted].every(({ id }) => takenBack([two], 'session').includes(id)),
    )
    t.strictSame((await load.stop()).failures, [])
    t.strictSame(await untilIdeState(user, later), later.state)
    t.strictSame(await untilIdeState(user, restarted), newestRun)
  })

  await t.test('a stopped session stays stopped', async (t) => {
    const isStopped = `select from atelier.sessions where id = '${stopped.id}' and state = 'Stopped' and desired = 'stopped'`
    await until(async () => (await query(isStopped)).length > 0)
    t.strictSame(await plainIdesIn(one.directory), [])
  })

  await t.test('a lock is stored again, and can be lifted', async (t) => {
    const locks = () => query('select lock_reason from atelier.users where locked_at is not null')
    await until(async () => (await locks()).length > 0)
    t.strictSame(await locks(), [{ lock_reason: 'left' }])
    const unlocked = await user.request('DELETE', '/api/v1/users/leaver/lock')
    t.equal(unlocked.status, 200, JSON.stringify(unlocked.body))
    t.match((await user.request('GET', '/api/v1/users/leaver')).body, {
      name: 'leaver',
      lock: null,
    })
    t.strictSame(await locks(), [])
  })

  await t.test('no job runs again', async (t) => {
    await until(async () => (await jobNow(user, first)).state === 'Finished')
    t.equal(await submitWithKey(), first, 'a repeated request returns its job')
    t.match(await untilJob(user, moved.id, { state: 'Finished' }), { node: two.name })
    const isBusy = `select from atelier.schedules where next_at < now()
      union all select from atelier.jobs where state <> 'Finished'`
    await until(async () => (await query(isBusy)).length === 0)
    for (const script of [blocking, moving, scheduled, keyed]) {
      t.equal(await scripts.runs(script), 1, script)
    }
  })
})
