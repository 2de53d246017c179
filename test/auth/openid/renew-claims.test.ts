import t from 'tap'
import type { AuditEvent } from '../../../src/audit/audit-event.ts'
import type { Renewal } from '../../../src/auth/openid/provider.ts'
import { RenewClaims } from '../../../src/auth/openid/renew-claims.ts'
import type { SealedText } from '../../../src/auth/sealed-text.ts'
import type { DueRenewal } from '../../../src/auth/users/provider-store.ts'
import type { User } from '../../../src/auth/users/user.ts'
import type { Config } from '../../../src/config.ts'
import { AtelierError } from '../../../src/errors.ts'
import { silent } from '../../fixtures/silent-log.ts'
import { strictly } from '../../fixtures/strictly.ts'
import { PERSON, user } from '../fixtures/user-rows.ts'

const { signal } = new AbortController()
const ANN: DueRenewal = {
  name: 'ann',
  alias: null,
  subject: 'person-1',
  sealed: '<old>',
  hasRunOut: false,
  mayBeUsed: false,
}
const ANSWER = { claims: {}, userInfoFailure: undefined, refresh: { token: 'new', endsIn: 60 } }
const REFUSAL = { refusal: 'Session not active' }
const FAILURE = { failure: new AtelierError('SIGN_IN_UNAVAILABLE', 'timeout'), mayBeUsed: true }

interface Situation {
  readonly due?: readonly DueRenewal[]
  readonly answer?: Renewal
  /** The name in the answer, or why it has none. */
  readonly name?: string | Error
  /** True if the user has got another token in the meantime. */
  readonly isOutdated?: boolean
  readonly users?: readonly User[]
}

/** Returns a task with due renewals. `steps` lists what it has changed. */
function stage({
  due = [ANN],
  answer = ANSWER,
  name = 'ann',
  isOutdated = false,
  users = [],
}: Situation) {
  const waiting = [...due]
  const steps: string[] = []
  const events: AuditEvent[] = []
  const logged: unknown[] = []
  const asked: string[] = []
  const database = { isDown: false }
  const write = async (step: string) => {
    if (database.isDown) throw new AtelierError('DATABASE_UNAVAILABLE')
    if (isOutdated) return undefined
    steps.push(step)
    return user()
  }
  const note = (fields: unknown) => void logged.push(fields)
  const auth = {
    method: 'openid',
    openid_scopes: ['offline_access'],
    openid_issuer: PERSON.issuer,
    openid_renew_seconds: 300,
  }
  const task = new RenewClaims({
    live: { config: { auth } as unknown as Config },
    provider: {
      renew: async (token, subject) => {
        asked.push(`${token} of ${subject}`)
        return answer
      },
    },
    identityIn: async () => {
      if (name instanceof Error) throw name
      return { user: name, groups: ['lab'], uid: null, gid: null, home: null }
    },
    store: {
      due: async (issuer, seconds, most) =>
        issuer === PERSON.issuer && seconds === 300 ? waiting.splice(0, most) : [],
      renewed: (_due, { sealed, endsIn }, isConfirmed) =>
        write(`${isConfirmed ? 'confirm' : 'keep'} ${sealed} for ${endsIn}`),
      unused: async () => void (await write('unused')),
      ended: (_due, why) => write(why),
    },
    users: { all: () => users },
    claims: { save: async ({ user, groups }) => void steps.push(`${user} in ${groups.join()}`) },
    sealed: {
      seal: async (text) => `<${text}>`,
      open: async (sealed) => /^<(.*)>$/.exec(sealed)?.[1],
    } as SealedText,
    signIns: { signOutEverywhere: async (name) => void steps.push(`sign out ${name}`) },
    audit: { record: (event) => void events.push(event) },
    log: { ...silent, warn: note, info: note },
  })
  return { task, steps, events, logged, asked, database }
}

t.test('only a refusal of the user ends access, and a confirmation extends it', async (t) => {
  const confirmed = ['confirm <new> for 60', 'ann in lab']
  const denied = ['denied', 'sign out ann']
  const cases: [what: string, Situation, steps: string[]][] = [
    ['a confirmation', {}, confirmed],
    ['the name in another letter case', { name: 'ANN' }, confirmed],
    [
      'no new token',
      { answer: { ...ANSWER, refresh: undefined } },
      ['confirm <old> for null', 'ann in lab'],
    ],
    ['a refused token', { answer: REFUSAL }, denied],
    ['refused claims', { name: new AtelierError('ACCOUNT_REFUSED') }, denied],
    ['another name', { name: 'bob' }, denied],
    ['an expired token', { answer: REFUSAL, due: [{ ...ANN, hasRunOut: true }] }, ['expired']],
    ['the alias of the user', { name: 'bob', due: [{ ...ANN, alias: 'bob' }] }, confirmed],
    [
      'a refusal after a lost answer',
      { answer: REFUSAL, due: [{ ...ANN, mayBeUsed: true }] },
      ['doubted'],
    ],
    [
      'a disabled user after a lost answer',
      { answer: { refusal: 'User disabled' }, due: [{ ...ANN, mayBeUsed: true }] },
      denied,
    ],
    [
      "Entra ID's sign-in frequency",
      { answer: { refusal: 'AADSTS70043: The refresh token has expired.' } },
      ['expired'],
    ],
    [
      "Okta's one text for expired and revoked tokens",
      { answer: { refusal: 'The refresh token is invalid or expired.' } },
      ['doubted'],
    ],
    ['another cluster key', { due: [{ ...ANN, sealed: 'foreign' }] }, ['doubted']],
    ['incomplete claims', { name: new AtelierError('SIGN_IN_UNAVAILABLE') }, ['keep <new> for 60']],
    ['a lost answer', { answer: FAILURE }, []],
    [
      'a failure before the token was used',
      { answer: { ...FAILURE, mayBeUsed: false } },
      ['unused'],
    ],
    ['a confirmation of an earlier token', { isOutdated: true }, []],
    ['a refusal of an earlier token', { isOutdated: true, answer: REFUSAL }, []],
  ]
  for (const [what, situation, wanted] of cases) {
    const { task, steps, events } = stage(situation)
    await task.run(signal)
    t.strictSame(steps, wanted, what)
    t.equal(events.length, wanted === denied ? 1 : 0)
  }
})

t.test('the audit log says why the access of a user has ended', async (t) => {
  const cases: [Situation, reason: string][] = [
    [{ answer: REFUSAL }, 'Session not active'],
    [{ name: new AtelierError('ACCOUNT_REFUSED', 'Another domain.') }, 'Another domain.'],
    [{ name: 'bob' }, "The user's name is now bob."],
  ]
  for (const [situation, reason] of cases) {
    const { task, events } = stage(situation)
    await task.run(signal)
    t.strictSame(events, [{ action: 'user.access-ended', user: 'ann', details: { reason } }])
  }
})

t.test('the log names the user and the reason if a renewal fails', async (t) => {
  const cases: [Situation, reason: RegExp][] = [
    [{ answer: FAILURE }, /timeout/],
    [{ name: new Error('timeout') }, /timeout/],
    [{ due: [{ ...ANN, sealed: 'foreign' }] }, /cluster key/],
  ]
  for (const [situation, reason] of cases) {
    const { task, logged } = stage(situation)
    await task.run(signal)
    t.match(logged, strictly([{ user: 'ann', reason }]))
  }
})

t.test('the next token survives a database outage, and is stored once', async (t) => {
  const { task, steps, asked, database } = stage({})
  database.isDown = true
  await t.rejects(task.run(signal), { code: 'DATABASE_UNAVAILABLE' })
  database.isDown = false
  await task.run(AbortSignal.abort())
  t.strictSame(steps, ['confirm <new> for 60', 'ann in lab'], 'also while the node shuts down')
  await task.run(signal)
  t.equal(steps.length, 2)
  t.strictSame(asked, ['old of person-1'])
})

t.test('one run renews all due users, unless the node shuts down', async (t) => {
  const { task, asked } = stage({ due: Array.from({ length: 25 }, () => ANN) })
  await task.run(AbortSignal.abort())
  t.equal(asked.length, 0)
  await task.run(signal)
  t.equal(asked.length, 25)
})

t.test('warns once of the refresh tokens of another issuer', async (t) => {
  const confirmed = { confirmedAt: new Date(), renewal: 'offline', person: PERSON } as const
  const moved = { ...confirmed, person: { ...PERSON, issuer: 'https://old.example.com' } }
  const users = [moved, moved, confirmed, { ...moved, renewal: null }].map(user)
  const { task, logged } = stage({ due: [], users })
  await task.run(signal)
  await task.run(signal)
  t.strictSame(logged, [{ users: 2 }])

  const unchanged = stage({ due: [], users: [user(confirmed)] })
  await unchanged.task.run(signal)
  t.strictSame(unchanged.logged, [])
})
