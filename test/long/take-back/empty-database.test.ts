import t from 'tap'
import { untilAllSeeAll } from '../../fixtures/clients/cluster-view.ts'
import { steadyRequests } from '../../fixtures/clients/steady-requests.ts'
import { submit, untilJob } from '../../fixtures/jobs/jobs.ts'
import { replaceByEmptyDatabase } from '../../fixtures/postgres/empty-database.ts'
import { plainIdesIn, untilIdeState } from '../../fixtures/sessions/plain-ide.ts'
import { until } from '../../fixtures/until.ts'
import { startTwoNodes, stop, takenBack, usedSession } from './two-nodes.ts'

t.test('running nodes fill an empty database', async (t) => {
  const settings = { cluster: { lease_seconds: 10 } }
  const { cluster, one, two, user, scripts } = await startTwoNodes(t, { settings })
  const sessions = [await usedSession(user, one), await usedSession(user, two)] as const
  await user.request('PATCH', `/api/v1/sessions/${sessions[1].id}`, { name: 'renamed' })
  const held = await scripts.held('held.sh')
  const job = await submit(user, { script: held })
  await untilJob(user, job.id, { state: 'Running' })
  const load = steadyRequests(t, async () => {
    const answers = await Promise.all(
      sessions.map(({ url }) => user.request('GET', `${url}api/told`)),
    )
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
    for (const session of sessions) t.strictSame(await untilIdeState(user, session), session.state)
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
    t.strictSame(await untilIdeState(user, session), session.state)
  })

  await t.test(
    'a session that was stopped and removed in the absence of its node ends',
    async (t) => {
      const [, session] = sessions
      await two.kill()
      await user.untilState(session.id, 'Lost')
      await stop(user, session)
      t.match(await user.request('DELETE', `/api/v1/sessions/${session.id}`), { status: 204 })
      await two.start()
      await until(async () => (await plainIdesIn(two.directory)).length === 0)
      t.match(await user.request('GET', `/api/v1/sessions/${session.id}`), { status: 404 })
    },
  )
})
