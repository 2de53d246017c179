import t from 'tap'
import { startEndingSite } from '../../fixtures/jobs/ending-site.ts'
import { checkEndings, commonWays, type Ways } from '../../fixtures/jobs/endings.ts'
import { startGridEngine } from './fixtures/grid-engine.ts'

t.test('a job on Grid Engine that was ended is no success', async (t) => {
  const grid = await startGridEngine(t)
  // By default, Grid Engine sends only SIGKILL, which leaves the same traces as a power cut.
  await grid.run('qconf', '-mattr', 'queue', 'terminate_method', 'SIGTERM', 'all.q', 'short.q')
  const site = await startEndingSite(t, { type: 'grid-engine', config_file: grid.configFile })
  const ways: Ways = {
    cancel: { end: ({ clusterJobId = '' }) => grid.run('qdel', clusterJobId) },
    shutdown: { end: (job) => site.signalAll(`JOB_ID=${job.clusterJobId}`, 'SIGTERM') },
    'power cut': { end: (job) => site.signalAll(`JOB_ID=${job.clusterJobId}`, 'SIGKILL') },
  }
  const time = { request: { options: { timeLimitSeconds: 60 } } }
  await checkEndings(t, site, { ...commonWays(site), ...ways, time })
  const outage = site.outage(async () => (await grid.run('qstat', '-u', '*')) === '')
  await checkEndings(t, site, { ...ways, time }, outage)
})
