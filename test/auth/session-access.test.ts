import { randomBytes } from 'node:crypto'
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http'
import t from 'tap'
import type { AuditEvent } from '../../src/audit/audit-event.ts'
import { AppCookie } from '../../src/auth/app-passes.ts'
import { AuditedAccess } from '../../src/auth/audited-access.ts'
import { ClusterKey } from '../../src/auth/cluster-key.ts'
import { SignInCookie } from '../../src/auth/credentials.ts'
import { EpochFence } from '../../src/auth/epoch-fence.ts'
import { SessionAccess } from '../../src/auth/session-access.ts'
import { SignIns } from '../../src/auth/sign-ins.ts'
import { SignOuts } from '../../src/auth/sign-outs.ts'
import { AppSharing, withShared } from '../../src/sessions/web-apps/app-sharing.ts'
import { session } from '../fixtures/sessions/session.ts'

const HOUR = 3_600_000
const clusterKey = new ClusterKey(randomBytes(32))
const cookie = new SignInCookie({ clusterKey })
const appCookie = new AppCookie({ clusterKey })
const app = { id: 'abc', port: 8050 }
const HOST = '8050--abc.apps.example'
const NOT_FOUND = { code: 'SESSION_NOT_FOUND' }
const NOT_SIGNED_IN = { code: 'NOT_SIGNED_IN' }

const pairOf = (setCookie = '') => setCookie.split(';')[0]
const request = (headers: IncomingHttpHeaders) => ({ method: 'GET', headers }) as IncomingMessage

/** A node with a session of ann, who shares its app with bob. The database knows a restart of the session. */
class World {
  now = Date.now()
  session = session({
    id: 'abc',
    user: 'ann',
    sharedApps: [{ port: 8050, epoch: 1, users: ['bob'] }],
  })
  readonly events: AuditEvent[] = []
  readonly refused = new Set<string>()
  readonly sharing = new AppSharing({ allowed: () => 'users' })
  readonly signIns: SignIns = new SignIns({
    cookie,
    signOuts: new SignOuts({
      store: { insert: async () => {}, find: async () => undefined, list: async () => [] },
      onSignedOut: ({ user }) => this.signIns.closeSignedOut(user),
    }),
    accounts: { of: (user) => this.#admission(user), check: (user) => this.#admission(user) },
    lifetimes: () => ({ idle: 2 * HOUR, absolute: 24 * HOUR }),
    proxiedUser: () => ({ kind: 'none' }),
    now: () => this.now,
  })
  readonly access = new SessionAccess({
    signIns: this.signIns,
    isSecure: () => true,
    sessions: { get: (id) => (id === 'abc' ? this.session : undefined) },
    appCookie,
    audience: this.sharing,
    fence: new EpochFence(async () => ({ ...this.session, epoch: 2 })),
    audited: new AuditedAccess({
      audit: { record: (event) => void this.events.push(event) },
      clientOf: ({ headers }) => ({ address: headers.from ?? '192.0.2.1', scheme: 'https' }),
      isFromPeer: ({ headers }) => headers.via !== undefined,
      now: () => this.now,
    }),
  })

  signIn(user: string) {
    return { id: user, user, at: this.now, renewedAt: this.now, end: this.now + 24 * HOUR }
  }

  /** Opens the app at its own address. */
  openApp(user: string, headers: IncomingHttpHeaders = {}) {
    const pass = { signIn: this.signIn(user), home: 'https://atelier.example' }
    const own = { host: HOST, cookie: pairOf(appCookie.seal(app, pass, true)) }
    return this.access.admitToApp(request({ ...own, ...headers }), app, 'request')
  }

  /** Opens the IDE as its owner. */
  async openIde(moreCookies = '') {
    const own = pairOf(await cookie.seal(this.signIn('ann'), true))
    return this.access.admit(request({ cookie: `${own}; ${moreCookies}` }), 'abc', 'request')
  }

  /** Asks for a session as any user. */
  async check(user: string, headers: IncomingHttpHeaders = {}, id = 'abc') {
    const own = pairOf(await cookie.seal(this.signIn(user), true))
    return this.access.admit(request({ cookie: own, ...headers }), id, 'request')
  }

  sessionOfApp(wanted: typeof app, user: string) {
    return this.access.sessionOfApp(request({}), wanted, this.signIn(user))
  }

  /** Returns the events since the previous call. */
  recorded(): readonly string[] {
    return this.events
      .splice(0)
      .map(({ action, actor, user, address, details }) =>
        [action, actor, user, address, details?.['port'] ?? '-'].join(' '),
      )
  }

  async refuse(user: string): Promise<void> {
    this.refused.add(user)
    await this.signIns.closeRefused(user)
  }

  /** Opens the app for these users, or without them closes it. */
  share(users?: readonly string[]): void {
    this.session = { ...this.session, sharedApps: withShared(this.session, app.port, users) }
    this.sharing.check(this.session)
  }

  async #admission(user: string) {
    return this.refused.has(user)
      ? ({ admitted: false, why: 'Locked.' } as const)
      : ({ admitted: true, role: 'user' } as const)
  }
}

t.test('a web app is open for its owner and for the users that the owner names', async (t) => {
  const world = new World()
  for (const user of ['ann', 'bob']) {
    t.equal((await world.openApp(user)).session, world.session)
    t.equal(await world.sessionOfApp(app, user), world.session)
  }
  await t.rejects(world.openApp('eve'), NOT_FOUND)
  await t.rejects(world.sessionOfApp({ ...app, port: 8051 }, 'bob'), NOT_FOUND)
  await t.rejects(world.sessionOfApp({ ...app, id: 'none' }, 'ann'), NOT_FOUND)
  await world.refuse('ann')
  await t.rejects(world.openApp('bob'), NOT_FOUND, 'the owner has lost access')
})

t.test('a request to a web app needs its host, its own page and a valid sign-in', async (t) => {
  const world = new World()
  await t.rejects(world.openApp('bob', { host: 'atelier.example' }), { code: 'NOT_FOUND' })
  await t.rejects(world.openApp('bob', { 'sec-fetch-site': 'same-site' }), NOT_FOUND)
  await t.rejects(world.openApp('bob', { cookie: '' }), NOT_SIGNED_IN)
  await world.signIns.signOut(world.signIn('bob'))
  await t.rejects(world.openApp('bob'), NOT_SIGNED_IN, 'after a sign-out')
  await world.refuse('ann')
  await t.rejects(world.openApp('ann'), NOT_SIGNED_IN, 'without access')
})

t.test('a connection to a web app ends with the access on which it depends', async (t) => {
  const cases: [what: string, (world: World) => unknown, ended: string[]][] = [
    ['the owner stops sharing', (world) => world.share(), ['bob']],
    ['the owner adds another guest', (world) => world.share(['bob', 'cyd']), []],
    ['the owner replaces the guest with herself', (world) => world.share(['ann']), ['bob']],
    ['the guest signs out', (world) => world.signIns.signOutEverywhere('bob'), ['bob']],
    ['the guest loses access', (world) => world.refuse('bob'), ['bob']],
    ['the owner signs out', (world) => world.signIns.signOutEverywhere('ann'), ['ann']],
    ['the owner loses access', (world) => world.refuse('ann'), ['ann', 'bob']],
    ['the owner keeps access', (world) => world.signIns.closeRefused('ann'), []],
  ]
  for (const [what, change, wanted] of cases) {
    const world = new World()
    const ended: string[] = []
    for (const user of ['ann', 'bob']) {
      const admission = await world.openApp(user)
      admission.follow(() => ended.push(user))
      const leave = admission.follow(() => ended.push('a closed connection'))
      leave()
    }
    await change(world)
    t.strictSame(ended, wanted, what)
  }
})

t.test('use of an IDE or a web app renews the cookie of its address', async (t) => {
  const world = new World()
  const [ide, webApp] = [await world.openIde(), await world.openApp('bob')]
  world.now += HOUR
  t.strictSame([await ide.renewal(), await webApp.renewal()], [undefined, undefined])
  ide.used()
  webApp.used()
  const signIn = await cookie.open({ cookie: pairOf(await ide.renewal()) }, true)
  t.match(signIn, { user: 'ann', renewedAt: world.now })
  const pass = appCookie.open({ cookie: pairOf(await webApp.renewal()) }, app, true)
  t.match(pass, { signIn: { user: 'bob', renewedAt: world.now }, home: 'https://atelier.example' })
})

t.test('each session has its own cookie with the name of its node', async (t) => {
  const world = new World()
  const access = new SessionAccess({
    signIns: world.signIns,
    isSecure: () => true,
    sessions: { get: (id) => session({ id, user: 'ann', node: `node-of-${id}` }) },
    appCookie,
    audience: world.sharing,
    fence: new EpochFence(async () => undefined),
    hintsNode: true,
  })
  const own = pairOf(await cookie.seal(world.signIn('ann'), true))
  const hintOf = async (id: string, sent = '') =>
    (await access.admit(request({ cookie: `${own}; ${sent}` }), id, 'request')).renewal()
  for (const id of ['abc', 'xyz']) {
    const hint = `atelier-node=node-of-${id}`
    t.equal(await hintOf(id), `${hint}; Path=/s/${id}/; HttpOnly; Secure; SameSite=Lax`)
    t.equal(await hintOf(id, hint), undefined)
    t.equal(pairOf(await hintOf(id, `${hint}-2`)), hint, 'a wrong cookie is replaced')
  }
})

t.test('a browser that has seen a restart reaches the restarted session', async (t) => {
  const world = new World()
  t.equal((await world.openIde()).session.epoch, 1)
  t.equal((await world.openIde('atelier-epoch=2')).session.epoch, 2)
  world.session = { ...world.session, epoch: 2 }
  t.match(await (await world.openIde()).renewal(), /^atelier-epoch=2;.*; Secure/)
})

t.test('the audit log learns who opens a session or app, and who is refused', async (t) => {
  const world = new World()
  for (let again = 0; again < 3; again++) {
    await world.check('ann')
    await world.openApp('ann')
    await world.openApp('bob')
    await t.rejects(world.check('bob'), NOT_FOUND)
    await t.rejects(world.check('bob', {}, 'none'), NOT_FOUND)
    await t.rejects(world.openApp('eve'), NOT_FOUND)
    await t.rejects(world.sessionOfApp(app, 'fay'), NOT_FOUND)
  }
  t.strictSame(world.recorded(), [
    'session.opened ann ann 192.0.2.1 -',
    'app.opened bob ann 192.0.2.1 8050',
    'session.refused bob ann 192.0.2.1 -',
    'app.refused eve ann 192.0.2.1 8050',
    'app.refused fay ann 192.0.2.1 8050',
  ])
})

t.test(
  'a session is opened again from a new address, in a new run, or after some time',
  async (t) => {
    const world = new World()
    const page = { 'sec-fetch-dest': 'document' }
    const count = async (headers: IncomingHttpHeaders = {}) => {
      await world.check('ann', headers)
      return world.recorded().length
    }
    t.equal(await count({ via: 'node' }), 0, 'the first node records a forwarded request')
    t.strictSame([await count(), await count(page), await count({ from: '192.0.2.2' })], [1, 0, 1])
    world.now += HOUR
    t.strictSame([await count(), await count(page)], [0, 1], 'after an hour, only a page counts')
    world.now += 24 * HOUR
    t.equal(await count(), 1, 'after a day, every request counts')
    world.session = { ...world.session, epoch: 2, state: 'Stopped' }
    t.equal(await count(), 0, 'the session has ended')
    world.session = { ...world.session, state: 'Active' }
    t.equal(await count(), 1)
  },
)
