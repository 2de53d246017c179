import { join } from 'node:path'
import t from 'tap'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { startTestCluster, type TestNode } from '../../fixtures/cluster.ts'
import { untilAllSeeAll } from '../../fixtures/clients/cluster-view.ts'
import { keepsOutputWhole } from '../../fixtures/jobs/job-output.ts'
import { JobScripts } from '../../fixtures/jobs/jobs.ts'

t.test('100 MiB of output are stored and streamed even if the node is killed', async (t) => {
  const directory = await dataDirectory(t)
  const jobs = { directory: join(directory, 'job-output'), shared: true }
  const cluster = await startTestCluster(t, { nodes: 2, settings: { jobs } })
  const user = await cluster.signIn(cluster.nodes[0] as TestNode)
  await untilAllSeeAll(user, cluster)
  const scripts = await JobScripts.in(directory)
  const parts = { cluster, user, scripts }
  await keepsOutputWhole(t, parts, { lines: 2_000_000, killedAt: [0.2, 0.5] })
})
