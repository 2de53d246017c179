import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import t from 'tap'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { startTestCluster } from '../../fixtures/cluster.ts'
import { until } from '../../fixtures/until.ts'
import { startSlurm } from '../../launcher/plugins/slurm/fixtures/slurm-cluster.ts'

const slurm = await startSlurm(t)
const file = join(await dataDirectory(t), 'slurm-plugin.conf')
await writeFile(file, `slurm-conf=${slurm.conf}\npoll-interval-seconds=0.5\n`)
const hpc = { type: 'slurm', config_file: file }

for (const [title, clusters, expected] of [
  ['with a local cluster, pages submit nothing to Slurm', { hpc, Here: { type: 'local' } }, []],
  ['without one, all pages share one helper', { hpc }, ['helper']],
] as const) {
  t.test(title, async (t) => {
    const launcher = { default_cluster: 'hpc', clusters }
    const cluster = await startTestCluster(t, { nodes: 1, settings: { launcher } })
    const [node] = cluster.nodes
    if (node === undefined) throw new Error('the node is missing')
    const user = await cluster.signIn(node)
    // A node answers before its Launcher does.
    await until(async () => (await user.ask('GET', '/api/v1/launcher/jobs')).status === 200)
    for (const path of ['/versions', '/projects', '/files']) {
      const { status, body } = await until(async () => {
        const answer = await user.ask<{ error?: { pending?: true } }>('GET', `/api/v1${path}`)
        return !answer.body.error?.pending && answer
      })
      t.equal(status, 200, path, { body })
    }
    const { stdout = '' } = await slurm.run('squeue', '--noheader', '--states=all', '--format=%j')
    t.strictSame(stdout.split('\n').filter(Boolean), expected)
  })
}
