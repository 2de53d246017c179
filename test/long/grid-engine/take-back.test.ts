import t from 'tap'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { startTestCluster } from '../../fixtures/cluster.ts'
import { makeAccount } from '../../fixtures/identity/accounts.ts'
import { JobScripts } from '../../fixtures/jobs/jobs.ts'
import { takesBackWork } from '../../fixtures/sessions/forgotten-work.ts'
import { placePlainIde } from '../../fixtures/sessions/plain-ide.ts'
import { startGridEngine } from './fixtures/grid-engine.ts'

t.test('sessions and jobs on Grid Engine outlive the database', async (t) => {
  const { name: account } = await makeAccount(t)
  const grid = await startGridEngine(t)
  const place = await dataDirectory(t)
  const settings = {
    ides: { directory: await placePlainIde(place) },
    launcher: { clusters: { Grid: { type: 'grid-engine', config_file: grid.configFile } } },
  }
  const cluster = await startTestCluster(t, { nodes: 1, account, settings })
  const [node] = cluster.nodes
  if (node === undefined) throw new Error('there is no node')
  const user = await cluster.signIn(node)
  await takesBackWork(t, { cluster, user, scripts: await JobScripts.in(place), external: 'Grid' })
})
