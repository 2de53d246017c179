import { randomBytes } from 'node:crypto'
import { execa } from 'execa'
import t from 'tap'
import { chooseSessionAccount, ensureAccount } from '../../src/system/accounts/accounts.ts'
import { needs } from '../fixtures/needs.ts'

t.test('sessions do not run as root', async (t) => {
  const choose = (configured?: string, sudoUser?: string) =>
    chooseSessionAccount({ configured, sudoUser, self: 'root', root: true })
  await t.rejects(choose('root'), /is root/)
  t.equal((await choose('nobody')).account.name, 'nobody')
})

t.test(
  'servers that start at the same time create one shared account',
  needs('accounts'),
  async (t) => {
    const name = `t-${randomBytes(4).toString('hex')}`
    t.teardown(() => execa('userdel', [name]))
    const made = await Promise.all([1, 2, 3].map(() => ensureAccount(name, 'service')))
    t.equal(made.filter((each) => each.made).length, 1)
    t.equal(new Set(made.map(({ account }) => account.uid)).size, 1)
  },
)
