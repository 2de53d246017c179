import t from 'tap'
import { loadConfig } from '../../src/config/load.ts'
import { ConfigError } from '../../src/config.ts'
import {
  launcherClusters,
  toPositConf,
  type PluginHost,
} from '../../src/config/launcher-clusters.ts'
import { strictly } from '../fixtures/strictly.ts'

const CLUSTER = 'launcher.clusters.'

const configOf = (...settings: string[]) =>
  loadConfig({
    settings: settings.map((each) => CLUSTER + each),
    dataDirectory: '/d',
  })

const hostOf = (...settings: string[]): PluginHost => ({
  config: configOf(...settings),
  root: true,
  serverUser: 'atelier',
  local: { command: '/node', before: ['atelier', 'plugin', 'local'], after: [] },
  accountFlags: ['--user=ada'],
  environment: { PATH: '/bin', ATELIER_RESOLVED_CONFIG: 'secret' },
  checkUser: async () => {},
})

function mistakesOf(...settings: string[]): readonly string[] {
  try {
    configOf(...settings)
    return []
  } catch (error) {
    if (error instanceof ConfigError) return error.problems
    throw error
  }
}

t.test('the default is one cluster, Local, with the local plugin', async (t) => {
  const clusters = launcherClusters(hostOf())
  t.match(clusters, strictly([{ name: 'Local', command: '/node', isRequired: true }]))
  t.strictSame(clusters[0]?.args.slice(0, 3), ['atelier', 'plugin', 'local'])
  t.ok(clusters[0]?.args.includes('--scratch-path=/d/jobs'))
  t.ok(clusters[0]?.args.includes('--user=ada'))
})

t.test('the default cluster is Local, or else the first one in the file', async (t) => {
  const names = (...settings: string[]) => launcherClusters(hostOf(...settings)).map((c) => c.name)
  t.same(names('B.exe=/b', 'A.exe=/a'), ['B', 'A'])
  t.same(names('B.exe=/b', 'Local.type=local', 'A.exe=/a'), ['Local', 'B', 'A'])
})

t.test("a third-party plugin gets the flags of Posit's SDK and no secrets", async (t) => {
  const [slurm] = launcherClusters(hostOf('Slurm.exe=/opt/slurm-plugin'))
  t.match(slurm, { command: '/opt/slurm-plugin', isRequired: false })
  t.same(
    slurm?.args.filter((arg) => !arg.startsWith('--thread-pool-size=')),
    [
      '--enable-debug-logging=0',
      '--heartbeat-interval-seconds=5',
      '--job-expiry-hours=24',
      '--launcher-config-file=/d/launcher/launcher.conf',
      '--logging-dir=/d/log',
      '--plugin-name=Slurm',
      '--scratch-path=/d/jobs-Slurm',
      '--server-user=atelier',
      '--unprivileged=0',
    ],
  )
  t.same(slurm?.environment, { PATH: '/bin' })
})

t.test(
  'Slurm runs jobs beside Local, which runs the sessions even if it is not configured',
  async (t) => {
    const clusters = (...settings: string[]) => launcherClusters(hostOf(...settings))
    const names = (...settings: string[]) => clusters(...settings).map(({ name }) => name)
    t.same(names('Batch.type=slurm'), ['Local', 'Batch'])
    t.same(names('Batch.type=slurm', 'A.exe=/a'), ['A', 'Batch'])
    const [local, slurm] = clusters('Batch.type=slurm', 'Batch.config_file=/c')
    t.match(local, { isRequired: true })
    t.match(slurm, { command: '/node', isRequired: false })
    t.same(slurm?.args.slice(0, 3), ['atelier', 'plugin', 'slurm'])
    t.ok(slurm?.args.includes('--config-file=/c'))
    t.ok(slurm?.args.includes('--user=ada'))
    t.match(
      mistakesOf('Local.type=slurm'),
      strictly([/Local\.type: .*runs sessions on this server/]),
    )
  },
)

t.test('Grid Engine runs beside Local, and its jobs get the paths of its hosts', async (t) => {
  const [local, grid] = launcherClusters(hostOf('G.type=grid-engine', 'G.node_path=/n'))
  t.equal(local?.name, 'Local')
  t.strictSame(grid?.args.slice(0, 3), ['atelier', 'plugin', 'grid-engine'])
  t.equal(grid?.places?.node, '/n')
  t.match(mistakesOf('S.type=slurm', 'S.node_path=/n'), strictly([/node_path: applies to type/]))
})

t.test('with another default cluster, this server runs no sessions itself', async (t) => {
  const host = hostOf('K.type=kubernetes', 'K.config_file=/c')
  t.match(launcherClusters(host), strictly([{ name: 'Local' }, { name: 'K', isRequired: false }]))
  const auth = { ...host.config.auth, method: 'pam' as const }
  const launcher = { ...host.config.launcher, default_cluster: 'K' }
  const pod = { ...host, root: false, config: { ...host.config, auth, launcher } }
  const [only, ...others] = launcherClusters(pod)
  t.same(others, [])
  t.same(only?.args.slice(0, 3), ['atelier', 'plugin', 'kubernetes'])
  t.ok(only?.args.includes('--config-file=/c'))
  // The account of the Launcher is not that of the pods.
  t.notOk(only?.args.some((arg) => arg.startsWith('--user=')))
  t.match(
    mistakesOf('Local.type=kubernetes'),
    strictly([/Local\.type: .*runs sessions on this server/]),
  )
})

t.test("launcher.conf has Posit's format", async (t) => {
  const conf = toPositConf(hostOf('Local.type=local', 'Slurm.exe=/p', 'Slurm.config_file=/c'))
  const sections = conf.split('\n\n').map((section) => section.trim().split('\n'))
  t.match(sections[1]?.[0], '[server]')
  t.ok(sections[1]?.includes('server-user=atelier'))
  t.same(sections.slice(2), [
    ['[cluster]', 'name=Local', 'type=Local', 'exe=/node'],
    ['[cluster]', 'name=Slurm', 'type=Plugin', 'exe=/p', 'config-file=/c'],
  ])
})

t.test('explains an invalid setting', async (t) => {
  t.match(
    mistakesOf('S.type=plugin'),
    strictly([/exe: is missing; set it to the program of the plugin/]),
  )
  t.match(mistakesOf('S.type=local', 'S.exe=/p'), strictly([/exe: applies to type "plugin" only/]))
  t.match(mistakesOf('S.exe=p'), strictly([/S\.exe: is "p"; it must be an absolute path/]))
  t.match(
    mistakesOf('S.exe=/p', 'S.job_expiry=1'),
    strictly([/did you mean launcher\.clusters\.S\.job_expiry_hours/]),
  )
  t.match(mistakesOf('"a:b".exe=/p'), strictly([/a:b: is not a valid name for a Launcher cluster/]))
})
