import { randomBytes } from 'node:crypto'
import type { IncomingMessage } from 'node:http'
import t from 'tap'
import { AppCookie } from '../../src/auth/app-passes.ts'
import { ClusterKey } from '../../src/auth/cluster-key.ts'
import { AppSharing } from '../../src/sessions/web-apps/app-sharing.ts'
import { SignInCookie } from '../../src/auth/credentials.ts'
import { SessionAccess } from '../../src/auth/session-access.ts'
import { EndSignIns, SignIns } from '../../src/auth/sign-ins.ts'
import type { ProxiedUser } from '../../src/auth/clients.ts'
import type { AccountAdmission } from '../../src/auth/account-access.ts'
import { SignOuts } from '../../src/auth/sign-outs.ts'
import { AtelierError } from '../../src/errors.ts'
import { session } from '../fixtures/sessions/session.ts'
import { useClock } from './fixtures/clock.ts'
import { useDirectory } from './fixtures/directory.ts'

const MINUTE = 60_000
const HOUR = 60 * MINUTE
const clusterKey = new ClusterKey(randomBytes(32))

/** The sign-ins of one node. The test moves its clock ahead. */
class World {
  ahead = 0
  failure: Error | undefined
  lifetimes = { idle: 2 * HOUR, absolute: 24 * HOUR }
  proxied: ProxiedUser = { kind: 'none' }
  readonly standings = new Map<string, AccountAdmission>([
    ['ann', { admitted: true, role: 'administrator' }],
    ['bob', { admitted: true, role: 'user' }],
  ])
  readonly #signOuts = new SignOuts({
    store: { insert: async () => {}, find: async () => undefined, list: async () => [] },
    onSignedOut: ({ user }) => this.signIns.closeSignedOut(user),
    now: () => this.now(),
  })
  readonly signIns: SignIns
  /** The names whose spelling was looked up. */
  readonly spelled: string[] = []

  constructor(more: Partial<ConstructorParameters<typeof SignIns>[0]> = {}) {
    const of = async (user: string): Promise<AccountAdmission> => {
      if (this.failure !== undefined) throw this.failure
      return this.standings.get(user) ?? { admitted: false, why: 'Nobody.' }
    }
    this.signIns = new SignIns({
      cookie: new SignInCookie({ clusterKey }),
      signOuts: this.#signOuts,
      accounts: { of, check: of },
      lifetimes: () => this.lifetimes,
      proxiedUser: () => this.proxied,
      // Ann is another account than ann.
      canonicalName: async (name) => {
        this.spelled.push(name)
        return name === 'ANN' ? 'ann' : name
      },
      now: () => this.now(),
      ...more,
    })
  }

  now(): number {
    return Date.now() + this.ahead
  }

  async begin(user: string): Promise<IncomingMessage> {
    return asking(await this.signIns.begin(user, false))
  }
}

/** Creates a request with the cookie from a Set-Cookie header. */
function asking(setCookie = ''): IncomingMessage {
  const [cookie] = setCookie.split(';')
  return { headers: { cookie }, rawHeaders: [] } as unknown as IncomingMessage
}

t.test('recognizes a signed-in user, with the current role', async (t) => {
  const world = new World()
  const request = await world.begin('ann')
  t.match(await world.signIns.visitor(request), { user: 'ann', role: 'administrator' })
  world.standings.set('ann', { admitted: true, role: 'user' })
  t.match(await world.signIns.visitor(request), { role: 'user' })
  t.equal(await world.signIns.visitor(asking()), undefined)
})

t.test('refuses an account without access, even with a valid cookie', async (t) => {
  const world = new World()
  await t.rejects(world.begin('eve'), { code: 'ACCOUNT_REFUSED', message: 'Nobody.' })
  const request = await world.begin('bob')
  world.standings.delete('bob')
  t.equal(await world.signIns.visitor(request), undefined)
})

t.test('a sign-in expires if it is idle, and always after its lifetime', async (t) => {
  const world = new World()
  const { signIns } = world
  let request = await world.begin('ann')
  world.ahead = 119 * MINUTE
  const visitor = await signIns.visitor(request)
  if (visitor === undefined) throw new Error('not signed in')
  t.equal(await signIns.renewal(visitor.signIn, false), undefined, 'a read does not count as use')
  world.ahead = 121 * MINUTE
  t.equal(await signIns.visitor(request), undefined)
  world.ahead = 119 * MINUTE
  signIns.used(visitor.signIn)
  world.ahead = 3 * HOUR
  t.ok(
    await signIns.visitor(request),
    'use of a WebSocket extends the sign-in without a new cookie',
  )
  const renewed = await signIns.renewal(visitor.signIn, false)
  t.match(renewed, /Max-Age=79\d\d\d;/, 'for the remaining 22 hours')
  request = asking(renewed)
  t.match(await signIns.visitor(request), { user: 'ann', signIn: { id: visitor.signIn.id } })
  for (let hours = 3; hours < 24; hours++) {
    world.ahead = hours * HOUR
    const known = await signIns.visitor(request)
    if (known === undefined) throw new Error(`not signed in after ${hours} h`)
    signIns.used(known.signIn)
    request = asking((await signIns.renewal(known.signIn, false)) ?? request.headers.cookie)
  }
  world.ahead = 24 * HOUR + MINUTE
  t.equal(await signIns.visitor(request), undefined)
})

t.test(
  'the idle time of a renewed cookie starts at the last use, not at the renewal',
  async (t) => {
    const world = new World()
    const { signIns } = world
    const visitor = await signIns.visitor(await world.begin('ann'))
    if (visitor === undefined) throw new Error('not signed in')
    world.ahead = HOUR
    signIns.used(visitor.signIn)
    world.ahead = 2 * HOUR
    const request = asking(await signIns.renewal(visitor.signIn, false))
    world.ahead = 3 * HOUR + MINUTE
    t.equal(await signIns.visitor(request), undefined)
  },
)

t.test('keeps connections open if another node has renewed the cookie', async (t) => {
  const [here, there] = [new World(), new World()]
  const request = await here.begin('ann')
  const visitor = await here.signIns.visitor(request)
  if (visitor === undefined) throw new Error('not signed in')
  let hasEnded = false
  here.signIns.follow(visitor, () => (hasEnded = true))
  there.ahead = here.ahead = HOUR
  there.signIns.used(visitor.signIn)
  const renewed = asking(await there.signIns.renewal(visitor.signIn, false))
  t.ok(await here.signIns.visitor(renewed))
  here.ahead = 2 * HOUR + MINUTE
  await here.signIns.closeExpired(new AbortController().signal)
  t.notOk(hasEnded)
  here.ahead = 3 * HOUR + MINUTE
  await here.signIns.closeExpired(new AbortController().signal)
  t.ok(hasEnded)
})

t.test('closes connections only when their own sign-in ends', async (t) => {
  const world = new World()
  const { signIns } = world
  const ended: string[] = []
  const open = async (name: string, user: string) => {
    const visitor = await signIns.visitor(await world.begin(user))
    if (visitor === undefined) throw new Error('not signed in')
    const leave = signIns.follow(visitor, () => void ended.push(name))
    return { ...visitor, leave }
  }
  const first = await open('first', 'ann')
  await open('second', 'ann')
  await open('of bob', 'bob')
  const closed = await open('closed', 'ann')
  closed.leave()
  await signIns.signOut(first.signIn)
  t.strictSame(ended, ['first'])
  await signIns.signOutEverywhere('ann')
  t.strictSame(ended, ['first', 'second'])
  await open('third', 'ann')
  await signIns.closeExpired(new AbortController().signal)
  t.strictSame(ended, ['first', 'second'], 'connections of a later sign-in stay open')
  world.standings.set('ann', { admitted: true, role: 'user' })
  await signIns.closeExpired(new AbortController().signal)
  t.strictSame(
    ended.slice(2),
    ['third'],
    'closes connections of a user who lost the administrator role',
  )
  world.standings.delete('bob')
  await signIns.closeExpired(new AbortController().signal)
  t.strictSame(ended.slice(3), ['of bob'], 'closes connections of a removed account')
  await open('idle', 'ann')
  const busy = await open('busy', 'ann')
  world.ahead = HOUR
  signIns.used(busy.signIn)
  world.ahead = 2 * HOUR + MINUTE
  await signIns.closeExpired(new AbortController().signal)
  t.strictSame(ended.slice(4), ['idle'])
})

t.test('closes connections when an outage of the name service has lasted too long', async (t) => {
  const world = new World()
  let isOpen = true
  world.signIns.follow({ user: 'bob', role: 'user', signIn: undefined }, () => (isOpen = false))
  world.failure = new AtelierError('DATABASE_UNAVAILABLE')
  await world.signIns.closeRefused('bob')
  t.ok(isOpen)
  world.failure = new AtelierError('NAME_SERVICE_UNAVAILABLE')
  await world.signIns.closeRefused('bob')
  t.notOk(isOpen)
})

t.test('rejects a cookie if the proxy reports a different user', async (t) => {
  const world = new World()
  const request = await world.begin('ann')
  const cases: [ProxiedUser, boolean][] = [
    [{ kind: 'none' }, true],
    [{ kind: 'user', user: 'ann' }, true],
    [{ kind: 'user', user: 'ANN' }, true],
    [{ kind: 'user', user: 'ANN' }, true],
    [{ kind: 'user', user: 'Ann' }, false],
    [{ kind: 'user', user: 'bob' }, false],
    [{ kind: 'contradiction' }, false],
  ]
  for (const [proxied, holds] of cases) {
    world.proxied = proxied
    t.equal((await world.signIns.visitor(request)) !== undefined, holds, JSON.stringify(proxied))
  }
  t.strictSame(world.spelled, ['ANN', 'Ann'], 'only a new spelling needs a lookup')
})

t.test(
  'only the owner can access a session, and others cannot tell whether it exists',
  async (t) => {
    const world = new World()
    const mine = session({ id: 'mine', user: 'ann' })
    const access = new SessionAccess({
      signIns: world.signIns,
      isSecure: () => false,
      sessions: { get: (id) => (id === 'mine' ? mine : undefined) },
      appCookie: new AppCookie({ clusterKey }),
      audience: new AppSharing({ allowed: () => 'nobody' }),
    })
    const { cookie } = (await world.begin('ann')).headers
    const { cookie: of } = (await world.begin('bob')).headers
    const headers = { host: 'h', origin: 'http://h', cookie }
    const ask = (changes: object, id = 'mine') =>
      access.admit({ method: 'GET', headers: { ...headers, ...changes } } as never, id, 'upgrade')

    const admitted = await ask({})
    t.equal(admitted.session, mine)
    let ended = 0
    admitted.follow(() => (ended += 1))
    await world.signIns.signOutEverywhere('ann')
    t.equal(ended, 1)
    const notFound = new AtelierError('SESSION_NOT_FOUND')
    const notSignedIn = new AtelierError('NOT_SIGNED_IN')
    await t.rejects(ask({ cookie: of }), notFound, 'another user')
    await t.rejects(ask({ cookie: of }, 'none'), notFound, 'an unknown session')
    await t.rejects(ask({ origin: 'http://evil' }), notFound, 'the owner on a page of another site')
    await t.rejects(ask({ cookie: undefined }), notSignedIn, 'not signed in')
    await t.rejects(
      ask({ cookie: undefined }, 'none'),
      notSignedIn,
      'not signed in, for an unknown session',
    )
    await t.rejects(ask({}), notSignedIn, 'after the sign-out')
  },
)

t.test('reads a refused user again once if the sign-in is new', async (t) => {
  const read: string[] = []
  const world: World = new World({
    readAgain: async (user) => {
      read.push(user)
      if (user === 'bob') throw new AtelierError('DATABASE_UNAVAILABLE')
      world.standings.set(user, { admitted: true, role: 'user' })
    },
  })
  const [ann, bob, old] = [
    await world.begin('ann'),
    await world.begin('bob'),
    await world.begin('ann'),
  ]
  world.standings.clear()
  t.match(await world.signIns.visitor(ann), { role: 'user' }, 'another node knew the new groups')
  for (const request of [bob, bob]) t.equal(await world.signIns.visitor(request), undefined)
  world.standings.clear()
  world.ahead = 2 * MINUTE
  t.equal(await world.signIns.visitor(old), undefined)
  t.strictSame(read, ['ann', 'bob'])
})

t.test('the cookie needs its __Host- name where other hosts could set the plain one', async (t) => {
  const { signIns } = new World({ onlySecure: () => true })
  t.equal(await signIns.visitor(asking(await signIns.begin('ann', false))), undefined)
  t.ok(await signIns.visitor(asking(await signIns.begin('ann', true))))
  t.match(signIns.clear(true)[1], /^__Host-atelier-\w+=;/)
})

t.test('an old cookie does not shorten a sign-in that is in use', async (t) => {
  const world = new World()
  const request = await world.begin('ann')
  const signIn = await world.signIns.findSignIn(request)
  if (signIn === undefined) throw new Error('not signed in')
  world.ahead = HOUR
  world.signIns.used(signIn)
  await world.signIns.visitor(request)
  await world.signIns.closeExpired(new AbortController().signal)
  world.ahead = 2 * HOUR + MINUTE
  t.ok(await world.signIns.visitor(request))
})

t.test('the task closes the connections of all refused users, even in an outage', async (t) => {
  let refreshes = 0
  const refresh = async () => {
    refreshes += 1
    throw new Error('no response')
  }
  useDirectory(t, {}, { refresh })
  const { signIns } = new World()
  const open = new Set(['bob', ...Array.from({ length: 120 }, (_, at) => `gone-${at}`)])
  for (const user of open) {
    signIns.follow({ user, role: 'user', signIn: undefined }, () => open.delete(user))
  }
  const task = new EndSignIns({ signIns })
  await t.rejects(task.run(AbortSignal.abort()), { name: 'AbortError' })
  await task.run(new AbortController().signal)
  t.strictSame([...open], ['bob'])
  t.equal(refreshes, 2)
})

t.test('leaving a connection twice does not hide a later one', async (t) => {
  const { signIns } = new World()
  const access = { user: 'eve', role: 'user', signIn: undefined } as const
  const leave = signIns.follow(access, () => t.fail('ended after it was left'))
  leave()
  let ends = 0
  signIns.follow(access, () => (ends += 1))
  leave()
  await signIns.closeRefused('eve')
  t.equal(ends, 1)
})

t.test('a sign-in ends at the moment of its idle limit', async (t) => {
  let now = Date.now()
  useClock(t, () => now)
  const world = new World()
  const request = await world.begin('ann')
  now += 2 * HOUR
  t.equal(await world.signIns.visitor(request), undefined)
})

t.test('the task looks up only users with connections, 50 at a time', async (t) => {
  const checked: string[] = []
  let release = () => {}
  const held = new Promise<void>((resolve) => (release = resolve))
  const check = async (user: string): Promise<AccountAdmission> => {
    checked.push(user)
    await held
    return { admitted: true, role: 'user' }
  }
  const { signIns } = new World({ accounts: { of: check, check } })
  const follow = (user: string) =>
    signIns.follow({ user, role: 'user', signIn: undefined }, () => {})
  follow('left')()
  for (let count = 0; count < 60; count++) follow(`user-${count}`)
  const closing = signIns.closeExpired(new AbortController().signal)
  t.equal(checked.length, 50)
  release()
  await closing
  await signIns.closeRefused('left')
  t.equal(checked.length, 60)
})

t.test('revoked tokens close their connections, and not those of browsers', async (t) => {
  const world = new World()
  const { signIns } = world
  const visitor = await signIns.visitor(await world.begin('ann'))
  if (visitor === undefined) throw new Error('not signed in')
  const ended: string[] = []
  signIns.follow(visitor, () => void ended.push('browser'))
  signIns.follow(
    { user: 'ann', role: 'administrator', signIn: undefined },
    () => void ended.push('token'),
  )
  signIns.closeByToken('ann')
  t.strictSame(ended, ['token'])
})

t.test('a sign-in that ends during the lookup of its account admits no visitor', async (t) => {
  const of = async (user: string): Promise<AccountAdmission> => {
    await signIns.signOutEverywhere(user)
    return { admitted: true, role: 'user' }
  }
  const signIns: SignIns = new World({ accounts: { of, check: of } }).signIns
  t.equal(await signIns.visitor(asking(await signIns.begin('bob', false))), undefined)
})
