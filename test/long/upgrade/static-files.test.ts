import t from 'tap'
import { untilAllSeeAll } from '../../fixtures/clients/cluster-view.ts'
import { BUILT_PROGRAM, startTestCluster } from '../../fixtures/cluster.ts'
import { untilOwnAnswers } from '../../fixtures/releases/own-answers.ts'
import { programOf } from '../../fixtures/releases/releases.ts'
import { until } from '../../fixtures/until.ts'
import { LAB_SCRIPT, scriptOfPage } from '../static-files/page-script.ts'

t.test('pages get the shared address of their files only after the last node', async (t) => {
  const program = programOf('b05062c4')
  const cluster = await startTestCluster(t, { nodes: 1, inheriting: true, program })
  const [old] = cluster.nodes
  if (old === undefined) throw new Error('there is no node')
  const atOld = await cluster.signIn(old)
  const ofOld = await atOld.start('jupyterlab')
  const added = await cluster.add('node-2')
  await added.revive()
  const user = atOld.at(added.address)
  await untilOwnAnswers(user)
  await untilAllSeeAll(user, { ...cluster, nodes: [old, added] })
  // The node with fewer sessions gets this one.
  const ofNew = await user.start('jupyterlab')
  t.equal(ofNew.node, added.name)
  const scriptOf = ({ url }: typeof ofNew) => scriptOfPage(user, `${url}lab`, LAB_SCRIPT)

  const before = await scriptOf(ofNew)
  t.ok(before.startsWith(ofNew.url), before)
  t.equal((await atOld.fetch(before)).status, 200, 'the old node delivers the script')

  await old.change(BUILT_PROGRAM)
  await until(async () => (await scriptOf(ofNew)).startsWith('/ide-files/'))
  const kept = await until(() => scriptOf(ofOld))
  t.ok(kept.startsWith(ofOld.url), 'a session of the old release keeps its addresses')
  t.equal((await user.fetch(kept)).status, 200)
})
