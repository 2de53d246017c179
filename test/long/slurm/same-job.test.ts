import t from 'tap'
import { runsTheSameJobs } from '../../fixtures/jobs/same-job.ts'
import { startSlurm } from '../../launcher/plugins/slurm/fixtures/slurm-cluster.ts'
import { slurmTarget } from './slurm-target.ts'

t.test('jobs on Slurm run as everywhere', async (t) => {
  await runsTheSameJobs(t, await slurmTarget(t, await startSlurm(t)))
})
