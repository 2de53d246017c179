import t from 'tap'
import { batchCases } from '../slurm/batch-cases.ts'
import { startBatchUser } from '../slurm/batch-user.ts'
import { startSite } from './slurm-site.ts'

t.test('batch scripts on Slurm 24.11', async (t) => {
  const { slurm } = await startSite(t)
  await batchCases(t, await startBatchUser(t, slurm))
})
