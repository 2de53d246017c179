import t from 'tap'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { JobScripts } from '../../fixtures/jobs/jobs.ts'
import { takesBackWork } from '../../fixtures/sessions/forgotten-work.ts'
import { placePlainIde } from '../../fixtures/sessions/plain-ide.ts'
import { HPC, startSlurmNodes } from './slurm-nodes.ts'

t.test('sessions and jobs on Slurm outlive the database', async (t) => {
  const place = await dataDirectory(t)
  const nodes = await startSlurmNodes(t, { ides: { directory: await placePlainIde(place) } })
  await takesBackWork(t, { ...nodes, scripts: await JobScripts.in(place), external: HPC })
})
