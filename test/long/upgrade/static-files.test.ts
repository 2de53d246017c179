import t from 'tap'
import { BUILT_PROGRAM, startTestCluster, type TestNode } from '../../fixtures/cluster.ts'
import { programOf } from '../../fixtures/releases/releases.ts'
import { until } from '../../fixtures/until.ts'
import { LAB_SCRIPT, scriptOfPage } from '../static-files/page-script.ts'

t.test('a session of an early 0.1.0 keeps the addresses of its files', async (t) => {
  const program = programOf('0.1.0-early.2')
  const cluster = await startTestCluster(t, { nodes: 1, inheriting: true, program })
  const [node] = cluster.nodes as [TestNode]
  const user = await cluster.signIn(node)
  const ofOld = await user.start('jupyterlab')
  await node.change(BUILT_PROGRAM)
  const ofNew = await user.start('jupyterlab')
  const scriptOf = ({ url }: typeof ofNew) => scriptOfPage(user, `${url}lab`, LAB_SCRIPT)

  await until(async () => (await scriptOf(ofNew)).startsWith('/ide-files/'))
  const kept = await until(() => scriptOf(ofOld))
  t.ok(kept.startsWith(ofOld.url), kept)
  t.equal((await user.fetch(kept)).status, 200)
})
