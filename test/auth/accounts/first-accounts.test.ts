import t, { type Test } from 'tap'
import { FirstAccounts } from '../../../src/auth/accounts/first-accounts.ts'
import type { User } from '../../../src/auth/users/user.ts'
import type { Config } from '../../../src/config.ts'
import { AtelierError } from '../../../src/errors.ts'
import { useDirectory } from '../fixtures/directory.ts'
import { LOCK, user } from '../fixtures/user-rows.ts'

const arrival = { method: 'openid', address: '192.0.2.1' }
const inGroups = (...groups: string[]) => ({ identity: { groups } })

/** Returns a node with a program that creates accounts. Only bob has an account. */
function stage(t: Test, tables: object = {}, known?: User) {
  useDirectory(t, { bob: { uid: 1001 } })
  const config = {
    launcher: { account_program: '/new' },
    auth: {},
    limits: {},
    roles: {},
    ...tables,
  }
  const created: object[] = []
  const events: object[] = []
  const accounts = new FirstAccounts({
    live: { config: config as Config },
    users: { get: () => known, uidOf: () => known?.uid ?? null },
    createAccount: async (wanted) => void created.push(wanted),
    audit: { record: (event) => void events.push(event) },
  })
  return { accounts, created, events }
}

t.test('the program for accounts gets the new user with groups and claims', async (t) => {
  const { accounts, created } = stage(t)
  await accounts.provide('ann', arrival, { ...inGroups('lab'), claims: { name: 'Ann' } })
  await accounts.provide('cy', { method: 'proxied' })
  t.strictSame(created, [
    { user: 'ann', method: 'openid', groups: ['lab'], claims: { name: 'Ann' } },
    { user: 'cy', method: 'proxied', groups: [], claims: {} },
  ])
})

t.test('two sign-ins of one new user at the same time create one account', async (t) => {
  const { accounts, created, events } = stage(t)
  await Promise.all([accounts.provide('ann', arrival), accounts.provide('ann', arrival)])
  t.strictSame([created.length, events.length], [1, 1])
})

t.test('the audit log has each created account', async (t) => {
  const { accounts, events } = stage(t)
  for (const name of ['ann', 'bob']) await accounts.provide(name, arrival)
  t.strictSame(events, [
    {
      action: 'user.account-created',
      user: 'ann',
      actor: 'ann',
      address: '192.0.2.1',
      details: { method: 'openid' },
    },
  ])
})

t.test('only a user who never had an account gets one', async (t) => {
  const cases: [what: string, name: string, count: number, tables: object, known?: User][] = [
    ['known, but never bound', 'ann', 1, {}, user({ uid: null })],
    ['no program is configured', 'ann', 0, { launcher: {} }],
    ['the account exists', 'bob', 0, {}],
    ['the account was deleted', 'ann', 0, {}, user()],
    ['the user is locked', 'ann', 0, {}, user({ uid: null, lock: LOCK })],
  ]
  for (const [what, name, count, tables, known] of cases) {
    const { accounts, created } = stage(t, tables, known)
    await accounts.provide(name, arrival)
    t.equal(created.length, count, what)
  }
})

t.test('a user without a required group gets no account', async (t) => {
  const { accounts, created } = stage(t, { auth: { required_group: 'lab' } })
  const refusal = { code: 'ACCOUNT_REFUSED', message: /Only members of the group lab/ }
  await t.rejects(accounts.provide('ann', arrival, inGroups('staff')), refusal)
  await t.rejects(accounts.provide('ann', arrival), refusal)
  const missingClaims = new AtelierError('SIGN_IN_UNAVAILABLE')
  await t.rejects(accounts.provide('ann', arrival, { ...inGroups(), missingClaims }), missingClaims)
  t.equal(created.length, 0)
  await accounts.provide('ann', arrival, inGroups('lab'))
  t.equal(created.length, 1)
})

t.test('a user who is named like a group with rights gets no account', async (t) => {
  const limits = { '@gpu': {}, ann: {}, 'eve@cy': {} }
  const roles = { teachers: { group: 'staff', over: ['@students', 'cy'] } }
  const { accounts, created } = stage(t, { auth: { admin_group: 'wheel' }, limits, roles })
  const refusal = { code: 'ACCOUNT_REFUSED', message: /a group has this name/ }
  for (const name of ['wheel', 'Wheel', 'gpu', 'staff', 'students']) {
    await t.rejects(accounts.provide(name, arrival), refusal, name)
  }
  for (const name of ['ann', 'cy']) await accounts.provide(name, arrival)
  t.equal(created.length, 2, 'limits for users name no group')
})
