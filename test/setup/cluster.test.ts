import t from 'tap'
import { PATHS } from '../../src/setup/paths.ts'
import { describeSite, parseSiteDescription, type Site } from '../../src/setup/site.ts'
import { CLUSTER, commandsOf, EMPTY_DATABASE, Machine, stepsOf } from './fixtures/planning.ts'

const SITE_FILE = '/root/site.atelier'
const MARKER = '/home/.atelier-homes'
const FIRST = { answers: { cluster: CLUSTER }, siteFile: SITE_FILE }
const DEBIAN = { name: 'debian', gid: 100, home: '/home/debian', shell: '/bin/sh' }
const online = (name: string) => ({ name, url: 'https://10.0.0.11:8788', isOnline: true })
const RUNNING = { ...EMPTY_DATABASE, hasData: true, nodes: [online('node-1')] }

function siteOf({ server }: Machine): Site {
  return parseSiteDescription(JSON.parse(server.text(SITE_FILE)), SITE_FILE)
}

function firstServer(settings = ''): Machine {
  const machine = new Machine()
  machine.server.put('/etc/atelier/logo.png', Buffer.from([0x89, 0xff]))
  machine.setUp({ ...FIRST, answers: { cluster: CLUSTER, settings } })
  return machine
}

function otherServer(): Machine {
  const machine = new Machine()
  Object.assign(machine.server, { hostname: 'node-2', addresses: ['192.0.2.1', '10.0.0.12'] })
  machine.server.put(MARKER, '')
  return machine
}

const joining = (site: Site) => ({ origin: { kind: 'join', site }, database: RUNNING }) as const

function restoring(site: Site | undefined) {
  const clusterKey = site?.clusterKey ?? 'old-key\n'
  return { origin: { kind: 'restore', file: '/b.gz', madeAt: 'then', clusterKey, site } } as const
}

t.test('the first server opens Postgres and the node only to its network', async (t) => {
  const machine = new Machine()
  const plan = machine.setUp(FIRST)
  t.match(commandsOf(plan).join(), "'host atelier atelier 10.0.0.0/24 scram-sha-256'")
  t.match(JSON.stringify(plan.steps), "listen_addresses = 'localhost,10.0.0.11'")
  t.match(
    machine.server.text(`${PATHS.units}/atelier.socket.d/port.conf`),
    'IPAddressDeny=any\nIPAddressAllow=localhost 10.0.0.0/24\n',
  )
  t.match(plan.context?.config.routing, { mode: 'single-node', node: 'node-1' })
  t.equal(machine.server.stat(SITE_FILE)?.mode, 0o600)
  t.strictSame(machine.plan(FIRST).steps, [])
})

t.test("a later cluster keeps the administrator's lines, and never replaces them", async (t) => {
  const machine = new Machine()
  machine.setUp()
  const own = '\n# Ours\n[server]\nconnections = 500 # enough\n'
  machine.server.put(PATHS.config, machine.server.text(PATHS.config) + own)
  t.strictSame(stepsOf(machine.setUp(FIRST)), [
    'authority',
    'cluster',
    'open-database',
    'services',
    'first-server',
    'recent-backups',
    'new-backup',
    'site-file',
    'doctor',
  ])
  t.match(machine.server.text(PATHS.config), `${own}host = "0.0.0.0"\n`)
})

t.test('with a load balancer there is no nginx, and nodes trust only the balancer', async (t) => {
  const cluster = { ...CLUSTER, balancers: ['10.1.0.5'] }
  const first = new Machine()
  const plan = first.setUp({ ...FIRST, answers: { cluster, certificate: undefined } })
  t.notMatch(commandsOf(plan).join(), 'nginx')
  for (const { context } of [plan, otherServer().plan(joining(siteOf(first)))]) {
    t.strictSame(context?.config.server.trusted_proxies, ['10.1.0.5'])
    t.equal(context?.config.routing.mode, 'load-balancer')
  }
  const other = first.plan({ answers: { cluster: { ...CLUSTER, balancers: ['10.1.0.6'] } } })
  t.strictSame(other.context?.config.server.trusted_proxies, ['10.1.0.6'])
})

t.test('the first server must be in the network, with homes and database for others', async (t) => {
  const machine = new Machine()
  const elsewhere = { cluster: { ...CLUSTER, network: '10.9.0.0/24' } }
  t.match(machine.plan({ answers: elsewhere }).conflicts.join(), 'no address in 10.9.0.0/24')
  const local = machine.plan({
    answers: { cluster: CLUSTER, database: 'given' },
    secrets: { databaseUrl: 'postgres://a@localhost/a' },
    database: EMPTY_DATABASE,
  })
  t.match(local.conflicts.join(), 'at a loopback address')
  machine.server.isSquashed = true
  t.match(machine.plan(FIRST).conflicts.join(), `Root cannot create ${MARKER}`)
})

t.test('a node joins with the key, the files and the settings, but its own address', async (t) => {
  const first = firstServer('site.logo_file = "/etc/atelier/logo.png"')
  const second = otherServer()
  const plan = second.setUp(joining(siteOf(first)))
  for (const path of [PATHS.clusterKey, PATHS.authority, '/etc/atelier/logo.png'])
    t.strictSame(second.server.read(path), first.server.read(path), path)
  t.match(second.server.text(PATHS.databaseUrl), '@10.0.0.11:5432/atelier?sslmode=verify-full&')
  t.not(second.server.text(PATHS.nodeKey), first.server.text(PATHS.nodeKey))
  t.equal(plan.context?.config.node.url, 'https://10.0.0.12:8788')
  t.strictSame(plan.context?.config.server.trusted_proxies, [])
  t.notMatch(commandsOf(plan).join(), /nginx|postgres|atelier-backup/)
  t.match(commandsOf(plan).join('\n'), /useradd .*--uid 1000 .*shared-home.*systemctl restart/s)
  t.strictSame(second.plan(joining(siteOf(first))).steps, [])

  first.server.put(PATHS.config, `${first.server.text(PATHS.config)}[log]\nlevel = "debug"\n`)
  t.strictSame(stepsOf(first.setUp(FIRST)), ['first-server', 'site-file'])
  t.equal(second.setUp(joining(siteOf(first))).context?.config.log.level, 'debug')
})

t.test('a join is refused without the homes, the uids, the clock or its own name', async (t) => {
  const site = siteOf(firstServer())
  const bob = { users: [{ name: 'bob', uid: 1001 }] }
  const cases: [change: (machine: Machine) => unknown, database: object, message: string][] = [
    [({ server }) => server.files.delete(MARKER), {}, `does not see ${MARKER}`],
    [() => undefined, { clockAheadMs: -6000 }, '6 s behind'],
    [() => undefined, { nodes: [online('node-2')] }, 'a node named node-2 already'],
    [() => undefined, bob, 'bob has 1001 in the cluster, but no account here'],
    [({ server }) => server.addAccount('bob', 1002), bob, 'but 1002 here'],
    [({ server }) => server.addAccount('ada', 1002), {}, 'ada has 1000 in the cluster'],
    [
      ({ server }) => server.accounts.push({ ...DEBIAN, uid: 1000 }),
      {},
      'which belongs to debian here',
    ],
    [
      ({ server }) => [server.addAccount('eve', 1003), server.addFolder('/home/eve', 1004)],
      {},
      'eve has 1004 in the cluster, but 1003 here',
    ],
    [() => undefined, { problem: 'timeout' }, "Cannot reach the cluster's database: timeout"],
  ]
  for (const [change, database, message] of cases) {
    const machine = otherServer()
    change(machine)
    const { conflicts } = machine.plan({ ...joining(site), database: { ...RUNNING, ...database } })
    t.equal(conflicts.length, 1, message)
    t.match(conflicts[0], message)
  }
})

t.test('a server belongs to one site', async (t) => {
  const [first, stranger, second] = [firstServer(), firstServer(), otherServer()]
  second.setUp(joining(siteOf(first)))
  t.match(first.plan(joining(siteOf(stranger))).conflicts.join(), 'a site of its own')
  t.match(first.plan(restoring(undefined)).conflicts.join(), 'is set up already')
  t.match(second.plan().conflicts.join(), 'has joined a cluster')
  t.match(
    second.plan(joining(siteOf(stranger))).conflicts.join(),
    'the cluster key of another site',
  )
})

t.test('a site file names no file outside of /etc/atelier', async (t) => {
  const site = siteOf(firstServer())
  for (const path of ['/etc/passwd', '/etc/atelier/../passwd']) {
    const files = [{ path, base64: '', readers: 'all' }]
    t.throws(() => parseSiteDescription({ ...site, files }, 'f'), /f does not describe a site/)
  }
})

t.test('a restore has the old key, name and password, and precedes the first start', async (t) => {
  const lost = firstServer()
  const answers = lost.record?.answers
  const site = answers && describeSite(lost.server, answers)
  const spare = otherServer()
  spare.server.files.delete(MARKER)
  t.match(spare.plan(restoring(site)).conflicts.join(), 'Mount or restore the homes first')
  spare.server.put(MARKER, '')
  const plan = spare.setUp(restoring(site), 'restore')
  t.match(
    commandsOf(plan).join('\n'),
    /^atelier restore \/b.gz$.*hba_file.*restart atelier-launcher/ms,
  )
  t.match(plan.context?.config.node, { name: 'node-1', url: 'https://10.0.0.12:8788' })
  for (const path of [PATHS.clusterKey, PATHS.databaseUrl])
    t.equal(spare.server.text(path), lost.server.text(path), path)

  t.match(spare.plan().conflicts.join(), 'The restore on this server is not finished')
  t.ok(commandsOf(spare.setUp(restoring(site))).includes('atelier restore /b.gz --replace'))
  t.strictSame([spare.plan(restoring(site)).steps, spare.plan().steps], [[], []])
  spare.server.files.delete(PATHS.config)
  const anew = spare.setUp({ answers: { site: 'new.example.org' } })
  t.match(anew.context?.config, { node: { name: 'node-1' }, routing: { node: 'node-1' } })
  t.equal(spare.server.stat(PATHS.config)?.mode, 0o644, 'a file that was moved away')
})

t.test('a restore leaves a database alone that has survived', async (t) => {
  const request = {
    ...restoring(undefined),
    answers: { database: 'given' },
    secrets: { databaseUrl: 'postgres://db/a' },
  } as const
  const restores = (database: typeof RUNNING) =>
    stepsOf(new Machine().plan({ ...request, database })).includes('restore')
  t.strictSame([restores(EMPTY_DATABASE), restores(RUNNING)], [true, false])
})
