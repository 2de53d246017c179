import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { accountLines, PublishedAccounts } from '../../../src/auth/openid/published-accounts.ts'
import type { Account } from '../../../src/system/accounts/accounts.ts'
import { strictly } from '../../fixtures/strictly.ts'

const accountOf = (name: string, uid = 1000): Account => ({
  name,
  uid,
  gid: uid,
  home: `/home/${name}`,
  shell: '/bin/bash',
})

t.test('accounts are in the files before a caller gets them', async (t) => {
  const directory = t.testdir()
  const groups = new Map([['ada', ['staff']]])
  const source = new PublishedAccounts({ directory }).publishing({
    find: async (name) => (name === 'nobody' ? undefined : accountOf(name)),
    groupsOf: async (name) => groups.get(name),
  })
  const read = (name: string) => readFileSync(join(directory, name), 'utf8')
  t.match(await source.find('ada'), { uid: 1000 })
  t.equal(read('passwd'), 'ada:x:1000:1000::/home/ada:/bin/bash\n')
  t.match(read('group'), /^staff:x:\d+:ada\n$/)

  groups.set('ada', ['staff', 'gpu']).set('bob', ['gpu'])
  await Promise.all(['ada', 'bob', 'nobody'].map((name) => source.find(name)))
  t.equal(read('passwd').split('\n').length, 3)
  t.match(read('group'), /^gpu:x:\d+:ada,bob$/m)
  t.end()
})

t.test('names cannot add lines or fields', (t) => {
  const users = [
    { account: accountOf('eve\nroot'), groups: ['a'] },
    { account: accountOf('eve:x:0'), groups: ['a'] },
    { account: accountOf('ada'), groups: ['a:x:0:eve', 'b\nc', 'd,e', 'ok'] },
  ]
  const { passwd, group } = accountLines(users)
  t.strictSame(passwd, ['ada:x:1000:1000::/home/ada:/bin/bash'])
  t.match(group, strictly([/^a%3Ax%3A0%3Aeve:x:\d+:ada$/, /^d%2Ce:x:\d+:ada$/, /^ok:x:\d+:ada$/]))
  t.end()
})
