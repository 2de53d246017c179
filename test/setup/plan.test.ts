import { execFileSync } from 'node:child_process'
import t from 'tap'
import { ConfigError } from '../../src/config.ts'
import { planCapacity } from '../../src/setup/capacity.ts'
import { closingText } from '../../src/setup/closing-text.ts'
import { describeSteps } from '../../src/setup/describe-plan.ts'
import { PATHS } from '../../src/setup/paths.ts'
import { commandsOf, EMPTY_DATABASE, Machine, POSTGRES, stepsOf } from './fixtures/planning.ts'

const NGINX_SITE = '/etc/nginx/sites-available/atelier-single-node'
const OPENID = {
  method: 'openid',
  issuer: 'https://sso.example.org',
  clientId: 'atelier',
  groups: ['stat201'],
  adminGroup: 'admins',
} as const

t.test('a fresh server gets private ports, limits, reserves and a daily backup', async (t) => {
  const machine = new Machine()
  const { context } = machine.setUp()
  t.equal(context?.config.launcher.private_ports, 'all')
  t.match(context?.config.limits['*'], { sessions: 5, memory_mib: 3072, processes: 2048 })
  const unit = (name: string) => machine.server.text(`${PATHS.units}/${name}`)
  t.match(unit('atelier-sessions.slice.d/10-atelier-setup.conf'), /^MemoryMax=90%$/m)
  t.match(unit('system.slice.d/10-atelier-setup.conf'), /^MemoryMin=1024M$/m)
  t.match(unit('atelier-backup.service'), /--keep 14$/m)
  t.equal(machine.server.stat(PATHS.clusterKey)?.mode, 0o640)
  t.equal(machine.server.stat(PATHS.certificateKey)?.mode, 0o600)
})

t.test('the limits fit small and large servers', async (t) => {
  const capacity = (gib: number, processors = 2) =>
    Object.values(planCapacity({ memoryMib: gib * 1024, processors }))
  t.strictSame(capacity(2), [50, 512, 1024, 2048])
  t.strictSame(capacity(4), [75, 1024, 2048, 2048])
  t.strictSame(capacity(512, 128), [99, 1024, 127 * 1024, 8192])
})

t.test('no secret is in an argument or in the printed plan', async (t) => {
  const cases = [
    {},
    { answers: { signIn: OPENID }, secrets: { clientSecret: 'password-of-client' } },
    {
      answers: { database: 'given' },
      secrets: { databaseUrl: 'postgres://a:password-of-database@db/a' },
      database: EMPTY_DATABASE,
    },
  ] as const
  for (const request of cases) {
    const plan = new Machine().plan(request)
    t.strictSame(plan.conflicts, [])
    t.notMatch(describeSteps(plan.steps) + commandsOf(plan).join(), /password-of|random-/)
  }
  t.match(describeSteps(new Machine().plan().steps), "LOGIN PASSWORD '(secret)'")
})

t.test('a second run changes nothing, also on a larger server with edited files', async (t) => {
  const machine = new Machine()
  machine.setUp()
  t.strictSame(machine.plan().steps, [])
  machine.server.memoryMib *= 4
  machine.server.put(PATHS.config, `${machine.server.text(PATHS.config)}[site]\nname = "Ours"\n`)
  machine.server.put(`${PATHS.nginxExamples}/snippets/atelier-proxy.conf`, 'of a newer version')
  machine.server.files.delete(`${PATHS.units}/atelier-backup.timer`)
  t.strictSame([machine.plan().steps, machine.plan().conflicts], [[], []])
})

t.test('a run that was killed in any step continues, and keeps its secrets', async (t) => {
  const all = stepsOf(new Machine().plan())
  for (const [index, step] of all.entries()) {
    const machine = new Machine()
    machine.setUp({}, step)
    const secrets = () => [PATHS.clusterKey, PATHS.databaseUrl].map(machine.server.text)
    const before = secrets()
    const rest = stepsOf(machine.setUp()).filter((name) => name !== step)
    t.strictSame(rest, all.slice(index + 1), step)
    if (step !== 'packages') t.strictSame(secrets(), before)
    t.strictSame(machine.plan().steps, [])
  }
})

t.test('only an account that setup creates gets the password', async (t) => {
  const existing = new Machine()
  existing.server.addAccount('ada', 1000)
  t.notOk(commandsOf(existing.plan()).includes('chpasswd'))
  const killed = new Machine()
  killed.setUp({}, 'admin-account')
  t.ok(commandsOf(killed.plan()).includes('chpasswd'))
  t.ok(commandsOf(killed.plan()).includes('mkhomedir_helper ada 077'))
  killed.server.addAccount('bob', 1001)
  const other = killed.plan({ answers: { signIn: { method: 'pam', admin: 'bob' } } })
  t.notOk(commandsOf(other).includes('chpasswd'))
})

t.test('all conflicts are found before the first change', async (t) => {
  const cases: [change: (machine: Machine) => unknown, message: RegExp][] = [
    [({ server }) => server.ports.set(443, 'apache2'), /Port 443 is used by apache2/],
    [({ server }) => server.ports.set(8787, 'rserver'), /Port 8787 is used by rserver/],
    [({ server }) => server.ports.set(5432, 'docker-proxy'), /Port 5432 is used/],
    [({ server }) => server.put(PATHS.config, '# mine\n'), /has your own changes/],
    [({ server }) => server.put('/var/lib/atelier/installation', ''), /has run on this server/],
    [({ server }) => server.put(PATHS.clusterKey, 'mine'), /cluster.key exists already/],
    [({ server }) => server.put(PATHS.certificateKey, 'mine'), /atelier.key exists already/],
    [({ server }) => server.put('/etc/nginx/sites-enabled/atelier', ''), /exists already/],
    [({ server }) => server.addFolder('/home/ada', 1234), /belongs to the uid 1234/],
    [({ server }) => server.addAccount('ada', 33), /an account of the system/],
    [({ server }) => server.put('/proc/self/status', 'CapEff:\t0fff\n'), /NET_ADMIN/],
    [({ server }) => server.put('/var/lib/pgsql/data/PG_VERSION', '16'), /does not run/],
    [({ server }) => (server.localPostgres = { ...POSTGRES, version: 13 }), /needs 14 or newer/],
    [
      ({ server }) => (server.localPostgres = { ...POSTGRES, hasDatabase: true }),
      /which setup did not create/,
    ],
    [({ server }) => (server.nginxDump = { isValid: false, output: 'x' }), /has a mistake/],
    [
      ({ server }) => {
        const output = '# configuration file /a:\nserver_name b Workbench.example.org;\n'
        server.nginxDump = { isValid: true, output }
      },
      /serves workbench.example.org already, in \/a\./,
    ],
  ]
  for (const [change, message] of cases) {
    const machine = new Machine()
    change(machine)
    const { conflicts } = machine.plan()
    t.equal(conflicts.length, 1, `${message}`)
    t.match(conflicts[0], message)
  }
  const machine = new Machine()
  for (const [change] of cases.slice(0, 3)) change(machine)
  t.equal(machine.plan().conflicts.length, 3)
})

t.test('a given database must be reachable and empty, and cannot change later', async (t) => {
  const given = {
    answers: { database: 'given' },
    secrets: { databaseUrl: 'postgres://db/a' },
  } as const
  const machine = new Machine()
  t.match(machine.plan({ ...given, database: { problem: 'refused' } }).conflicts[0], 'refused')
  const used = { ...EMPTY_DATABASE, hasData: true }
  t.match(machine.plan({ ...given, database: used }).conflicts[0], 'data of another Atelier')
  t.notMatch(commandsOf(machine.setUp({ ...given, database: EMPTY_DATABASE })).join(), 'postgres')
  t.strictSame(machine.plan({ ...given, database: used }).steps, [])
  const other = machine.plan({ secrets: { databaseUrl: 'postgres://db/b' } })
  t.match(other.conflicts[0], 'has its database already')
})

t.test('another certificate repeats only its steps, and no edited file is replaced', async (t) => {
  const machine = new Machine()
  machine.setUp()
  const certbot = { answers: { certificate: { kind: 'certbot' } } } as const
  t.strictSame(stepsOf(machine.plan(certbot)), [
    'packages',
    'certificate',
    'nginx',
    'new-backup',
    'doctor',
  ])
  t.match(machine.plan({ ...certbot, isSiteInDns: false }).conflicts[0], 'has no address')
  machine.server.put('/etc/nginx/snippets/atelier-proxy.conf', 'edited')
  t.strictSame(machine.plan(certbot).conflicts, [], 'setup has nothing new for that file')
  machine.server.put(NGINX_SITE, 'edited')
  t.match(machine.plan(certbot).conflicts[0], `${NGINX_SITE} was edited`)
  machine.server.put(PATHS.certificateKey, 'the key of a real certificate')
  t.match(
    machine.plan({ answers: { site: 'new.example.org' } }).conflicts[0],
    'atelier.key was edited',
  )
})

t.test("the site's own certificate must fit its key, the name and the date", async (t) => {
  const request = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1 -keyout -'
  const issue = (name: string) =>
    execFileSync('openssl', [...request.split(' '), '-subj', `/CN=${name}`], { stdio: 'pipe' })
  const [ours, other] = [issue('workbench.example.org'), issue('other.example.org')]
  const check = (certificate: Buffer | string, key: Buffer | string, now = Date.now()) => {
    const machine = new Machine()
    machine.server.put('/c.pem', certificate)
    machine.server.put('/k.pem', key)
    const files = { kind: 'files', certificateFile: '/c.pem', keyFile: '/k.pem' } as const
    return machine.plan({ answers: { certificate: files }, now }).conflicts.join()
  }
  t.equal(check(ours, ours), '')
  t.match(check('text', ours), 'no certificate in PEM')
  t.match(check(ours, 'text'), 'no key in PEM')
  t.match(check(ours, other), 'does not match')
  t.match(check(other, other), 'is not valid for workbench.example.org')
  t.match(check(ours, ours, Date.now() + 2 * 86_400_000), 'expired')
})

t.test('OpenID Connect admits only its groups, and further settings win', async (t) => {
  const settings = '[teams]\ndirectory = "/srv/teams"\n[limits."*"]\nsessions = 1\n'
  const plan = new Machine().plan({ answers: { signIn: OPENID, settings } })
  t.strictSame(plan.context?.config.auth.required_group, ['stat201', 'admins'])
  t.strictSame(plan.context?.config.accounts.groups, ['stat201'])
  t.match(plan.context?.config.limits['*'], { sessions: 1, processes: 2048 })
  t.ok(commandsOf(plan).includes('usermod --uid 69998 atelier'))
  t.notMatch(commandsOf(plan).join(), 'useradd')
})

t.test('further settings with a mistake or a secret are refused', async (t) => {
  const plan = (settings: string) => () => new Machine().plan({ answers: { settings } })
  t.throws(plan('[limits."*"]\nsesions = 1'), /sesions/)
  t.throws(plan('[limits'), ConfigError)
  t.throws(plan('auth.proxied_secret = "0123456789abcdef"'), /use auth.proxied_secret_file/)
})

t.test('Red Hat 9 gets Postgres 16 with passwords, and the site in conf.d', async (t) => {
  const planFor = (release: string) => {
    const machine = new Machine()
    machine.server.packageManager = 'dnf'
    machine.server.put('/etc/os-release', `VERSION_ID="${release}"\n`)
    return machine.plan()
  }
  const text = describeSteps(planFor('9.4').steps)
  t.match(text, /module enable -y postgresql:16\n.*install .* postgresql-server\n/)
  t.match(text, '--auth-host=scram-sha-256 postgresql-setup --initdb')
  t.match(text, 'Write /etc/nginx/conf.d/atelier.conf')
  t.match(text, '$ update-ca-trust')
  t.notMatch(describeSteps(planFor('10.0').steps), 'dnf module')
})

t.test('the closing text names each thing that the doctor leaves out', async (t) => {
  const machine = new Machine()
  t.equal(commandsOf(machine.plan()).at(-1), 'atelier doctor --user ada')
  machine.server.put('/sys/fs/cgroup/cgroup.controllers', '')
  const plan = machine.plan({ isSiteInDns: false })
  t.match(commandsOf(plan).at(-1), /--user ada --skip public-url .* limits$/)
  t.match(
    plan.context && closingText(plan.context),
    /no cgroups.*has no address.*\nAtelier is at https:\/\/workbench.example.org\nSign in as ada/s,
  )
})

t.test('a run without changes still checks the services and calls the doctor', async (t) => {
  const machine = new Machine()
  t.strictSame(machine.setUp().checks, [])
  t.strictSame(
    machine.plan().checks.map(({ command }) => command.at(-1)),
    ['atelier-launcher', 'atelier', 'nginx', 'doctor'],
  )
})

t.test('other settings cannot drop an earlier key', async (t) => {
  const machine = new Machine()
  const [restriction, name] = ['auth.required_group = "staff"\n', 'site.name = "Lab"\n']
  machine.setUp({ answers: { settings: restriction } })
  t.match(machine.plan({ answers: { settings: name } }).conflicts[0], 'had: auth.required_group.')
  t.strictSame(machine.plan({ answers: { settings: restriction + name } }).conflicts, [])
})

t.test("Atelier does not become the default among nginx's sites", async (t) => {
  const conflictsWith = (output: string) => {
    const machine = new Machine()
    machine.server.nginxDump = { isValid: true, output }
    return machine.plan().conflicts.join()
  }
  t.match(conflictsWith('listen [::]:443 ssl; # default_server'), 'no default site on port 443')
  t.equal(conflictsWith('listen 443 ssl;\nlisten 443 ssl default_server;'), '')
  t.equal(conflictsWith('listen 8443 ssl;\n# listen 443 ssl;'), '')
})

t.test(
  'the closing text names a missing password or backup, and other administrators',
  async (t) => {
    const machine = new Machine()
    const { context } = machine.setUp()
    const text = () => context && closingText(context)
    t.match(text(), 'There is no daily backup')
    machine.server.put(`${PATHS.units}/timers.target.wants/atelier-backup.timer`, '')
    machine.server.put('/etc/shadow', 'ada:$y$hash:1\n')
    machine.server.put('/etc/group', 'atelier-admins:x:990:ada\n')
    t.notMatch(text(), /no daily backup|passwd/)
    machine.server.put('/etc/shadow', 'ada:!:1\n')
    machine.server.put('/etc/group', 'atelier-admins:x:990:bob,ada\n')
    t.match(text(), /besides ada: bob\..*run: passwd ada/s)
  },
)
