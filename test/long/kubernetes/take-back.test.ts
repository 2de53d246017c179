import t from 'tap'
import { startPodCluster } from '../../fixtures/kubernetes/pod-cluster.ts'
import { takesBackWork } from '../../fixtures/sessions/forgotten-work.ts'
import { placePlainIde } from '../../fixtures/sessions/plain-ide.ts'

t.test('sessions and jobs in pods outlive the database', async (t) => {
  const pods = await startPodCluster(t, { ides: placePlainIde })
  await takesBackWork(t, { ...pods, external: 'pods' })
})
