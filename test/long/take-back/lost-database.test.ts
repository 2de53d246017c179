import { join } from 'node:path'
import t from 'tap'
import { TestCli } from '../../fixtures/cli.ts'
import { untilAllSeeAll } from '../../fixtures/clients/cluster-view.ts'
import { steadyRequests } from '../../fixtures/clients/steady-requests.ts'
import { submit, untilJob } from '../../fixtures/jobs/jobs.ts'
import { replaceByEmptyDatabase } from '../../fixtures/postgres/empty-database.ts'
import { plainIdesIn, untilTold } from '../../fixtures/sessions/plain-ide.ts'
import { until } from '../../fixtures/until.ts'
import { restart, startTwoNodes, stop, takenBack, usedSession } from './two-nodes.ts'

t.test('nodes take back what a backup does not contain', async (t) => {
  const { cluster, one, two, user, place, scripts } = await startTwoNodes(t)
  const cli = new TestCli({ directory: join(place, 'administrator') })
  const on = [`database.url=${cluster.database.url}`, `cluster.key_file=${cluster.keyFile}`]
  const options = on.flatMap((setting) => ['--set', setting])
  const backup = join(place, 'backup.gz')

  const [stopped, restarted] = [await usedSession(user, one), await usedSession(user, two)]
  await stop(user, restarted)
  await cli.json('backup', backup, ...options)
  await stop(user, stopped)
  const newestRun = await restart(user, restarted)
  const later = await usedSession(user, two, { name: 'after the backup' })
  const held = await scripts.held('held.sh', 3)
  const running = await submit(user, { script: held })
  const short = await scripts.write('short.sh', 'echo done')
  const ended = await submit(user, { script: short })
  await untilJob(user, running.id, { state: 'Running' })
  await untilJob(user, ended.id, { state: 'Finished' })

  for (const node of [one, two]) await node.stop()
  await cli.json('restore', backup, '--replace', ...options)
  await Promise.all([one.start(), two.start()])

  await t.test('a later session continues at its address', async (t) => {
    t.match(await user.untilState(later.id, 'Active'), { name: later.name, node: two.name })
    t.strictSame(await untilTold(user, later), later.state)
  })

  await t.test('a restarted session keeps its newest run', async (t) => {
    await user.untilState(restarted.id, 'Active')
    t.strictSame(await untilTold(user, restarted), newestRun)
    t.strictSame(new Set(takenBack([one, two], 'session')), new Set([later.id, restarted.id]))
  })

  await t.test('a stopped session does not start again', async (t) => {
    await until(async () => /Stopped|Failed/.test((await user.session(stopped.id)).state))
    const ides = [...(await plainIdesIn(one.directory)), ...(await plainIdesIn(two.directory))]
    t.strictSame(new Set(ides), new Set([later.state.pid, newestRun.pid]))
  })

  await t.test('later jobs are listed with their results, and have run once', async (t) => {
    t.match(await untilJob(user, ended.id, { state: 'Finished' }), { outputBytes: 'done\n'.length })
    await untilJob(user, running.id, { state: 'Running' })
    await scripts.release(held)
    t.match(await untilJob(user, running.id, { state: 'Finished' }), { exitCode: 3 })
    t.strictSame([await scripts.runs(held), await scripts.runs(short)], [1, 1])
  })
})

t.test('running nodes fill an empty database', async (t) => {
  const settings = { cluster: { lease_seconds: 10 } }
  const { cluster, one, two, user, scripts } = await startTwoNodes(t, { settings })
  const sessions = [await usedSession(user, one), await usedSession(user, two)] as const
  await user.ask('PATCH', `/api/v1/sessions/${sessions[1].id}`, { name: 'renamed' })
  const held = await scripts.held('held.sh')
  const job = await submit(user, { script: held })
  await untilJob(user, job.id, { state: 'Running' })
  const load = steadyRequests(t, async () => {
    const answers = await Promise.all(sessions.map(({ url }) => user.ask('GET', `${url}api/told`)))
    return answers.every(({ status }) => status === 200) ? undefined : JSON.stringify(answers)
  })

  const db = await replaceByEmptyDatabase(t, cluster)
  await until(() => takenBack([one, two], 'session').length === 2)
  await untilJob(user, job.id, { state: 'Running' })
  t.strictSame((await load.stop()).failures, [], 'every request to the sessions is answered')
  t.match(await user.session(sessions[1].id), { name: 'renamed', state: 'Active' })

  await t.test('a node that starts afterwards joins the same cluster', async (t) => {
    await two.kill()
    await two.start()
    await untilAllSeeAll(user, cluster)
    for (const session of sessions) t.strictSame(await untilTold(user, session), session.state)
    await scripts.release(held)
    await untilJob(user, job.id, { state: 'Finished' })
    t.equal(await scripts.runs(held), 1)
  })

  await t.test('a row that is deleted by hand returns', async (t) => {
    const [session] = sessions
    await one.stop()
    await db.query('delete from atelier.sessions where id = $1', [session.id])
    await one.start()
    await user.untilState(session.id, 'Active')
    t.strictSame(await untilTold(user, session), session.state)
  })

  await t.test(
    'a session that was stopped and removed in the absence of its node ends',
    async (t) => {
      const [, session] = sessions
      await two.kill()
      await user.untilState(session.id, 'Lost')
      await stop(user, session)
      t.match(await user.ask('DELETE', `/api/v1/sessions/${session.id}`), { status: 204 })
      await two.start()
      await until(async () => (await plainIdesIn(two.directory)).length === 0)
      t.match(await user.ask('GET', `/api/v1/sessions/${session.id}`), { status: 404 })
    },
  )
})
