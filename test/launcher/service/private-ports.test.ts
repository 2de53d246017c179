import t from 'tap'
import { type JobSpec, PRIVATE_PORT_VARIABLE } from '../../../src/launcher/service/job.ts'
import { PrivatePorts } from '../../../src/launcher/service/private-ports/private-ports.ts'
import { silent } from '../../fixtures/silent-log.ts'

const JOB = {
  user: 'ada',
  name: '',
  exe: 'a',
  args: [],
  environment: {},
  workingDirectory: '',
  tags: [],
}
const APP = { ...JOB, environment: { [PRIVATE_PORT_VARIABLE]: '' } }

/** Returns a host on which only the ports 65534 and 65535 are free. */
function hostWith(scope: 'none' | 'apps' | 'all') {
  const host = { jobs: [] as JobSpec[], chains: '', hasNft: true, hasPlugin: true }
  const check = async () => {
    if (!host.hasNft) throw new Error('No nft.')
  }
  const launcher = () =>
    new PrivatePorts({
      scope: () => scope,
      clusters: ['Local'],
      isRequired: () => scope === 'all',
      trusted: async () => [0, 999],
      table: { check, set: (chains) => check().then(() => void (host.chains = chains)) },
      uidOf: async (user) => (user === 'ada' ? 1001 : 1002),
      listeningPorts: () => Array.from({ length: 65_534 }, (_, port) => port),
      liveJobs: async () => (host.hasPlugin ? host.jobs : Promise.reject(new Error('No plugin.'))),
      log: silent,
    })
  const start = async (spec: JobSpec) => {
    host.jobs.push(spec)
    return spec.environment[PRIVATE_PORT_VARIABLE]
  }
  return { host, launcher, start, ports: launcher() }
}

t.test('a port is closed before its job starts, and until the job ends', async (t) => {
  const { host, ports, start } = hostWith('apps')
  const slowly = async (spec: JobSpec) => {
    const rule = `${spec.environment[PRIVATE_PORT_VARIABLE]} . 1001`
    t.match(host.chains, rule)
    await ports.run()
    t.match(host.chains, rule)
    return start(spec)
  }
  const given = await Promise.all([APP, APP].map((spec) => ports.submit('Local', spec, slowly)))
  t.strictSame(new Set(given), new Set(['65534', '65535']))
  host.jobs = []
  await ports.run()
  t.equal(host.chains, '')
})

t.test('a silent plugin opens no port', async (t) => {
  const { host, ports, launcher } = hostWith('apps')
  await t.rejects(ports.submit('Local', APP, () => Promise.reject(new Error('Timeout.'))))
  await ports.run()
  t.match(host.chains, '. 1001')
  Object.assign(host, { hasPlugin: false, chains: '' })
  await ports.run()
  await launcher().run()
  t.match(host.chains, '. 1001')
})

t.test('only "all" protects other jobs, and nothing protects other hosts', async (t) => {
  for (const [scope, cluster, spec, isProtected] of [
    ['all', 'Local', JOB, true],
    ['apps', 'Local', JOB, false],
    ['all', 'Slurm', APP, false],
    ['none', 'Local', APP, false],
  ] as const) {
    const { host, ports, start } = hostWith(scope)
    t.notOk(await ports.submit(cluster, spec, start))
    t.equal(host.chains !== '', isProtected)
  }
})

t.test('without nft, an app gets no private port, and "all" refuses jobs', async (t) => {
  const [apps, all] = [hostWith('apps'), hostWith('all')]
  apps.host.hasNft = all.host.hasNft = false
  t.equal(await apps.ports.submit('Local', APP, apps.start), '')
  t.equal(await apps.ports.problem(), 'No nft.')
  await t.rejects(all.ports.submit('Local', JOB, all.start), /private_ports demands\. No nft\./)
})
