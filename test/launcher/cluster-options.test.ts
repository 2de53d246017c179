import t from 'tap'
import type { LauncherStatus } from '../../src/launcher/service/launcher-status.ts'
import { clusterOptions, withOptions } from '../../src/launcher/cluster-options.ts'
import { ExternalClusters } from '../../src/launcher/external-clusters.ts'
import type { JobSpec } from '../../src/launcher/service/job.ts'
import { configSchema } from '../../src/config/schema.ts'

const SPEC: JobSpec = {
  user: 'ann',
  name: 'fit',
  exe: '/bin/sh',
  args: [],
  environment: {},
  workingDirectory: '/home/ann',
  tags: [],
  resourceLimits: [{ type: 'cpuCount', value: '2' }],
}

t.test('options become the fields of Posit’s protocol', async (t) => {
  const options = clusterOptions.parse({
    queue: 'long',
    account: 'physics',
    gpus: 2,
    gpuType: 'a100',
    timeLimitSeconds: 3600,
    image: 'r.sif',
    qos: null,
  })
  const { queues, container, config, resourceLimits } = withOptions(SPEC, options)
  t.strictSame(
    { queues, container, config, resourceLimits },
    {
      queues: ['long'],
      container: { image: 'r.sif' },
      config: [
        { name: 'account', value: 'physics' },
        { name: 'gpuType', value: 'a100' },
        { name: 'timeLimitSeconds', value: '3600' },
      ],
      resourceLimits: [
        { type: 'cpuCount', value: '2' },
        { type: 'nvidiaGpuCount', value: '2' },
      ],
    },
  )
})

t.test('a submission without options stays as it is', async (t) => {
  t.strictSame(withOptions(SPEC, null), SPEC)
  t.strictSame(withOptions(SPEC, {}), SPEC)
})

t.test('an option that a cluster’s command would read as a flag is refused', async (t) => {
  for (const account of ['-x', '--uid=0', '', 'a\nb', ' ']) {
    t.notOk(clusterOptions.safeParse({ account }).success, JSON.stringify(account))
  }
  t.notOk(clusterOptions.safeParse({ partition: 'long' }).success, 'an unknown option')
})

t.test('sessions run in the default cluster and in external ones', async (t) => {
  const { launcher } = configSchema.parse({
    data: { directory: '/var/lib/atelier' },
    launcher: {
      clusters: {
        Local: { type: 'local' },
        hpc: { type: 'slurm' },
        other: { type: 'local' },
        own: { exe: '/x' },
        batch: { exe: '/x', shared_jobs: true },
      },
    },
  })
  const status = { clusters: [{ name: 'Local', isDefault: true }] } as unknown as LauncherStatus
  const clusters = new ExternalClusters({
    configured: launcher,
    launcher: { status: async () => status },
  })
  t.strictSame(clusters.names, ['hpc', 'own', 'batch'])
  t.strictSame(clusters.shared, ['hpc', 'batch'], 'a plugin may only know the jobs of its server')
  t.equal(await clusters.forSession('hpc'), 'hpc')
  t.equal(await clusters.forSession('Local'), null, 'the default cluster has no name in sessions')
  t.equal(await clusters.forSession(null), null)
  await t.rejects(clusters.forSession('other'), {
    code: 'CLUSTER_UNKNOWN',
    message: /Available: Local, hpc, own, batch\.$/,
  })
  const elsewhere = new ExternalClusters({
    configured: { ...launcher, default_cluster: 'hpc' },
    launcher: { status: async () => status },
  })
  t.equal(await elsewhere.forSession(null), 'hpc', 'the configuration names the default cluster')
})
