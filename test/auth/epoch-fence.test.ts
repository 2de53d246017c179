import t from 'tap'
import { EpochFence } from '../../src/auth/epoch-fence.ts'
import { AtelierError } from '../../src/errors.ts'
import { session } from '../fixtures/sessions/session.ts'

const [first, second] = [session(), session({ epoch: 2 })]
const withoutDatabase = () =>
  new EpochFence(() => Promise.reject(new AtelierError('DATABASE_UNAVAILABLE')))

t.test('only a restarted session sets the cookie, once, and only for its own path', async (t) => {
  const cookieFor = (of: typeof first, cookie?: string) =>
    withoutDatabase().cookieFor(of, { cookie }, () => true)
  t.equal(cookieFor(first), undefined)
  t.equal(
    cookieFor(second, 'other=1'),
    'atelier-epoch=2; Max-Age=604800; Path=/s/abc123abc123/; HttpOnly; Secure; SameSite=Lax',
  )
  t.equal(cookieFor(second, 'other=1; atelier-epoch=2'), undefined)
  t.match(cookieFor(first, 'atelier-epoch=2'), /^atelier-epoch=1;/, 'a failover lost the restart')
})

t.test('a node is behind only if the browser has seen a later epoch', async (t) => {
  const isBehind = (cookie?: string) => withoutDatabase().isBehind(second, { cookie })
  t.ok(isBehind('atelier-epoch=3'))
  for (const cookie of [undefined, 'atelier-epoch=2', 'atelier-epoch=1', 'atelier-epoch=x']) {
    t.notOk(isBehind(cookie), String(cookie))
  }
  t.notOk(
    isBehind('atelier-epoch=2; atelier-epoch=9'),
    'another host has set a cookie for all paths',
  )
})

t.test('a node that is behind closes its connections, and needs the database', async (t) => {
  t.equal(await new EpochFence(async () => second).catchUp(first), second)
  const fence = withoutDatabase()
  const closed: string[] = []
  fence.on('superseded', (id) => closed.push(id))
  await t.rejects(fence.catchUp(first), {
    code: 'NODE_UNREACHABLE',
    message: /was restarted/,
    cause: { code: 'DATABASE_UNAVAILABLE' },
  })
  t.strictSame(closed, [first.id])
  const deleted = new EpochFence(async () => undefined)
  await t.rejects(deleted.catchUp(first), { code: 'SESSION_NOT_FOUND' })
})
