import assert from 'node:assert/strict'
import type { IncomingMessage } from 'node:http'
import { fc, runs } from '../../fixtures/properties.ts'
import t from 'tap'
import { AtelierError } from '../../../src/errors.ts'
import { isSessionTraffic } from '../../../src/gateway/request-guard.ts'
import type { Peer } from '../../../src/nodes/peers/known-peers.ts'
import { type Location, type Session } from '../../../src/sessions/session.ts'
import { SESSION_STATES } from '../../../src/placement/session-state.ts'
import {
  appPath,
  appRequestUrl,
  holderOf,
  idePath,
  nextHop,
  parseRoute,
  resolveTarget,
  type RouteDeps,
  type RoutingFacts,
  type SessionRoute,
} from '../../../src/gateway/proxy/route.ts'
import { session } from './stage.ts'

const into = (id: string, rest: string) => ({ kind: 'session', id, rest })
const to = (location: string) => ({ kind: 'redirect', location })

t.test('a URL is routed to its session with an unchanged path', async (t) => {
  const cases: [url: string, id: string, rest: string][] = [
    ['/s/abc/', 'abc', '/'],
    ['/s/abc/lab?x=/../y', 'abc', '/lab?x=/../y'],
    ['/s/abc/?x', 'abc', '/?x'],
    ['/s/abc/s/', 'abc', '/s/'],
    ['/s/A_b-9/a%2Fb|c', 'A_b-9', '/a%2Fb|c'],
    ['/s/abc/..foo/...', 'abc', '/..foo/...'],
    ['/s/abc/./a//b', 'abc', '/./a//b'],
    ['/s/abc/a%5Cb', 'abc', '/a%5Cb'],
    ['/s/abc/%252e%252e/x', 'abc', '/%252e%252e/x'],
    ['/s/abc/q?back\\slash', 'abc', '/q?back\\slash'],
  ]
  for (const [url, id, rest] of cases) t.same(parseRoute(url), into(id, rest), url)
})

t.test(
  'the URL of a session without a trailing slash is redirected on the same host',
  async (t) => {
    t.same(parseRoute('/s/abc'), to('/s/abc/'))
    t.same(parseRoute('/s/abc?next=//evil'), to('/s/abc/?next=//evil'))
  },
)

t.test(
  'a URL with a port is routed to the web app on this port, with or without the prefix',
  async (t) => {
    const app = (port: number, rest: string, letter: 'p' | 'a' = 'p') => ({
      kind: 'app',
      id: 'abc',
      port,
      prefix: `/s/abc/${letter}/${port}`,
      keepsPrefix: letter === 'a',
      hasOwnAddress: false,
      rest,
    })
    t.same(parseRoute('/s/abc/p/8050/'), app(8050, '/'))
    t.same(parseRoute('/s/abc/p/1/a/b%2Fc?x=/p/2/'), app(1, '/a/b%2Fc?x=/p/2/'))
    t.same(parseRoute('/s/abc/a/65535/x'), app(65_535, '/x', 'a'))
    t.same(parseRoute('/s/abc/p/8050'), to('/s/abc/p/8050/'))
    t.same(parseRoute('/s/abc/a/8050?x=//evil'), to('/s/abc/a/8050/?x=//evil'))
    const own = { ...app(80, '/x?y'), prefix: '', hasOwnAddress: true }
    t.same(parseRoute(appRequestUrl({ id: 'abc', port: 80 }, '/x?y')), own)
    const route = parseRoute('/s/abc/a/80/x?y')
    if (route.kind === 'app') {
      t.equal(appPath(route), '/s/abc/a/80/x?y')
      t.equal(appPath({ ...route, keepsPrefix: false }), '/x?y')
    }
    for (const rest of [
      '/p/0/',
      '/p/65536/',
      '/p/080/',
      '/p/12345678/',
      '/p/1a2b3c4d/terminal/x',
    ]) {
      t.same(parseRoute(`/s/abc${rest}`), into('abc', rest), 'the IDE gets the request')
    }
    for (const rest of [
      '/p',
      '/p/',
      '/p/8050x/',
      '/q/8050/',
      '/x/p/8050/',
      '/P/8050/',
      '/p/%38050/',
    ]) {
      t.same(parseRoute(`/s/abc${rest}`), into('abc', rest), 'the IDE gets the request')
    }
    for (const rest of ['//evil/', '/%2fevil', '/../8051/', '/%2e%2e/8051/', '/\\x']) {
      t.throws(() => parseRoute(`/s/abc/p/8050${rest}`), { code: 'BAD_REQUEST' }, rest)
    }
  },
)

t.test('requests to an app never leave the path of its port', async () => {
  const piece = fc.constantFrom(
    '/',
    '..',
    '%2e',
    '%2F',
    '\\',
    '8',
    '0',
    'p',
    'a',
    '?',
    ';',
    '#',
    '//',
  )
  await fc.assert(
    fc.property(fc.array(piece, { maxLength: 12 }), (pieces) => {
      const url = `/s/abc/p/${pieces.join('')}`
      let route: ReturnType<typeof parseRoute>
      try {
        route = parseRoute(url)
      } catch {
        return true
      }
      const seen = new URL(url, 'http://host')
      if (route.kind === 'redirect') return new URL(route.location, 'http://host').host === 'host'
      if (route.kind !== 'app') return true
      return (
        seen.pathname.startsWith(`${route.prefix}/`) &&
        route.port >= 1 &&
        route.port <= 65_535 &&
        route.prefix + route.rest === url &&
        new URL(route.rest, 'http://host').host === 'host'
      )
    }),
    { numRuns: runs(500) },
  )
})

t.test('ambiguous and invalid paths are refused', async (t) => {
  const dots = ['/s/a/../b', '/s/a/%2e%2e/b', '/s/a/.%2E/b', '/s/a/..%2fb', '/s/a/x%2f..%2fb']
  const backslashes = ['/s/a/..\\b', '/s/a/..%5cb', '/s/a/x%5c..%5cb', '/s/a/\\x', '/s/a/%5cx']
  const slashes = ['/s/a//x', '/s/a/%2fx', '//s/a/', '/s//a/', '/s/a/..', '/s/../s/a/']
  const escapes = ['/s/a/%', '/s/a/%zz', '/s/a/%c0%ae%c0%ae/', '/s/a/%ff', '/s/a/x%00y']
  const ids = ['/s/a%2fb/', '/s/%61/', '/s/a.b/', '/s/a;b/', `/s/${'a'.repeat(65)}/`, '/S/a/']
  const others = [
    'http://host/s/a/',
    '*',
    '',
    '/x/s/a/',
    '/s/a/#x',
    '/s/a#x',
    '/s/a/\u00e4',
    '/s/a/ x',
  ]
  const urls = [dots, backslashes, slashes, escapes, ids, others].flat()
  for (const url of urls) t.throws(() => parseRoute(url), { code: 'BAD_REQUEST' }, url)
  for (const url of ['/s', '/s/', '/s?x', '/s/?x']) {
    t.throws(() => parseRoute(url), { code: 'NOT_FOUND' }, url)
  }
})

t.test('browsers resolve every accepted URL to a path below the session', async (t) => {
  const piece = fc.constantFrom(
    '/',
    '..',
    '.',
    '%2e',
    '%2F',
    '%5c',
    '\\',
    'a',
    '%00',
    '%',
    '?',
    ';',
    '@',
  )
  await fc.assert(
    fc.property(fc.array(piece, { maxLength: 12 }), (pieces) => {
      const url = `/s/abc/${pieces.join('')}`
      let route: ReturnType<typeof parseRoute>
      try {
        route = parseRoute(url)
      } catch {
        return
      }
      const seen = new URL(url, 'http://host')
      t.equal(seen.host, 'host', url)
      t.ok(seen.pathname.startsWith('/s/abc/'), url)
      t.same(route, into('abc', url.slice('/s/abc'.length)), url)
      if (route.kind === 'session') t.equal(new URL(route.rest, 'http://host').host, 'host', url)
    }),
    { numRuns: runs(500) },
  )
})

const peer: Peer = { name: 'there', url: 'http://there:8787', failed: false }
const holder = (each: Peer | undefined) => ({ get: () => each })
const alone = { node: 'here', isForwarded: false, peers: holder(undefined) }

t.test('the path for an IDE contains the prefix only if the IDE needs it', async (t) => {
  t.equal(idePath('abc', '/lab?x', true), '/s/abc/lab?x')
  t.equal(idePath('abc', '/lab?x', false), '/lab?x')
})

t.test('the next hop is the session or the node that runs it', async (t) => {
  const here = session('abc', '/run/ide.sock')
  const there = session('abc', '/run/ide.sock', { node: 'there' })
  const address = { kind: 'address', host: 'n1', port: 8888 } as const
  const from = { ...alone, peers: holder(peer) }
  t.same(nextHop(here, alone), { kind: 'session', location: here.location })
  t.same(nextHop(here, { ...alone, isForwarded: true }).kind, 'session')
  t.same(nextHop(there, from), { kind: 'node', peer })
  const everywhere = { kind: 'session', location: address }
  t.same(nextHop({ ...there, location: address }, alone), everywhere, 'from any node')
  t.same(nextHop({ ...there, location: address }, { ...from, isForwarded: true }), everywhere)
})

t.test('a session that cannot respond has no next hop', async (t) => {
  const failed = { ...alone, peers: holder({ ...peer, failed: true }) }
  const cases: [changes: Partial<Session>, code: string, at?: RoutingFacts][] = [
    [{ state: 'Starting', location: null }, 'SESSION_NOT_READY'],
    [{ state: 'Stopped' }, 'SESSION_ENDED'],
    [{ state: 'Failed', location: null }, 'SESSION_ENDED'],
    [{ state: 'Lost' }, 'SESSION_LOST'],
    [{ state: 'Lost', node: 'there' }, 'SESSION_LOST', { ...alone, peers: holder(peer) }],
    [{ reasonCode: 'suspended' }, 'SESSION_SUSPENDED'],
    [{ location: null }, 'IDE_UNREACHABLE'],
    [{ node: 'there' }, 'NODE_UNREACHABLE'],
    [{ node: 'there' }, 'NODE_UNREACHABLE', failed],
    [{ node: 'there' }, 'SESSION_MOVED', { ...alone, peers: holder(peer), isForwarded: true }],
    [{ node: 'there' }, 'SESSION_MOVED', { ...failed, isForwarded: true }],
  ]
  for (const [changes, code, at = alone] of cases) {
    t.throws(() => nextHop(session('abc', '/x', changes), at), { code }, code)
  }
  const ended = session('abc', '/x', { state: 'Stopped', node: 'there' })
  t.equal(
    holderOf(ended, { ...alone, peers: holder(peer) }),
    peer,
    'the node of an ended session is still known',
  )
})

t.test(
  'the error for an unavailable node contains its name and the time of the failure',
  async (t) => {
    const at = {
      ...alone,
      peers: holder({ ...peer, failed: true, since: new Date('2026-11-24T12:04:56Z') }),
    }
    const there = session('abc', '/x', { node: 'there' })
    t.throws(() => nextHop(there, at), { message: /there.* since 2026-11-24 12:04 UTC/ })
    const lost = { ...there, state: 'Lost', stateAt: new Date('2026-11-24T12:05:00Z') } as const
    t.throws(() => nextHop(lost, at), { message: /there.* since 2026-11-24 12:05 UTC/ })
  },
)

t.test('a request is forwarded at most once, even if the nodes have different data', async () => {
  const names = fc.constantFrom('a', 'b', 'c')
  const state = fc.constantFrom(...SESSION_STATES)
  const location = fc.constantFrom<Location | null>(
    null,
    { kind: 'socket', path: '/x' },
    { kind: 'address', host: 'n1', port: 1 },
  )
  const view = fc.record({ node: names, state, location })
  await fc.assert(
    fc.property(names, fc.array(view, { minLength: 3, maxLength: 3 }), (first, views) => {
      const stops: string[] = []
      let node: string | undefined = first
      while (node !== undefined) {
        stops.push(node)
        const seen = session('abc', '/x', views['abc'.indexOf(node)])
        const peers = holder({ ...peer, name: seen.node })
        try {
          const hop = nextHop(seen, { node, isForwarded: stops.length > 1, peers })
          node = hop.kind === 'node' ? hop.peer.name : undefined
        } catch (error) {
          assert.ok(error instanceof AtelierError)
          node = undefined
        }
      }
      assert.ok(stops.length <= 2, stops.join(' '))
      assert.equal(new Set(stops).size, stops.length)
    }),
    { numRuns: runs(500) },
  )
})

t.test('the server passes every URL of a session to the session proxy', async () => {
  const piece = fc.constantFrom('/s', '/', 's', 'abc', '?', '#', '%', '..', '/s/abc/', '\\', 'x')
  const anything = fc.oneof(
    fc.array(piece, { maxLength: 8 }).map((pieces) => pieces.join('')),
    fc.string({ unit: 'binary' }),
  )
  await fc.assert(
    fc.property(anything, (url) => {
      try {
        const route = parseRoute(url)
        assert.ok(isSessionTraffic(url), url)
        if (route.kind === 'session') assert.equal(`/s/${route.id}${route.rest}`, url)
      } catch (error) {
        assert.ok(error instanceof AtelierError)
      }
    }),
    { numRuns: runs(500) },
  )
})

t.test('only a relay forwards a request again, and never to another relay', async (t) => {
  const there = session('abc', '/x', { node: 'there' })
  const relay = { node: 'here', isForwarded: true, isRelay: true }
  const distant = { ...peer, via: 'third' }
  t.equal(holderOf(there, { ...relay, peers: holder(peer) }), peer)
  t.equal(holderOf(there, { ...alone, peers: holder(distant) }), distant)
  for (const peers of [holder(distant), holder(undefined)]) {
    t.throws(() => holderOf(there, { ...relay, peers }), { code: 'NODE_UNREACHABLE' })
  }
})

t.test('work on an external cluster needs no holder, and other work a live one', async (t) => {
  const there = session('abc', '/x', { node: 'there' })
  t.equal(holderOf({ ...there, cluster: 'slurm' }, alone), undefined)
  t.throws(() => holderOf({ ...there, state: 'Lost' }, alone), { code: 'SESSION_LOST' })
  t.throws(() => holderOf({ ...there, isJob: true }, alone), { message: /output of this job/ })
})

/** Returns a node on which the session abc serves the port 8050. `steps` lists what the node has done. */
function routing(changes: Partial<Session> = {}, hop?: { session: string; relay?: true }) {
  let known = session('abc', '/x', changes)
  const steps: string[] = []
  const admitAt = (address: string) => async () => {
    steps.push(`admit at ${address}`)
    return { session: known, used: () => steps.push('sign-in used') }
  }
  const prepare = async (host: string) => void steps.push(`prepare ${host}`)
  const deps = {
    access: { admit: admitAt('Atelier'), admitToApp: admitAt('the app') },
    facts: { node: 'here', ides: { get: () => ({ keepsPrefix: true, isUse: () => 'IDE' }) } },
    hops: { open: () => hop },
    peers: { get: () => peer, refresh: async () => (known = { ...known, state: 'Active' }) },
    apps: { find: async (_: Session, port: number) => (port === 8050 ? [{ listener: 'l' }] : []) },
    targets: { ofIde: () => ({ place: 'IDE' }), ofApp: () => ({ place: 'app', prepare }) },
    peerTargets: { of: ({ name }: Peer) => ({ place: name }) },
    activity: { used: (id: string) => steps.push(`${id} used`) },
  } as unknown as RouteDeps
  const resolve = (url: string, kind: 'request' | 'upgrade' = 'request') => {
    const request = { url, headers: { host: 'h' } } as IncomingMessage
    return resolveTarget(request, kind, parseRoute(url) as SessionRoute, deps)
  }
  return { resolve, steps }
}

t.test('an admitted request goes to the IDE, to a web app or to the holder', async (t) => {
  const cases: [url: string, node: string, destination: string, steps: string[]][] = [
    ['/s/abc/lab?x', 'here', 'IDE /s/abc/lab?x', ['admit at Atelier', 'abc used']],
    ['/s/abc/p/8050/x', 'here', 'app /x', ['admit at Atelier', 'prepare h', 'abc used']],
    ['/s/abc/.app/8050/x', 'here', 'app /x', ['admit at the app', 'prepare h', 'abc used']],
    ['/s/abc/p/8050/x', 'there', 'there /s/abc/p/8050/x', ['admit at Atelier']],
  ]
  for (const [url, node, destination, wanted] of cases) {
    const { resolve, steps } = routing({ node })
    const { target, path, used } = await resolve(url)
    t.equal(`${target.place} ${path}`, destination)
    used()
    t.strictSame(steps, [...wanted, 'sign-in used'], url)
  }
  const { resolve, steps } = routing()
  await resolve('/s/abc/p/8050/', 'upgrade')
  t.strictSame(steps, ['admit at Atelier'], 'an upgrade needs no preparation')
  await t.rejects(resolve('/s/abc/p/8051/'), { code: 'PORT_NOT_SERVED' })
})

t.test('a request reaches a session whose start another node has seen end', async (t) => {
  const { target } = await routing({ state: 'Starting' }).resolve('/s/abc/')
  t.equal(target.place, 'IDE')
})

t.test('the seal of a forwarded request counts only for its own session', async (t) => {
  const forwarded = (hop: { session: string; relay?: true }) =>
    routing({ node: 'there' }, hop).resolve('/s/abc/')
  await t.rejects(forwarded({ session: 'other' }), { code: 'HOP_REFUSED' })
  await t.rejects(forwarded({ session: 'abc' }), { code: 'SESSION_MOVED' })
  t.equal((await forwarded({ session: 'abc', relay: true })).target.place, 'there')
})

t.test("polling by a web app's own scripts does not count as use", async (t) => {
  const { resolve } = routing()
  const { signs } = await resolve('/s/abc/p/8050/')
  const cases: [method: string, destination: string | undefined, isUse: boolean][] = [
    ['GET', 'empty', false],
    ['HEAD', 'empty', false],
    ['POST', 'empty', true],
    ['GET', 'document', true],
    ['GET', undefined, true],
  ]
  for (const [method, destination, isUse] of cases) {
    const sent = destination === undefined ? {} : { headers: { 'sec-fetch-dest': destination } }
    t.equal(signs.isUse({ method, path: '/', ...sent }), isUse, `${method} ${destination}`)
  }
  t.ok(signs.isUseFrame({} as never), 'every message of a WebSocket counts')
  t.not((await resolve('/s/abc/')).signs, signs, 'an IDE has its own rules')
})
