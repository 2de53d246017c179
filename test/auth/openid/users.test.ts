import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { accountFiles } from '../../../src/auth/openid/account-sources.ts'
import type { Identity } from '../../../src/auth/openid/identity.ts'
import {
  accountsFromClaims,
  groupsFromClaims,
  ProviderUsers,
} from '../../../src/auth/openid/users.ts'
import {
  findAccount,
  groupsOf,
  nameService,
  setAccountSources,
} from '../../../src/system/accounts/accounts.ts'

const ALICE = { user: 'alice', groups: ['staff'], uid: 5001, gid: null, home: null }

/** Stands for the database of a cluster, which can fail. */
function memoryStore() {
  const saved: Identity[] = []
  const store = {
    isAway: false,
    saved,
    async save(identity: Identity) {
      saved.push(identity)
    },
    async list() {
      if (store.isAway) throw new Error('away')
      return saved
    },
  }
  return store
}

t.test('all nodes know a user who has signed in at one, even without the database', async (t) => {
  const store = memoryStore()
  const [one, two] = [new ProviderUsers({ store }), new ProviderUsers({ store })]
  t.equal(await two.find('alice'), undefined)
  await one.save(ALICE)
  t.strictSame(await two.find('alice'), ALICE)
  store.isAway = true
  t.strictSame(await two.find('alice'), ALICE)
  await t.rejects(two.find('bob'), /away/, 'an unknown user is not the same as a missing one')
})

t.test('accounts come from the first source that knows them, and groups from all', async (t) => {
  const directory = t.testdir()
  const [passwd, group] = [join(directory, 'passwd'), join(directory, 'group')]
  writeFileSync(
    passwd,
    '# accounts\nbob:x:6001:600:Bob:/srv/bob:/bin/sh\nalice:x:6002:600::/srv/a:/bin/sh\n',
  )
  writeFileSync(group, 'writers:x:601:carol,bob\nteam:x:600:\n')
  const users = new ProviderUsers({ store: memoryStore() })
  await users.save(ALICE)
  await users.save({ ...ALICE, user: 'dora', groups: [], uid: null })
  const [files, claims] = [accountFiles({ passwd, group }), accountsFromClaims(users)]
  t.teardown(() => setAccountSources(() => [nameService]))

  setAccountSources(() => [claims, files])
  t.match(await findAccount('alice'), { uid: 5001, gid: 5001, home: '/home/alice' })
  t.match(await findAccount('bob'), { uid: 6001, gid: 600, home: '/srv/bob' })
  t.strictSame(await groupsOf('bob'), ['team', 'writers'])
  t.strictSame(await groupsOf('alice'), ['staff', 'team'])
  t.equal(await findAccount('dora'), undefined, 'the provider sent no user id')
  t.strictSame(await groupsOf('dora'), [])
  await t.rejects(groupsOf('nobody-of-that-name'))

  setAccountSources(() => [files, claims])
  t.match(await findAccount('alice'), { uid: 6002 })

  setAccountSources(() => [nameService, groupsFromClaims(users)])
  t.equal(await findAccount('alice'), undefined)
  t.match(await findAccount('root'), { uid: 0 })
  t.ok((await groupsOf('root')).includes('root'))
})
