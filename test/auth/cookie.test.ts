import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { SignJWT } from 'jose'
import t from 'tap'
import { ClusterKey, readClusterKey } from '../../src/auth/cluster-key.ts'
import {
  configuredLifetimes,
  endOf,
  isOurCookie,
  isRenewalDue,
  type SignIn,
  SignInCookie,
  withoutCookies,
} from '../../src/auth/credentials.ts'
import type { Config } from '../../src/config.ts'
import { fc } from '../fixtures/properties.ts'
import { useClock } from './fixtures/clock.ts'

const DAY_MS = 86_400_000
const clusterKey = new ClusterKey(randomBytes(32))
const cookie = new SignInCookie({ clusterKey })
const signInOf = (user: string): SignIn => {
  const now = Date.now()
  return { id: `of-${user}`, user, at: now - 5, renewedAt: now, end: now + 30 * DAY_MS }
}
const sealed = async (user: string, secure = false) =>
  (await cookie.seal(signInOf(user), secure)).split(';')[0] ?? ''

t.test('reads its own cookie, even among other cookies', async (t) => {
  const signIn = { id: 'one', user: 'alice', at: 1000, renewedAt: 2001, end: Date.now() + DAY_MS }
  const [pair = ''] = (await cookie.seal(signIn, false)).split(';')
  const header = `_xsrf=2|a; ${pair}; x=y`
  t.strictSame(await cookie.open({ cookie: header }), signIn)
  t.strictSame(await cookie.open({ cookie: header }), signIn, 'the second read uses the cache')
})

t.test(
  'the cookie is HttpOnly, SameSite=Lax and valid for all paths, with a __Host- name over TLS',
  async (t) => {
    const secure = await cookie.seal(signInOf('alice'), true)
    const plain = await cookie.seal(signInOf('alice'), false)
    t.match(
      secure,
      /^__Host-atelier-\w+=.*Max-Age=2592000; Path=\/; HttpOnly; Secure; SameSite=Lax$/,
    )
    t.match(plain, /^atelier-\w+=.*Max-Age=2592000; Path=\/; HttpOnly; SameSite=Lax$/)
    t.notMatch(secure, 'Domain')
  },
)

t.test('reads both cookie names, and prefers the __Host- name', async (t) => {
  const both = `${await sealed('bob')}; ${await sealed('alice', true)}`
  t.match(await cookie.open({ cookie: both }), { user: 'alice' })
  t.match(await cookie.open({ cookie: await sealed('alice', true) }), { user: 'alice' })
  const damaged = `__Host-${cookie.name}=x; ${await sealed('bob')}`
  t.match(await cookie.open({ cookie: damaged }), { user: 'bob' })
})

t.test('sign-out removes the cookie under both names', (t) => {
  const names = (secure: boolean) => cookie.clear(secure).map((each) => each.split('=')[0])
  t.strictSame(names(true), [cookie.name, `__Host-${cookie.name}`])
  t.strictSame(names(false), [cookie.name], 'over plain HTTP, browsers accept only the plain name')
  for (const each of cookie.clear(true)) t.match(each, /=; Max-Age=0;.*; Secure/)
  t.end()
})

t.test('rejects cookies that this cluster did not sign', async (t) => {
  const other = new SignInCookie({ clusterKey: new ClusterKey(randomBytes(32)) })
  const [, foreign = ''] = /=([^;]*)/.exec(await other.seal(signInOf('alice'), false)) ?? []
  const key = clusterKey.derive('sign-in cookie')
  const jwt = (claims: Record<string, unknown>) =>
    new SignJWT(claims).setProtectedHeader({ alg: 'HS256' }).sign(key)
  const claims = { sub: 'alice', jti: 'x', iat: 1, auth_time: 1, exp: 99_999_999_999 }
  const header = Buffer.from('{"alg":"none"}').toString('base64url')
  const body = Buffer.from(JSON.stringify(claims)).toString('base64url')
  const bad: Record<string, string> = {
    'another key': foreign,
    'no signature': `${header}.${body}.`,
    expired: await jwt({ ...claims, exp: 2 }),
    'the old format': await jwt({ sub: 'alice', iat: 1, exp: 99_999_999_999 }),
    'invalid text': 'rubbish',
    empty: '',
  }
  for (const claim of Object.keys(claims)) {
    bad[`without ${claim}`] = await jwt({ ...claims, [claim]: undefined })
  }
  bad['an invalid time'] = await jwt({ ...claims, auth_time: '1' })
  for (const [name, value] of Object.entries(bad)) {
    t.equal(await cookie.open({ cookie: `${cookie.name}=${value}` }), undefined, name)
  }
  t.ok(
    await cookie.open({ cookie: `${cookie.name}=${await jwt(claims)}` }),
    'a cookie with all claims is valid',
  )
  t.equal(await cookie.open({}), undefined, 'no cookie at all')
})

t.test('creates the cluster key once, and rejects a key file that others can read', async (t) => {
  const { chmodSync, statSync, writeFileSync } = await import('node:fs')
  const file = `${t.testdir()}/deep/cluster.key`
  const first = readClusterKey(file, 'atelier')
  t.equal(statSync(file).mode & 0o777, 0o600)
  t.equal(readClusterKey(file, 'atelier').fingerprint, first.fingerprint)
  t.not(first.derive('a').equals(first.derive('b')), true)
  chmodSync(file, 0o644)
  const isRoots = statSync(file).uid === 0
  const fix = isRoots
    ? /To fix this, run: chgrp atelier \S+; chmod 640 /
    : /To fix this, run: chmod 600 /
  t.throws(() => readClusterKey(file, 'atelier'), fix)
  chmodSync(file, 0o640)
  if (isRoots) t.ok(readClusterKey(file, 'atelier'), 'a group may read a key file of root')
  else t.throws(() => readClusterKey(file, 'atelier'), /chmod 600/)
  writeFileSync(file, 'short\n')
  chmodSync(file, 0o600)
  t.throws(() => readClusterKey(file, 'atelier'), /32 bytes/)
})

t.test('finds its cookie among any others, and rejects random cookies', async () => {
  const ours = await sealed('alice')
  const other = fc.stringMatching(/^[!#-'*+.0-9A-Z^-z|~-]{1,10}=[!#-+\--:<-[\]-~]{0,10}$/)
  const others = fc.array(other.filter((pair) => !pair.startsWith(`${cookie.name}=`)))
  await fc.assert(
    fc.property(others, others, async (before, after) => {
      const all = [...before, ours, ...after].join('; ')
      assert.equal((await cookie.open({ cookie: all }))?.user, 'alice')
      assert.equal(await cookie.open({ cookie: [...before, ...after].join('; ') }), undefined)
    }),
  )
  const piece = fc.oneof(
    fc.constantFrom(cookie.name, '=', ';', '.', 'eyJhbGciOiJIUzI1NiJ9', ' '),
    fc.string({ unit: 'binary' }),
  )
  const junk = fc.array(piece, { maxLength: 8 }).map((pieces) => pieces.join(''))
  await fc.assert(
    fc.property(junk, async (text) => {
      assert.equal(await cookie.open({ cookie: text }), undefined)
    }),
  )
})

const MINUTE = 60_000
const HOUR = 60 * MINUTE
const signIn: SignIn = { id: 'x', user: 'ann', at: 0, renewedAt: HOUR, end: 24 * HOUR }

t.test('a sign-in ends after the idle time, and at the latest after its lifetime', (t) => {
  const day = { idle: 2 * HOUR, absolute: 24 * HOUR }
  const cases: [what: string, end: number, of: [SignIn, typeof day, number?]][] = [
    ['unused since its renewal', 3 * HOUR, [signIn, day]],
    ['used later on this node', 4 * HOUR, [signIn, day, 2 * HOUR]],
    ['used earlier than renewed', 3 * HOUR, [signIn, day, 0]],
    ['used until the end of its lifetime', 24 * HOUR, [signIn, day, 23.5 * HOUR]],
    ['a shorter idle time applies immediately', 90 * MINUTE, [signIn, { ...day, idle: HOUR / 2 }]],
    ['a shorter lifetime applies immediately', 2 * HOUR, [signIn, { ...day, absolute: 2 * HOUR }]],
    [
      'a longer lifetime does not extend an existing sign-in',
      24 * HOUR,
      [signIn, { idle: 99 * HOUR, absolute: 99 * HOUR }],
    ],
  ]
  for (const [what, end, of] of cases) t.equal(endOf(...of), end, what)
  t.end()
})

t.test('renews a cookie after use, but not with each request', (t) => {
  const long = { idle: 72 * HOUR, absolute: 720 * HOUR }
  const short = { idle: 10 * MINUTE, absolute: HOUR }
  const cases: [what: string, due: boolean, of: Parameters<typeof isRenewalDue>][] = [
    ['not used', false, [signIn, long, undefined]],
    ['used immediately', false, [signIn, long, HOUR]],
    ['used within the hour', false, [signIn, long, HOUR + 59 * MINUTE]],
    ['used an hour later', true, [signIn, long, 2 * HOUR]],
    ['a short idle time renews sooner', true, [signIn, short, HOUR + MINUTE]],
    ['a short idle time does not renew immediately', false, [signIn, short, HOUR + MINUTE / 2]],
  ]
  for (const [what, due, of] of cases) t.equal(isRenewalDue(...of), due, what)
  t.end()
})

t.test('the configured lifetimes are in seconds', async (t) => {
  const config = { auth: { idle_seconds: 3600, lifetime_seconds: 86_400 } } as Config
  t.strictSame(configuredLifetimes({ config })(), { idle: HOUR, absolute: 24 * HOUR })
})

t.test('rejects an expired cookie, even if it is cached', async (t) => {
  const signIn = signInOf('alice')
  const headers = { cookie: (await cookie.seal(signIn, false)).split(';')[0] }
  t.ok(await cookie.open(headers))
  useClock(t, () => signIn.end)
  t.equal(await cookie.open(headers), undefined)
})

t.test("programs in sessions get all cookies except Atelier's and the hidden ones", async (t) => {
  const cases: [sent: string, forwarded: string, hidden?: RegExp][] = [
    ['a=1;b=2', 'a=1;b=2'],
    ['atelier-x=1; a=1; __Host-atelier-y=2; __Secure-Atelier=3; b=2', 'a=1; b=2'],
    ['atelier-x=1', ''],
    ['my-atelier=1; a=atelier', 'my-atelier=1; a=atelier'],
    ['a=1; ide=2', 'a=1', /^ide$/],
  ]
  for (const [sent, forwarded, hidden] of cases) {
    t.equal(withoutCookies(sent, hidden), forwarded, sent)
  }
  t.ok(isOurCookie(cookie.name))
})
