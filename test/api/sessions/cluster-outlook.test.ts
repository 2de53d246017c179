import t from 'tap'
import { ClusterOutlook } from '../../../src/api/sessions/cluster-outlook.ts'
import type { Job } from '../../../src/launcher/service/job.ts'

t.test('a session that runs does not say why it waited before', async (t) => {
  const job = { id: '1', status: 'Pending', host: '', waitsFor: 'All nodes are busy.' } as Job
  const outlook = new ClusterOutlook({
    launcher: { find: async () => ({ jobs: [job], unavailable: [] }), get: async () => job },
    externalClusters: { has: () => true },
  })
  const session = { cluster: 'Slurm', jobId: '1' }
  await outlook.refresh([{ ...session, state: 'Starting' }])
  t.equal(outlook.of({ ...session, state: 'Starting' }).waitsFor, 'All nodes are busy.')
  t.equal(outlook.of({ ...session, state: 'Active' }).waitsFor, null)
})

t.test('a session that has just started shows its time limit at once', async (t) => {
  let job = { id: '1', status: 'Pending', host: '' } as Job & { endsAt?: string }
  const outlook = new ClusterOutlook({
    launcher: { find: async () => ({ jobs: [job], unavailable: [] }), get: async () => job },
    externalClusters: { has: () => true },
  })
  const session = { cluster: 'Slurm', jobId: '1' }
  await outlook.refresh([{ ...session, state: 'Starting' }])
  const endsAt = '2026-01-01T00:00:00.000Z'
  job = { ...job, status: 'Running', endsAt }
  await outlook.refresh([{ ...session, state: 'Active' }])
  t.equal(outlook.of({ ...session, state: 'Active' }).endsAt, endsAt)
})

t.test('a node shows the time limit of a session that another node has submitted', async (t) => {
  const endsAt = '2026-01-01T00:00:00.000Z'
  const job = { id: '1', status: 'Running', host: 'n1', endsAt } as Job
  const outlook = new ClusterOutlook({
    launcher: {
      find: async () => ({ jobs: [], unavailable: [] }),
      get: async (id) => (id === job.id ? job : undefined),
    },
    externalClusters: { has: () => true },
  })
  const session = { cluster: 'Slurm', jobId: '1', state: 'Active' }
  await outlook.refresh([{ ...session, jobId: 'forgotten' }, session])
  t.equal(outlook.of(session).endsAt, endsAt)
})
