import t, { type Test } from 'tap'
import { ApiTokens } from '../../src/auth/api-tokens.ts'
import { newBearerToken } from '../../src/auth/bearer.ts'
import { SCOPE_HELP, SCOPES } from '../../src/auth/api-token.ts'
import { AtelierError, type ErrorCode } from '../../src/errors.ts'
import { strictly } from '../fixtures/strictly.ts'
import { skipTimers } from './fixtures/clock.ts'
import { settled } from './fixtures/settled.ts'
import { TokenRows } from './fixtures/token-rows.ts'

const MINUTE = 60_000
const DAY = 24 * 3600 * 1000
const ann = { user: 'ann', scopes: SCOPES, expiresAt: null }

t.test('reads a token at most every 30 s, and stores its use at most once a minute', async (t) => {
  const { tokens, store, clock } = stage()
  const header = await make(tokens)
  for (let request = 0; request < 5; request++) {
    t.match(await tokens.verify(header), strictly({ user: 'ann', scopes: ['read'] }))
  }
  t.equal(store.finds, 1)
  t.equal(store.touches.length, 1)
  clock.now += 30_001
  await tokens.verify(header)
  t.equal(store.finds, 2)
  t.equal(store.touches.length, 1)
  clock.now += MINUTE - 30_001
  await tokens.verify(header)
  t.equal(store.touches.length, 2)
})

t.test('concurrent requests read the token once', async (t) => {
  const { tokens, store } = stage()
  const header = await make(tokens)
  await Promise.all(Array.from({ length: 20 }, () => tokens.verify(header)))
  t.equal(store.finds, 1)
})

t.test('rejects a revoked token immediately, also after a hint from another node', async (t) => {
  for (const revoke of ['here', 'elsewhere'] as const) {
    const { tokens, store } = stage()
    const header = await make(tokens)
    const { id } = await tokens.verify(header)
    if (revoke === 'here') await tokens.revokeToken('ann', id)
    else {
      store.rows.clear()
      t.ok(await tokens.verify(header), 'valid until the hint arrives')
      tokens.changed(id)
    }
    await refuses(t, tokens, header, 'TOKEN_INVALID')
  }
})

t.test('a read that began before the revocation does not restore the token', async (t) => {
  const { tokens, store } = stage()
  const header = await make(tokens)
  const [id = ''] = [...store.rows.values()].map((row) => row.id)
  const answer = store.hold()
  const early = tokens.verify(header)
  t.equal(store.finds, 1)
  await tokens.revokeToken('ann', id)
  answer()
  await early
  await refuses(t, tokens, header, 'TOKEN_INVALID')
})

t.test('reads each token again after hints may have been lost', async (t) => {
  const { tokens, store } = stage()
  const header = await make(tokens)
  await tokens.verify(header)
  store.rows.clear()
  tokens.resync()
  await refuses(t, tokens, header, 'TOKEN_INVALID')
})

t.test('rejects an expired token, even if it is cached', async (t) => {
  const { tokens, clock } = stage()
  const header = await make(tokens, 1)
  clock.now += DAY - 10_000
  await tokens.verify(header)
  clock.now += 10_000
  await refuses(t, tokens, header, 'TOKEN_INVALID')
})

t.test('during a database outage, only cached tokens work, for 15 minutes', async (t) => {
  const { tokens, store, clock } = stage()
  const known = await make(tokens)
  const unknown = await make(tokens)
  await tokens.verify(known)
  store.isDown = true
  clock.now += 15 * MINUTE
  t.match(await tokens.verify(known), { user: 'ann' })
  await refuses(t, tokens, unknown, 'DATABASE_UNAVAILABLE')
  await refuses(t, tokens, `Bearer ${newBearerToken()}`, 'DATABASE_UNAVAILABLE')
  clock.now += 2 * MINUTE
  await refuses(t, tokens, known, 'DATABASE_UNAVAILABLE')
  store.isDown = false
  for (const header of [known, unknown]) t.match(await tokens.verify(header), { user: 'ann' })
})

t.test('rejects malformed tokens without a database query', async (t) => {
  const { tokens, store } = stage()
  for (const header of ['', 'Basic YTpi', 'Bearer x', `Bearer ${newBearerToken()}=`]) {
    await refuses(t, tokens, header, 'TOKEN_INVALID')
  }
  await t.rejects(tokens.verify('Basic YTpi'), { message: /Authorization: Bearer atl_/ })
  t.equal(store.finds, 0)
  await refuses(t, tokens, `Bearer ${newBearerToken()}`, 'TOKEN_INVALID')
})

t.test('users cannot grant a scope that they do not have', async (t) => {
  const { tokens, store } = stage()
  const wanted = { name: 'more', scopes: ['read', 'admin'] as const, expiresInDays: null }
  const by = { user: 'ann', scopes: ['read', 'sessions'] as const, expiresAt: null }
  await t.rejects(tokens.createToken(by, wanted), { code: 'FORBIDDEN_SCOPE', message: /admin/ })
  t.equal(store.rows.size, 0)
})

t.test(
  'a token cannot create one that expires later, and users have at most 100 tokens',
  async (t) => {
    const { tokens, store, clock } = stage()
    const by = { ...ann, expiresAt: new Date(clock.now + 2 * DAY) }
    const wanted = { name: 'longer', scopes: ['read'] as const }
    for (const expiresInDays of [null, 3]) {
      await t.rejects(tokens.createToken(by, { ...wanted, expiresInDays }), {
        message: /expires later/,
      })
    }
    await tokens.createToken(by, { ...wanted, expiresInDays: 2 })
    for (let made = 1; made < 100; made++) await make(tokens)
    await t.rejects(make(tokens), { code: 'TOO_MANY_TOKENS' })
    t.equal(store.rows.size, 100)
  },
)

t.test('closes open connections of a token when it is revoked or expires', async (t) => {
  const { tokens, clock } = stage()
  const expiring = await tokens.verify(await make(tokens, 1))
  const lasting = await tokens.verify(await make(tokens, 3650))
  const ended: string[] = []
  tokens.follow(lasting, () => ended.push('lasting'))
  tokens.follow(lasting, () => ended.push('again'))
  const leave = tokens.follow(lasting, () => ended.push('gone'))
  leave()
  clock.now += DAY - 5
  const delays = skipTimers(t)
  tokens.follow(expiring, () => ended.push('expiring'))
  await settled()
  t.strictSame(delays, [5])
  t.strictSame(ended, ['expiring'])
  await tokens.revokeToken('ann', lasting.id)
  tokens.changed(lasting.id)
  tokens.resync()
  t.strictSame(ended, ['expiring', 'lasting', 'again'])
})

t.test('users list their tokens, each with its own id and without repeated scopes', async (t) => {
  const { tokens } = stage()
  const wanted = { name: 'ci', scopes: ['jobs', 'read', 'jobs'] as const, expiresInDays: null }
  const { apiToken } = await tokens.createToken(ann, wanted)
  t.match(apiToken, strictly({ id: /^[a-z0-9]{12}$/, name: 'ci', scopes: ['jobs', 'read'] }))
  t.strictSame(await tokens.listTokens('ann'), [apiToken])
  await t.rejects(tokens.revokeToken('ann', 'other'), { code: 'TOKEN_NOT_FOUND' })
})

t.test('the help explains every scope', async (t) => {
  const explained = SCOPE_HELP.split('. ').map((each) => /^(\w+): \w+,? /.exec(each)?.[1])
  t.strictSame(explained, ['read', 'sessions', 'jobs', 'files', 'ssh', 'admin'])
})

t.test('a token is remembered from its first use until its own revocation', async (t) => {
  const { tokens } = stage()
  const headers = [await make(tokens), await make(tokens), await make(tokens), 'Bearer x']
  await tokens.verify(headers[1] ?? '')
  const { id } = await tokens.verify(headers[0] ?? '')
  tokens.changed(id)
  t.strictSame(
    headers.map((header) => tokens.isRemembered(header)),
    [false, true, false, false],
  )
})

t.test('requests after a revocation do not join a read that began before it', async (t) => {
  const { tokens, store } = stage()
  const header = await make(tokens)
  const answerEarly = store.hold()
  const early = tokens.verify(header)
  store.rows.clear()
  tokens.refresh()
  const answerLate = store.hold()
  const late = [refuses(t, tokens, header, 'TOKEN_INVALID')]
  answerEarly()
  await early
  late.push(refuses(t, tokens, header, 'TOKEN_INVALID'))
  answerLate()
  await Promise.all(late)
  t.equal(store.finds, 2)
})

t.test('an outage does not bring back a token that the database has deleted', async (t) => {
  const { tokens, store, clock } = stage()
  const header = await make(tokens)
  await tokens.verify(header)
  store.rows.clear()
  clock.now += 30_000
  await refuses(t, tokens, header, 'TOKEN_INVALID')
  store.isDown = true
  await refuses(t, tokens, header, 'DATABASE_UNAVAILABLE')
})

t.test('retries the database every 2 s during an outage, and hides no other error', async (t) => {
  const { tokens, store, clock } = stage()
  const header = await make(tokens)
  await tokens.verify(header)
  store.isDown = true
  const finds: number[] = []
  for (const later of [MINUTE, 1999, 1]) {
    clock.now += later
    await tokens.verify(header)
    finds.push(store.finds)
  }
  t.strictSame(finds, [2, 2, 3])
  clock.now += MINUTE
  store.find = () => Promise.reject(new AtelierError('INTERNAL'))
  await refuses(t, tokens, header, 'INTERNAL')
})

t.test('closes the connections of all tokens after hints may have been lost', async (t) => {
  const { tokens } = stage()
  let ends = 0
  for (const header of [await make(tokens), await make(tokens, 1)]) {
    tokens.follow(await tokens.verify(header), () => (ends += 1))
  }
  tokens.refresh()
  t.equal(ends, 0, 'a periodic refresh closes nothing')
  tokens.resync()
  t.equal(ends, 2)
})

function stage() {
  const clock = { now: Date.now() }
  const store = new TokenRows(clock)
  return { clock, store, tokens: new ApiTokens({ store, now: () => clock.now }) }
}

async function make(tokens: ApiTokens, expiresInDays: number | null = null): Promise<string> {
  const wanted = { name: 'ci', scopes: ['read'] as const, expiresInDays }
  return `Bearer ${(await tokens.createToken(ann, wanted)).token}`
}

async function refuses(t: Test, tokens: ApiTokens, header: string, code: ErrorCode) {
  await t.rejects(tokens.verify(header), { code })
}
