import { randomBytes } from 'node:crypto'
import t from 'tap'
import { isOurBearer, readBearer } from '../../src/auth/bearer.ts'
import { ClusterKey } from '../../src/auth/cluster-key.ts'
import { SESSION_SCOPES, SessionTokens } from '../../src/auth/credentials.ts'
import { SESSION_STATES } from '../../src/placement/session-state.ts'
import { session } from '../fixtures/sessions/session.ts'

const clusterKey = new ClusterKey(randomBytes(32))

/** The session tokens of a node that knows this session, or no session. */
function tokens(known?: ReturnType<typeof session>, key = clusterKey): SessionTokens {
  const sessionOf = (id: string) => (id === known?.id ? known : undefined)
  return new SessionTokens({ clusterKey: key, sessionOf, isRevoked: () => false })
}

const bearer = (token: string) => `Bearer ${token}`

t.test('a session token is valid on every node with the same cluster key', (t) => {
  const mine = session({ epoch: 12 })
  const token = tokens().tokenOf(mine)
  t.equal(tokens(mine).verify(bearer(token)), mine)
  t.equal(tokens(mine).verify(` bearer   ${token} `), mine)
  t.equal(tokens(mine).tokenOf(mine), token, 'the token of a session does not change')
  t.match(token, /^atl_/, 'secret scanners recognize the prefix')
  t.ok(isOurBearer(bearer(token)), 'the token is not forwarded to IDEs')
  t.equal(readBearer(bearer(token)), undefined, 'the token is not an API token')
  t.strictSame(SESSION_SCOPES, ['read', 'jobs'])
  t.end()
})

t.test('a session token is valid until its session ends or restarts', (t) => {
  const mine = session({ epoch: 3 })
  const token = bearer(tokens().tokenOf(mine))
  for (const state of SESSION_STATES) {
    const lives = state !== 'Stopped' && state !== 'Failed'
    t.equal(tokens({ ...mine, state }).verify(token) !== undefined, lives, state)
  }
  t.equal(tokens({ ...mine, epoch: 4 }).verify(token), undefined, 'the session was restarted')
  t.equal(tokens({ ...mine, epoch: 2 }).verify(token), undefined)
  t.equal(
    tokens({ ...mine, user: 'eve' }).verify(token),
    undefined,
    'the session belongs to another user',
  )
  t.equal(tokens({ ...mine, id: 'other' }).verify(token), undefined)
  t.equal(tokens().verify(token), undefined, 'the session does not exist')
  t.equal(tokens(mine, new ClusterKey(randomBytes(32))).verify(token), undefined)
  t.end()
})

t.test('rejects changed tokens', (t) => {
  const mine = session({ epoch: 3 })
  const token = tokens().tokenOf(mine)
  const [id, epoch, signature = ''] = token.slice('atl_session.'.length).split('.')
  const other = `${signature.startsWith('A') ? 'B' : 'A'}${signature.slice(1)}`
  const wrong = [
    '',
    token,
    'Bearer',
    bearer(''),
    `Basic ${token}`,
    bearer(token.slice(0, -1)),
    bearer(`${token}A`),
    bearer(`A${token}`),
    bearer(`atl_session.${id}.${epoch}.${other}`),
    bearer(`atl_session.${id}.03.${signature}`),
    bearer(`atl_session.${id}.4.${signature}`),
    bearer(`atl_session.${id}.${signature}`),
    bearer(`atl_session.${epoch}.${id}.${signature}`),
    bearer(`atl_${signature}`),
  ]
  for (const header of wrong) t.equal(tokens(mine).verify(header), undefined, header)
  t.end()
})

t.test('closes open connections of a session token when the session ends', (t) => {
  const mine = session()
  const known = tokens(mine)
  let ends = 0
  known.follow(mine, () => (ends += 1))
  const leave = known.follow(mine, () => t.fail('called after it was removed'))
  known.follow({ id: 'other' }, () => t.fail('called for another session'))
  leave()
  known.ended(mine.id)
  known.ended(mine.id)
  t.equal(ends, 1)
  t.end()
})
