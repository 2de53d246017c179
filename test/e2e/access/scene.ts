import { execFileSync } from 'node:child_process'
import {
  chownSync,
  chmodSync,
  copyFileSync,
  mkdirSync,
  readdirSync,
  realpathSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { Test } from 'tap'
import { SCOPES } from '../../../src/auth/api-token.ts'
import { RIGHTS } from '../../../src/config/tables/roles-table.ts'
import { SignInLinks } from '../../../src/database/stores/auth/sign-in-links.ts'
import { ownPrefix } from '../../../src/gateway/ide-files/addresses.ts'
import { packStaticFiles } from '../../../src/ides/static-files/pack.ts'
import { runWith } from '../../cli/fixtures/run.ts'
import { type ApiUser, signIn } from '../../fixtures/api.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { startTestCluster, type TestNode } from '../../fixtures/cluster.ts'
import { PYTHON_WITH_KERNEL } from '../../fixtures/documented-atelier.ts'
import { makeAccount, type TestAccount } from '../../fixtures/identity/accounts.ts'
import { BY_PASSWORD, makePamService } from '../../fixtures/identity/pam-service.ts'
import { publish, writeFiles } from '../../fixtures/publications.ts'
import { changeIde } from '../../fixtures/sessions/misbehaving-ide.ts'
import { placePlainIde, runInSession, usePlainIde } from '../../fixtures/sessions/plain-ide.ts'
import { until, WAIT_LIMIT_MS } from '../../fixtures/until.ts'
import { sendRequest, SECRET } from './clients.ts'

const pathOf = (path: string) => fileURLToPath(new URL(path, import.meta.url))

/** The users with a role, as in the columns of roles-table.txt. */
export const HOLDERS = ['helpdesk', 'teacher', 'auditor', 'outsider'] as const

/** An argument of the owner's jobs and schedules, which no role may see. */
export const ARGUMENT = 'hidden-argument'

/** What `startScene` returns. */
export type Scene = Awaited<ReturnType<typeof startScene>>

/** A signed-in user of the scene. */
export interface Person {
  readonly account: TestAccount
  readonly api: ApiUser
  /** The cookies of Atelier and of the owner's apps. */
  readonly cookies: string[]
  /** Returns a token with all scopes but this one. */
  tokenWithout(scope: string): Promise<string>
}

/** The `{values}` of the table. A function gets the user who sends the request, if there is one. */
type Values = Readonly<Record<string, string | ((person?: Person) => string | Promise<string>)>>

/** Starts an Atelier with the users of the table and the owner's work. */
export async function startScene(t: Test) {
  const folder = await dataDirectory(t)
  const admins = `t-${crypto.randomUUID().slice(0, 8)}`
  const accounts = [
    await makeAccount(t, { groups: [`${admins}-class`] }),
    await makeAccount(t),
    await makeAccount(t, { groups: [admins] }),
    await makeAccount(t, { groups: [admins] }),
  ]
  for (const name of HOLDERS) accounts.push(await makeAccount(t, { groups: [`${admins}-${name}`] }))
  const cluster = await startTestCluster(t, {
    nodes: 1,
    settings: {
      auth: { method: 'pam', admin_group: admins },
      roles: {
        helpdesk: { group: `${admins}-helpdesk`, over: '*', may: ['view', 'logs', 'stop', 'lock'] },
        teacher: {
          group: `${admins}-teacher`,
          over: `@${admins}-class`,
          may: ['view', 'stop', 'usage'],
        },
        auditor: { group: `${admins}-auditor`, over: '*', may: ['view', 'usage', 'audit'] },
        outsider: { group: `${admins}-outsider`, over: `@${admins}-auditor`, may: [...RIGHTS] },
      },
      launcher: { pam_service: makePamService(t, ...BY_PASSWORD), pam_sessions: false },
      api: { requests_per_minute: 1_000_000, sign_ins_per_minute: 1_000_000 },
      ides: { directory: await placeIde(folder) },
      metrics: { token: crypto.randomUUID() },
      teams: { directory: join(folder, 'teams'), creators: [`@${admins}-class`] },
      python: { paths: [PYTHON_WITH_KERNEL] },
    },
  })
  const [{ address, name: node, directory }] = cluster.nodes as [TestNode]
  const linkOf = (name: string) =>
    new SignInLinks({ database: cluster.db }).create(name, WAIT_LIMIT_MS)
  const signInAs = async ({ name }: TestAccount) =>
    signIn(`${address}/sign-in#${await linkOf(name)}`)
  const people: Person[] = []
  for (const account of accounts) people.push(personOf(account, await signInAs(account)))
  const [owner, other, admin, locked, ...withRoles] = people as [
    Person,
    Person,
    Person,
    Person,
    ...Person[],
  ]
  const holders = Object.fromEntries(HOLDERS.map((name, at) => [name, withRoles[at]]))
  await changeIde(join(folder, 'ides'), `echo '${SECRET} is broken' >&2; exit 1`)
  const failedSession = (await owner.api.start('jupyterlab', 'Failed')).id
  await usePlainIde(join(folder, 'ides'))
  const apps = await startApps(folder, owner, [owner, other, admin, locked, ...withRoles])
  await call(owner, 'PUT', apps.sharing(apps.sharedPort), {
    users: [other, locked].map(({ account }) => account.name),
  })
  await call(owner, 'DELETE', apps.sharing(apps.port))
  const publications = await publicationValues(owner, [other, locked], admin)
  await locked.tokenWithout('-')
  await call(admin, 'PUT', `/users/${locked.account.name}/lock`, {})
  const [start = ''] = (await owner.api.request<string[]>('GET', '/ide-files/start/jupyterlab'))
    .body
  let count = 0
  const inserted = (sql: string) => async () => {
    const name = `gone-${++count}`
    await cluster.db.query(sql, [name])
    return name
  }
  const values: Values = {
    ...apps.values,
    ...publications,
    ...(await fileValues(owner)),
    ...(await workValues(folder, owner, admin)),
    ...(await teamValues(folder, owner, locked)),
    secret: SECRET,
    variable: 'KEY',
    failedSession,
    owner: owner.account.name,
    other: other.account.name,
    ownName: (person) => person?.account.name ?? 'nobody-of-that-name',
    ownPassword: (person) => person?.account.password ?? 'wrong',
    ownLink: (person) => (person ? linkOf(person.account.name) : 'wrong'),
    async newUser() {
      const name = await inserted('insert into atelier.users (user_name) values ($1)')()
      // The insert sends no hint, so this request makes the node read the row.
      await call(admin, 'GET', `/users/${name}`)
      return name
    },
    newProviderUser: inserted(
      `insert into atelier.users (user_name, issuer, subject) values ($1, 'https://sso.example.com', $1)`,
    ),
    newGoneNode: inserted(`
      insert into atelier.nodes (name, installation, boot_id, protocol_boot_id, url, version, lease_until, left_at)
      values ($1, 'x', 'y', 'y', 'http://127.0.0.1:1', '1.0.0', now(), now())`),
    node,
    cluster: 'Local',
    missingImage: 'none',
    host: '127.0.0.1',
    encodedAddress: encodeURIComponent(address),
    python: PYTHON_WITH_KERNEL,
    installedFiles: start.split('/')[2] ?? '',
    otherFiles: 'f'.repeat(24),
    ownerHash: ownPrefix(owner.account.name).replace('/s/~', ''),
    asset:
      readdirSync(pathOf('../../../dist/web/assets')).find((name) => name.endsWith('.css')) ?? '',
  }
  /** Changes the owner's session, and then publishes a notice. Returns the text of the notice. */
  const causeEvents = async () => {
    await call(owner, 'PATCH', `/sessions/${apps.values.session}`, { name: `${SECRET} ${++count}` })
    const text = `notice number ${count}.`
    await call(admin, 'POST', '/notices', { text })
    return text
  }
  /** Runs a command as root on the server, or with a token. Returns its output. */
  const command = async (words: readonly string[], token?: string) => {
    const local = [
      '--config',
      join(directory, 'atelier.toml'),
      '--set',
      `server.port=${new URL(address).port}`,
    ]
    const { stdout, stderr } = await (token === undefined
      ? runWith({}, ...words, ...local)
      : runWith({ ATELIER_ADDRESS: address, ATELIER_TOKEN: token }, ...words))
    return stdout + stderr
  }
  return {
    address,
    values,
    causeEvents,
    owner,
    other,
    admin,
    locked,
    holders: holders as Record<(typeof HOLDERS)[number], Person>,
    admins,
    database: cluster.db,
    command,
    linkOf,
    signInAs,
  }
}

/** Sends a request that must succeed, and returns its body. */
async function call<T = { readonly id: string }>(
  person: Person,
  method: string,
  path: string,
  body?: object,
): Promise<T> {
  const answer = await person.api.request<T>(method, `/api/v1${path}`, body)
  if (answer.status >= 300) throw new Error(`${method} ${path}: ${JSON.stringify(answer.body)}`)
  return answer.body
}

function personOf(account: TestAccount, api: ApiUser): Person {
  const tokens = new Map<string, string>()
  const person: Person = {
    account,
    api,
    cookies: [api.cookie],
    async tokenWithout(scope) {
      const wanted = {
        name: 'x',
        scopes: SCOPES.filter((each) => each !== scope),
        expiresInDays: 1,
      }
      const token =
        tokens.get(scope) ??
        (await call<{ token: string }>(person, 'POST', '/tokens', wanted)).token
      tokens.set(scope, token)
      return token
    },
  }
  return person
}

/** Installs the fake IDE with one static file. */
async function placeIde(folder: string): Promise<string> {
  const ides = await placePlainIde(folder)
  const build = realpathSync(join(ides, 'jupyter'))
  const files = join(build, 'venv/share/jupyter/lab/static')
  mkdirSync(files, { recursive: true })
  writeFileSync(join(files, 'main.0a.js'), 'start()')
  await packStaticFiles(build, 'jupyter', new AbortController().signal)
  return ides
}

/** Starts a session with two web apps, opens them for everybody, and signs the visitors in to both. */
async function startApps(folder: string, owner: Person, visitors: readonly Person[]) {
  const program = join(folder, 'web-app.py')
  copyFileSync(pathOf('../../fixtures/sessions/web-app.py'), program)
  const session = await owner.api.start('jupyterlab', 'Active', { name: SECRET })
  const sharing = (port: string) => `/sessions/${session.id}/ports/${port}/sharing`
  const start = async () => {
    const line = `read -r port _ < <(/usr/bin/python3 '${program}' 0 ${SECRET} 2>/dev/null); printf %s "$port"`
    const port = await runInSession(owner.api, session, line)
    await call(owner, 'PUT', sharing(port), { everyone: true })
    let origin = ''
    for (const { api, cookies } of visitors) {
      const opened = await api.fetch(`/apps/${session.id}/${port}/`)
      const url = new URL(opened.headers.get('location') ?? '')
      const [cookie] =
        (await sendRequest({ method: 'GET', url, headers: {} })).headers['set-cookie'] ?? []
      if (cookie === undefined) throw new Error('the app gave no cookie')
      cookies.push(cookie.replace(/;.*/, ''))
      origin = url.origin
    }
    return [port, origin] as const
  }
  const [[port, app], [sharedPort, sharedApp]] = [await start(), await start()]
  return {
    port,
    sharedPort,
    sharing,
    values: { session: session.id, port, app, sharedPort, sharedApp },
  }
}

/** Creates the owner's files, one of them in the bin. */
async function fileValues(owner: Person): Promise<Values> {
  const { home, uid, gid } = owner.account
  const folder = join(home, 'folder')
  const write = (path: string) => {
    writeFileSync(path, SECRET)
    chownSync(path, uid, gid)
    return path
  }
  const remove = async (path: string) => {
    const { items } = await call<{ items: { newPath: string }[] }>(owner, 'POST', '/files/remove', {
      paths: [path],
    })
    return items[0]?.newPath ?? ''
  }
  const addVersion = (path: string) => {
    const top = join(home, '.local/share/atelier')
    mkdirSync(join(top, 'jupyter/history', path), { recursive: true })
    writeFileSync(join(top, 'jupyter/history', path, '1700000000000'), 'earlier')
    execFileSync('chown', ['-R', `${uid}:${gid}`, top])
    return path
  }
  let count = 0
  const newFile = () => write(join(home, `file-${++count}`))
  chmodSync(home, 0o700)
  mkdirSync(folder)
  chownSync(folder, uid, gid)
  for (const each of [home, folder]) write(join(each, SECRET))
  await remove(write(join(home, `removed-${SECRET}`)))
  addVersion(join(home, SECRET))
  return {
    home,
    encodedHome: encodeURIComponent(home),
    folder,
    upload: 'abcdefgh',
    newFile,
    newVersionedFile: () => addVersion(newFile()),
    newRemovedFile: () => remove(newFile()),
  }
}

/** Creates the owner's publications, and a schedule that has a result to publish. */
async function publicationValues(
  owner: Person,
  readers: readonly Person[],
  colleague: Person,
): Promise<Values> {
  for (const { account } of [owner, colleague])
    await writeFiles(account.home, { 'page.html': SECRET, 'report.Rmd': '' }, account)
  let count = 0
  const create = async (name: string, { api, account } = owner, names: readonly string[] = []) =>
    (await publish(api, { path: join(account.home, 'page.html'), name, readers: names })).id
  const request = {
    script: join(owner.account.home, 'report.Rmd'),
    environment: { ATELIER_ALLOW_FALLBACK: 'yes' },
  }
  return {
    publication: await create(SECRET),
    sharedPublication: await create(
      `${SECRET}-shared`,
      owner,
      readers.map(({ account }) => account.name),
    ),
    newPublication: () => create(`page-${++count}`),
    reportSchedule: (
      await call(owner, 'POST', '/schedules', { cron: '0 3 * * *', enabled: false, request })
    ).id,
    async newOffer() {
      const id = await create(`page-${++count}`, colleague)
      await call(colleague, 'PUT', `/publications/${id}/offer`, { user: owner.account.name })
      return id
    },
  }
}

/** Creates the owner's team, to which `member` can be added. */
async function teamValues(
  folder: string,
  owner: Person,
  { account: { name: member } }: Person,
): Promise<Values> {
  let count = 0
  const create = async (name: string) =>
    (await call<{ name: string }>(owner, 'POST', '/teams', { name })).name
  const team = await create(SECRET)
  return {
    team,
    member,
    ownTeamName: () => `team-${++count}`,
    newTeam: () => create(`team-${++count}`),
    newGroupFolder() {
      const name = `team-${++count}`
      execFileSync('install', ['-d', '-m', '2770', '-g', member, join(folder, 'teams', name)])
      return name
    },
    async newMember() {
      await call(owner, 'PUT', `/teams/${team}/members/${member}`, { role: 'reader' })
      return member
    },
  }
}

/** Creates the owner's jobs, schedules and tokens, and further sessions. */
async function workValues(folder: string, owner: Person, admin: Person): Promise<Values> {
  const script = (name: string, text: string) => {
    writeFileSync(join(folder, name), text, { mode: 0o755 })
    return join(folder, name)
  }
  const create =
    (path: string, body: object, person = owner) =>
    async () =>
      (await call(person, 'POST', path, body)).id
  const request = { name: SECRET, args: [ARGUMENT], script: script('ends.sh', `echo ${SECRET}`) }
  const newJob = create('/jobs', { name: SECRET, script: script('waits.sh', 'exec sleep 1000') })
  const sweepOf = (file: string) =>
    create('/sweeps', { request: { name: SECRET, script: file }, names: ['n'], rows: [[ARGUMENT]] })
  const newEndedSweep = async () => {
    const id = await sweepOf(request.script)()
    return until(
      async () =>
        (await call<{ endedAt: string | null }>(owner, 'GET', `/sweeps/${id}`)).endedAt && id,
    )
  }
  const newSession = create('/sessions', { ide: 'jupyterlab', name: SECRET })
  const newSchedule = create('/schedules', {
    name: SECRET,
    cron: '0 3 * * *',
    enabled: false,
    request,
  })
  const newToken = create('/tokens', { name: SECRET, scopes: ['read'], expiresInDays: 1 })
  const launcherJobOf = (job: string, status: string) =>
    until(async () => {
      const path = `/launcher/jobs?tag=workbench-job:${job}&status=${status}`
      return (await call<{ items: { id: string }[] }>(admin, 'GET', path)).items[0]?.id
    })
  const job = await create('/jobs', request)()
  await until(async () => (await call<{ items: object[] }>(owner, 'GET', '/history')).items.length)
  await newToken()
  return {
    job,
    task: '1',
    launcherJob: await launcherJobOf(job, 'Finished'),
    schedule: await newSchedule(),
    publicScript: script('public.sh', 'true'),
    newJob,
    sweep: await newEndedSweep(),
    newEndedSweep,
    newSweep: sweepOf(join(folder, 'waits.sh')),
    newLauncherJob: async () => launcherJobOf(await newJob(), 'Running'),
    newSession,
    async newEndedSession() {
      const id = await newSession()
      await call(owner, 'DELETE', `/sessions/${id}?force=true`)
      return (await owner.api.untilState(id, 'Stopped')).id
    },
    newSchedule,
    newToken,
    newNotice: create('/notices', { text: 'x' }, admin),
  }
}
