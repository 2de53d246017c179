import t from 'tap'
import {
  type Circumstances,
  formerName,
  isFormerName,
  isRenewed,
  isRevoked,
  NO_ACCOUNT,
  type Obstacle,
  findObstacle,
  type User,
  userFor,
  withoutAlias,
} from '../../../src/auth/users/user.ts'
import { LOCK, user } from '../fixtures/user-rows.ts'

const HOUR = 3_600_000
const now = 1000 * HOUR
const ago = (ms: number) => new Date(now - ms)

t.test('a lock, another uid or the identity provider ends the access of a user', async (t) => {
  const noProvider = { claimsLast: undefined }
  const sooner = { plainClaimsLast: HOUR }
  const old = { confirmedAt: ago(2 * HOUR) }
  const cases: [what: string, Partial<User>, Partial<Circumstances>, Obstacle | undefined][] = [
    ['an ordinary user', {}, {}, undefined],
    ['a locked user', { lock: LOCK }, {}, 'locked'],
    ['a lock comes first', { lock: LOCK, deniedAt: ago(0) }, { uid: 1001 }, 'locked'],
    ['the account has another uid', {}, { uid: 1001 }, 'other-account'],
    ['the name is not bound yet', { uid: null }, { uid: 1001 }, undefined],
    ['the rules for accounts judge a missing account', {}, { uid: undefined }, undefined],
    ['a new account for a name without one', { uid: NO_ACCOUNT }, { uid: 1 }, 'other-account'],
    ['denied by the provider', { deniedAt: ago(0), confirmedAt: ago(0) }, {}, 'denied'],
    ['the claims are about to expire', { confirmedAt: ago(8 * HOUR - 1) }, {}, undefined],
    ['the claims have expired', { confirmedAt: ago(8 * HOUR) }, {}, 'expired'],
    ['no refresh token', { ...old, renewal: null }, sooner, 'expired'],
    ['a token of one session', { ...old, renewal: 'session' }, sooner, 'expired'],
    ['an outage, with a lasting token', { ...old, renewal: 'offline' }, sooner, undefined],
    ['just after an upgrade', { ...old, confirmationGraceUntil: ago(-1) }, sooner, undefined],
    ['a new doubt', { confirmedAt: ago(2 * HOUR), doubtedAt: ago(HOUR - 1) }, {}, undefined],
    ['an old doubt', { confirmedAt: ago(2 * HOUR), doubtedAt: ago(HOUR) }, {}, 'expired'],
    ['a doubt extends nothing', { confirmedAt: ago(8 * HOUR), doubtedAt: ago(0) }, {}, 'expired'],
    ['denied by a provider that is not in use', { deniedAt: ago(0) }, noProvider, undefined],
    ['claims of a provider that is not in use', { confirmedAt: ago(now) }, noProvider, undefined],
  ]
  for (const [what, changes, more, obstacle] of cases) {
    const circumstances = {
      uid: 1000,
      claimsLast: 8 * HOUR,
      plainClaimsLast: 8 * HOUR,
      doubtLasts: HOUR,
      now,
      ...more,
    }
    t.equal(findObstacle(user(changes), circumstances), obstacle, what)
  }
})

t.test('only an offline token that has worked within an hour counts as renewed', async (t) => {
  const cases: [renewal: User['renewal'], confirmedAt: Date | null, isRenewed: boolean][] = [
    ['offline', ago(HOUR - 1), true],
    ['offline', ago(HOUR), false],
    ['offline', null, false],
    ['session', ago(0), false],
    [null, ago(0), false],
  ]
  for (const [renewal, confirmedAt, wanted] of cases) {
    t.equal(
      isRenewed(user({ renewal, confirmedAt }), now),
      wanted,
      `${renewal}, ${Number(confirmedAt)}`,
    )
  }
})

t.test('the data of each former owner of a name gets a name of its own', async (t) => {
  const taken: string[] = []
  for (let owner = 0; owner < 3; owner++) {
    taken.push(formerName('ann', (name) => taken.includes(name)))
  }
  t.strictSame(taken, ['ann:former-1', 'ann:former-2', 'ann:former-3'])
  t.strictSame([...taken, 'ann', 'ann-former-1'].filter(isFormerName), taken)
})

t.test('a revocation ends the tokens that were issued until then', async (t) => {
  const revoked = user({ revokedAt: ago(1) })
  t.strictSame(
    [2, 1, 0].map((ms) => isRevoked(revoked, ago(ms))),
    [true, true, false],
  )
  t.notOk(isRevoked(user(), new Date(0)))
  t.notOk(isRevoked(undefined, new Date(0)))
})

t.test('a person keeps their user, and a new name defeats no lock', async (t) => {
  const [ann, locked] = [user({ alias: 'anne' }), user({ name: 'old', lock: LOCK })]
  t.strictSame(userFor('eve', []), { name: 'eve' })
  t.strictSame(userFor('ann', [user({ name: 'old' }), ann]), { name: 'ann' })
  t.strictSame(userFor('anne', [ann]), { name: 'ann' })
  t.strictSame(userFor('old', [locked]), { name: 'old' }, 'its own lock refuses it later')
  t.match(userFor('ann', [ann, locked]), { refusal: /has locked this user/ })
  t.match(userFor('eve', [ann]), { refusal: /user rename ann eve$/ })
  t.strictSame(
    ['anne', 'eve'].map((sent) => withoutAlias(sent, [locked, ann])),
    ['ann', 'eve'],
  )
})
