import t from 'tap'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { untilAllSeeAll } from '../../fixtures/clients/cluster-view.ts'
import { startTestCluster } from '../../fixtures/cluster.ts'
import { untilOwnAnswers } from '../../fixtures/releases/own-answers.ts'
import { programOf } from '../../fixtures/releases/releases.ts'
import { echoOf, placeEchoApp } from '../../fixtures/sessions/apps.ts'
import { until } from '../../fixtures/until.ts'

t.test('a node of release 17db7533 works beside sessions of apps', async (t) => {
  const program = programOf('17db7533')
  const cluster = await startTestCluster(t, { nodes: 1, inheriting: true, program })
  const [old] = cluster.nodes
  if (old === undefined) throw new Error('there is no node')
  const atOld = await cluster.signIn(old)
  const command = `${await placeEchoApp(await dataDirectory(t))} "$ATELIER_SOCKET" $ATELIER_BASE_PATH`
  const added = await cluster.add('node-2', { apps: { notes: { command, keep_path: true } } })
  await added.revive()
  const user = atOld.at(added.address)
  await untilOwnAnswers(user)
  await untilAllSeeAll(user, { ...cluster, nodes: [old, added] })

  const sessions = [await user.start('notes'), await user.start('notes')]
  t.strictSame(
    sessions.map(({ node }) => node),
    [added.name, added.name],
    'the old node gets none',
  )
  const { id = '', url = '' } = sessions[0] ?? {}
  await atOld.untilState(id, 'Active')
  const { pid, url: got } = await echoOf(atOld, `${url}a`)
  t.equal(got, `${url}a`, 'the old node forwards requests')

  const { page, signIn, ownErrors } = await openBrowser(t)
  await signIn(atOld)
  await page.goto(old.address)
  await page.locator(`a[href="${url}"]`).first().waitFor()
  t.strictSame(ownErrors, [], 'its page lists the sessions')

  await cluster.db.query('delete from atelier.sessions where id = $1', [id])
  await cluster.db.query('delete from atelier.removed_sessions')
  await added.kill()
  await added.start()
  await until(async () => (await user.session(id)).state === 'Active')
  t.equal((await user.session(id)).ide, 'notes', 'the new node takes a forgotten session back')
  t.equal((await echoOf(user, url)).pid, pid)
})
