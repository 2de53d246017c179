import { randomBytes } from 'node:crypto'
import t from 'tap'
import { AppCodes, AppCookie } from '../../src/auth/app-passes.ts'
import { ClusterKey } from '../../src/auth/cluster-key.ts'
import { cookieValues, SignInCookie } from '../../src/auth/credentials.ts'
import { useClock } from './fixtures/clock.ts'

const clusterKey = new ClusterKey(randomBytes(32))
const app = { id: 'abc', port: 8050 }
const now = Date.now()
const signIn = { id: 'one', user: 'ann', at: now, renewedAt: now, end: now + 3_600_000 }
const pass = { signIn, home: 'http://127.0.0.1:8787' }
const pairOf = (setCookie: string) => setCookie.split(';')[0] ?? ''

t.test('the cookie of a web app is for its host only, and valid for no other app', async (t) => {
  const cookie = new AppCookie({ clusterKey })
  const plain = cookie.seal(app, pass, false)
  t.match(plain, /^atelier-app-\w+=\S+; Max-Age=\d+; Path=\/; HttpOnly; SameSite=Lax$/)
  t.match(cookie.seal(app, pass, true), /^__Host-atelier-app-.*; Secure; SameSite=Lax$/)
  const headers = { cookie: pairOf(plain) }
  t.match(cookie.open(headers, app, false), pass)
  t.equal(cookie.open(headers, { ...app, port: 8051 }, false), undefined)
  t.equal(cookie.open(headers, { ...app, id: 'abd' }, false), undefined)
  t.equal(cookie.open(headers, app, true), undefined, 'over TLS, only the __Host- name counts')
  t.equal(
    new AppCookie({ clusterKey: new ClusterKey(randomBytes(32)) }).open(headers, app, false),
    undefined,
  )
  const name = headers.cookie.split('=')[0]
  for (const value of [
    '',
    'x',
    'x.y',
    '.',
    `${headers.cookie.split('=')[1]}x`,
    `${headers.cookie.split('=')[1]}.`,
  ]) {
    t.equal(cookie.open({ cookie: `${name}=${value}` }, app, false), undefined, value)
  }
  const atelier = new SignInCookie({ clusterKey })
  t.equal(
    await atelier.open({ cookie: `${atelier.name}=${headers.cookie.split('=')[1]}` }),
    undefined,
  )
})

t.test('rejects a cookie whose content was changed', async (t) => {
  const cookie = new AppCookie({ clusterKey })
  const of = (user: string) =>
    pairOf(cookie.seal(app, { ...pass, signIn: { ...signIn, user } }, false)).split('.')
  const forged = `${of('ann')[0]}.${of('eve')[1]}`
  t.equal(cookie.open({ cookie: forged }, app, false), undefined)
})

t.test('the cookie of a web app expires with its sign-in', async (t) => {
  useClock(t, () => now + 600_000)
  t.match(new AppCookie({ clusterKey }).seal(app, pass, false), '; Max-Age=3000;')
})

t.test('a code works once, for one app, for some seconds', async (t) => {
  const seen = new Set<string>()
  const world = { now }
  const codes = new AppCodes({
    clusterKey,
    used: { use: async (nonce) => !seen.has(nonce) && Boolean(seen.add(nonce)) },
    now: () => world.now,
  })
  const code = codes.create(app, pass, '/deep?x=1')
  t.equal(await codes.redeem(code, { ...app, port: 1 }), undefined)
  t.equal(await codes.redeem(`${code}x`, app), undefined)
  t.same(await codes.redeem(code, app), { pass, path: '/deep?x=1', isValid: true })
  t.match(await codes.redeem(code, app), { isValid: false, path: '/deep?x=1' })
  const [timely, late] = [codes.create(app, pass, '/'), codes.create(app, pass, '/')]
  world.now += 19_999
  t.match(await codes.redeem(timely, app), { isValid: true })
  world.now += 1
  t.match(await codes.redeem(late, app), { isValid: false })
})

t.test("Atelier's cookie survives cookies that a web app sets for the whole domain", async (t) => {
  const cookie = new SignInCookie({ clusterKey })
  const own = pairOf(await cookie.seal(signIn, false))
  const other = pairOf(await cookie.seal({ ...signIn, id: 'two', user: 'eve' }, false))
  // Browsers send cookies for longer paths first.
  t.match(await cookie.open({ cookie: `${cookie.name}=junk; ${own}` }), { user: 'ann' })
  t.match(await cookie.open({ cookie: `${own}; ${cookie.name}=junk` }), { user: 'ann' })
  t.match(await cookie.open({ cookie: `${other}; ${own}` }), { user: 'ann' })
  t.equal(
    await cookie.open({ cookie: other }, true),
    undefined,
    'over TLS, the plain name is ignored',
  )
  const secure = pairOf(await cookie.seal(signIn, true))
  t.match(await cookie.open({ cookie: `${other}; ${secure}` }, true), { user: 'ann' })
  t.same(cookieValues({ cookie: 'a=1 ; b=2;a=3; =4; a; ab' }, 'a'), ['3', '1'])
  t.same(cookieValues({}, 'a'), [])
})
