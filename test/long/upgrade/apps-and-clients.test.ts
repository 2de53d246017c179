import t from 'tap'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { createToken, signedInLaptop } from '../../fixtures/clients/laptop.ts'
import { BUILT_PROGRAM, startTestCluster, type TestNode } from '../../fixtures/cluster.ts'
import { JobScripts } from '../../fixtures/jobs/jobs.ts'
import { untilOwnResponses } from '../../fixtures/releases/own-answers.ts'
import { LAST_RELEASE } from '../../fixtures/releases/releases.ts'
import { echoOf, placeEchoApp } from '../../fixtures/sessions/apps.ts'
import { until } from '../../fixtures/until.ts'

const { version, program } = LAST_RELEASE

t.test(`a node of release ${version} is upgraded`, async (t) => {
  const place = await dataDirectory(t)
  const command = `${await placeEchoApp(place)} "$ATELIER_SOCKET" $ATELIER_BASE_PATH`
  const settings = { apps: { notes: { command, keep_path: true } } }
  const cluster = await startTestCluster(t, { nodes: 1, inheriting: true, program, settings })
  const [node] = cluster.nodes as [TestNode]
  const user = await cluster.signIn(node)
  const app = await user.start('notes')
  const { pid } = await echoOf(user, app.url)
  await user.start('ssh', 'Active', { name: 'earlier' })
  const laptop = await signedInLaptop(t, user)
  await node.change(BUILT_PROGRAM)
  await untilOwnResponses(user)

  await t.test('its client reaches sessions of both versions by SSH', async (t) => {
    await user.start('ssh', 'Active', { name: 'later' })
    t.equal(await laptop.output('ssh earlier.atelier echo inside'), 'inside')
    t.equal(await laptop.output('atelier ssh later -- echo inside'), 'inside')
  })

  await t.test('its client signs in again, lists sessions and follows a job', async (t) => {
    const { token } = await createToken(user)
    await laptop.output(`atelier login ${user.address} --with-token <<<${token}`)
    t.match(await laptop.output('atelier session list'), app.id)
    const script = await (await JobScripts.in(place)).write('answer.sh', 'echo $((6 * 7))')
    t.match(await laptop.output(`atelier job submit --follow ${script}`), /^42$/m)
  })

  await t.test('its app keeps running, and is taken back if it is forgotten', async (t) => {
    t.equal((await echoOf(user, app.url)).pid, pid)
    await cluster.db.query('delete from atelier.sessions where id = $1', [app.id])
    await cluster.db.query('delete from atelier.removed_sessions')
    await node.kill()
    await node.start()
    await until(async () => (await user.session(app.id)).state === 'Active')
    t.equal((await user.session(app.id)).ide, 'notes')
    t.equal((await echoOf(user, app.url)).pid, pid)
  })
})
