import t from 'tap'
import { renameProblem, renameWarnings } from '../../../src/auth/users/rename.ts'
import { LOCK, PERSON, user } from '../fixtures/user-rows.ts'

const ACCOUNT = { uid: 1000, home: '/home/ann' }

t.test('a user moves only to a free name whose account has the same files', async (t) => {
  const facts = { before: undefined, after: ACCOUNT, owner: undefined }
  const cases: [what: string, Partial<Parameters<typeof renameProblem>[2]>, RegExp][] = [
    ['a renamed account', {}, /^none/],
    ['a second name of the account', { before: ACCOUNT }, /^none/],
    ['a new account with the old name', { before: { uid: 1001, home: '/' } }, /^none/],
    ['a released name', { owner: user({ uid: null }) }, /^none/],
    ['no account', { after: undefined }, /no account anna.*--keep-account/],
    ['another uid', { after: { ...ACCOUNT, uid: 1001 } }, /another uid/],
    ['a uid that all users share', { before: { ...ACCOUNT, home: '/' } }, /another home/],
    ['a name in use', { owner: user() }, /Release it/],
    ['a locked name', { owner: user({ uid: null, lock: LOCK }) }, /Release it/],
    ["another person's name", { owner: user({ uid: null, person: PERSON }) }, /Release it/],
    ['an inherited name', { owner: user({ uid: null, isInherited: true }) }, /Release it/],
  ]
  for (const [what, changes, wanted] of cases) {
    t.match(renameProblem(user(), 'anna', { ...facts, ...changes }) ?? 'none', wanted, what)
  }
  const renamed = { ...facts, owner: user({ name: 'anna', publicId: 'a' }) }
  for (const earlier of [user({ publicId: 'a' }), user({ publicId: 'b', uid: null })])
    t.match(renameProblem(earlier, 'anna', renamed), /renamed already/)
  t.match(renameProblem(user({ publicId: 'b' }), 'anna', renamed), /Release it/)
  t.match(renameProblem(user(), 'ann', facts), /this name already/)
  t.match(renameProblem(user({ name: 'ann:former-1' }), 'ann', facts), /only holds data/)
})

t.test('a rename names the settings that have only the old name', async (t) => {
  const config = {
    limits: { ann: {} },
    teams: { creators: ['ann', 'anna'] },
    roles: { help: { over: 'ann' } },
  }
  t.strictSame(
    renameWarnings(config as never, 'ann', 'anna').map((text) => text.split(' ')[0]),
    ['limits.ann', 'roles.help.over'],
  )
})
