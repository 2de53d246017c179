import t from 'tap'
import { countsEndedWorkers, startEndingSite } from '../../fixtures/jobs/ending-site.ts'
import { checkEndings, commonWays, EATS_MEMORY } from '../../fixtures/jobs/endings.ts'

// server/unit-endings.test.ts has the ways that need systemd.
t.test('a job on this server that was ended is no success', async (t) => {
  const site = await startEndingSite(t, undefined, { limits: { '*': { memory_mib: 300 } } })
  await checkEndings(t, site, { ...commonWays(site), memory: { work: EATS_MEMORY } })
  await countsEndedWorkers(t, site)
})
