import t from 'tap'
import { loadConfig } from '../../src/config/load.ts'
import { configuredLimits } from '../../src/config/configured-limits.ts'

const typesOf = (...settings: string[]) =>
  configuredLimits(loadConfig({ file: undefined, settings, dataDirectory: '/nowhere' }))

t.test('only limits for this server need its cgroups', async (t) => {
  const slurm = 'launcher.clusters.Slurm.type="slurm"'
  const local = 'launcher.clusters.Local.type="local"'
  t.strictSame(typesOf('limits.ann.sessions=1'), [])
  t.strictSame(typesOf('limits.ann.processes=99', 'profiles.a.cpus=1'), ['cpuCount', 'processes'])
  t.strictSame(typesOf(local, slurm, 'profiles.a.cpus=1', 'profiles.a.cluster="Slurm"'), [])
  t.strictSame(typesOf(slurm, 'launcher.default_cluster="Slurm"', 'limits.ann.memory_mib=999'), [])
})
