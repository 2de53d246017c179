import t from 'tap'
import { closingText } from '../../src/setup/closing-text.ts'
import { describeSteps } from '../../src/setup/describe-plan.ts'
import { parseAppDomain } from '../../src/setup/parse-answers.ts'
import { PATHS } from '../../src/setup/paths.ts'
import { reopenRecord } from '../../src/setup/record.ts'
import { planRemoval } from '../../src/setup/removal.ts'
import { describeSite } from '../../src/setup/site.ts'
import {
  ANSWERS,
  CLUSTER,
  commandsOf,
  EMPTY_DATABASE,
  Machine,
  POSTGRES,
  stepsOf,
} from './fixtures/planning.ts'

const OPENID = {
  method: 'openid',
  issuer: 'https://sso.example.org',
  clientId: 'a',
  groups: ['g'],
  adminGroup: 'admins',
} as const
const USERS = [
  { name: 'bob', uid: 1001 },
  { name: 'eve', uid: 1002 },
  { name: 'of-ldap', uid: 5000 },
]
const DATABASE = { ...EMPTY_DATABASE, hasData: true, users: USERS }

function append({ server }: Machine, path: string, text: string): void {
  server.put(path, server.text(path) + text)
}

/** Returns a first server with local users, and a node that has joined it. */
function twoNodes() {
  const [first, second] = [new Machine(), new Machine()]
  first.setUp({ answers: { cluster: CLUSTER } })
  for (const { name, uid } of [...USERS.slice(0, 2), { name: 'stranger', uid: 1003 }])
    first.server.addAccount(name, uid)
  first.server.put('/etc/shadow', 'ada:$y$ada:1:0:9:7:::\nbob:$y$bob:1:0:9:7::20000:\n')
  first.server.put('/etc/group', 'sudo:x:27:bob\natelier-admins:x:990:ada,bob\nlab:x:2000:bob\n')
  const site = () => describeSite(first.server, { ...ANSWERS, cluster: CLUSTER }, DATABASE)
  Object.assign(second.server, { hostname: 'node-2', addresses: ['10.0.0.12'] })
  second.server.put('/home/.atelier-homes', '')
  second.server.accounts.push({ name: 'of-ldap', uid: 5000, gid: 5000, home: '/h', shell: '' })
  const joined = second.setUp({ origin: { kind: 'join', site: site() }, database: DATABASE })
  return { first, second, site, joined }
}

t.test("a new name and sign-in change only setup's keys in an edited file", async (t) => {
  const machine = new Machine()
  machine.setUp({ answers: { signIn: OPENID } })
  machine.server.put(
    PATHS.config,
    machine.server.text(PATHS.config).replace('jobs = 5', 'jobs = 9 # ours'),
  )
  const plan = machine.setUp({ answers: { site: 'new.example.org', signIn: ANSWERS.signIn } })
  const text = machine.server.text(PATHS.config)
  t.match(text, /"https:\/\/new.example.org".*method = "pam".*jobs = 9 # ours/s)
  t.notMatch(text, /openid_|required_group/)
  t.ok(stepsOf(plan).includes('new-backup'))
})

t.test('a domain for apps gets its key, its site in nginx and a certificate', async (t) => {
  const machine = new Machine()
  machine.setUp()
  const apps = { domain: parseAppDomain(' *.Apps.example.org/ ', ANSWERS.site) }
  t.match(
    machine.plan({ answers: { apps, certificate: { kind: 'certbot' } } }).conflicts.join(),
    '--app-certificate-file',
  )
  t.match(
    describeSteps(machine.plan({ answers: { apps } }).steps),
    /app_domain = "apps.example.org".*DNS:\*\.apps.example.org.*server_name \*\.apps.example.org;\s+ssl_certificate \/etc\/ssl\/certs\/atelier.pem;/s,
  )
  t.throws(() => parseAppDomain('example.org', ANSWERS.site), /must not be in the domain/)
})

t.test('nginx reads a corrected certificate again', async (t) => {
  const machine = new Machine()
  machine.setUp()
  const certificate = { kind: 'files', certificateFile: '/c.pem', keyFile: '/k.pem' } as const
  const reloads = () =>
    machine.plan({ answers: { certificate } }).steps.find(({ name }) => name === 'nginx-reload')
  const before = reloads()
  machine.server.put('/c.pem', 'with its intermediate one')
  t.not(reloads()?.inputs, before?.inputs)
  t.match(JSON.stringify(reloads()?.actions), 'reload-or-restart')
})

t.test('a join creates only the local accounts that the site knows', async (t) => {
  const commands = commandsOf(twoNodes().joined).join('\n')
  t.strictSame(commands.match(/(?<=^useradd .* )\w+$/gm), ['bob', 'eve', 'ada'])
  t.match(commands, /groupadd --gid 2000 lab\n.*gpasswd --add bob lab/s)
  t.notMatch(commands, /sudo|--encrypted/)
  t.match(commands, 'chage --expiredate 20000 bob')
})

t.test(
  "a promoted node gets the first server's passwords, and none of its withdrawn rights",
  async (t) => {
    const { first, second, site } = twoNodes()
    second.server.put('/etc/group', first.server.text('/etc/group'))
    append(second, PATHS.config, '# Of node-2\n')
    append(first, PATHS.config, '[site]\nname = "Lab"\n')
    first.server.put('/etc/group', 'atelier-admins:x:990:ada\n')
    first.server.put('/etc/passwd', first.server.text('/etc/passwd').replace(/^eve.*\n/m, ''))
    second.record = second.record && reopenRecord(second.record)
    const { clusterKey } = site()
    const plan = second.setUp({
      origin: {
        kind: 'restore',
        file: '/b',
        madeAt: '2027-01-01T00:00:00Z',
        clusterKey,
        site: site(),
        isPromotion: true,
      },
      secrets: {},
    })
    t.match(commandsOf(plan).join('\n'), /gpasswd --delete bob atelier-admins.*--expiredate 1 eve/s)
    t.match(JSON.stringify(plan.steps), 'bob:$y$bob')
    t.notMatch(describeSteps(plan.steps), '$y$')
    t.match(plan.context?.config, { site: { name: 'Lab' }, routing: { node: 'node-2' } })
    t.ok(plan.context?.config.server.trusted_proxies.includes('127.0.0.0/8'), 'for its own nginx')
    t.match(second.server.text(PATHS.config), '# Of node-2')
    for (const path of [PATHS.databaseUrl, PATHS.certificate])
      t.equal(second.server.text(path), first.server.text(path), path)
    t.match(
      plan.context && closingText(plan.context, plan.steps),
      /Repeat what was restricted.*--follow 10.0.0.12/s,
    )
  },
)

t.test(
  'a removal keeps the marker of the homes, and refuses while other nodes need it',
  async (t) => {
    const { server, record } = twoNodes().first
    const remove = (nodes: typeof DATABASE.nodes | object[]) =>
      record &&
      planRemoval({ server, record, ownDatabase: { ...DATABASE, nodes } as never, now: 0 })
    const archived = remove([])
      ?.actions.find(({ command }) => command[0] === 'tar')
      ?.command.join()
    t.match(archived, PATHS.config)
    t.notMatch(archived, '/home')
    t.match(
      remove([{ name: 'node-2', url: 'https://10.0.0.12', isOnline: true }])?.conflicts.join(),
      'node-2',
    )
  },
)

t.test(
  'after a removal, setup neither empties the database nor takes it for a new site',
  async (t) => {
    const machine = new Machine()
    machine.setUp()
    const site = describeSite(machine.server, ANSWERS)
    machine.server.files.delete(PATHS.config)
    machine.server.localPostgres = { ...POSTGRES, hasRole: true, hasDatabase: true, hasData: true }
    machine.record = machine.record && reopenRecord(machine.record)
    t.match(machine.plan().conflicts.join(), 'data of the site that ran here before')
    const plan = machine.setUp({
      origin: { kind: 'restore', file: '/b', madeAt: '', clusterKey: site.clusterKey, site },
    })
    t.notMatch(commandsOf(plan).join(), 'atelier restore')
  },
)

t.test('a promotion undoes no restriction that was made on this node', async (t) => {
  const { second, site } = twoNodes()
  const { server } = second
  server.accounts.splice(
    server.accounts.findIndex(({ name }) => name === 'eve'),
    1,
  )
  server.put('/etc/passwd', server.text('/etc/passwd').replace(/^eve.*\n/m, ''))
  server.put('/etc/shadow', 'ada:!:1:0:9:7::1:\nbob:$y$newer:1:0:9:7::20000:\n')
  server.put('/etc/group', 'atelier-admins:x:990:ada\nlab:x:2000:bob\n')
  second.record = second.record && reopenRecord(second.record)
  const origin = {
    kind: 'restore',
    file: '/b',
    madeAt: '',
    clusterKey: site().clusterKey,
    site: site(),
    isPromotion: true,
  } as const
  const { actions } =
    second.plan({ origin, secrets: {} }).steps.find(({ name }) => name === 'accounts') ?? {}
  t.match(JSON.stringify(actions), 'ada:$y$ada')
  t.notMatch(JSON.stringify(actions), /"useradd"|"--add"|--expiredate|bob/)
})

t.test("the administrator's own value returns when setup drops its key", async (t) => {
  const machine = new Machine()
  machine.setUp()
  const text = machine.server.text(PATHS.config)
  machine.server.put(PATHS.config, text.replace('[auth]', '[auth]\nrequired_group = ["ours"]'))
  const groupsWith = (signIn: typeof ANSWERS.signIn) =>
    machine.setUp({ answers: { signIn } }).context?.config.auth.required_group
  t.strictSame([groupsWith(OPENID), groupsWith(ANSWERS.signIn)], [['g', 'admins'], ['ours']])
})
