import t from 'tap'
import { DisabledAccounts } from '../../src/auth/disabled-accounts.ts'
import { findDisabled, parseExpiry } from '../../src/launcher/service/accounts/disabled-accounts.ts'

t.test('an account has expired from its last day on, whatever its password is', async (t) => {
  const shadow = 'due:x:1:0:9:7::10:\nsoon:x:1:0:9:7::11:\nlocked:!x:0:0:9:7:1::\nzero:x::::::0:'
  const expiry = parseExpiry(shadow, 10 * 86_400_000)
  t.strictSame(Object.fromEntries(expiry), { due: true, soon: false, locked: false, zero: true })
})

t.test('of the accounts of a directory, only those that PAM refuses are disabled', async (t) => {
  // Stands in for PAM: each name is the code that it returns.
  const script = `for name; do echo "{\\"code\\":\${name#pam-},\\"words\\":\\"\\",\\"told\\":[]}"; done`
  const users = ['pam-0', 'pam-6', 'pam-7', 'pam-9', 'pam-12', 'pam-13']
  t.strictSame(await findDisabled(users, ['sh', '-c', script, 'sh']), ['pam-6', 'pam-13'])
  t.strictSame(await findDisabled(users, ['false']), [], 'a failure of PAM disables no account')
})

t.test('lookups share a request, and an outage of the Launcher changes nothing', async (t) => {
  const requests: (readonly string[])[] = []
  let disabled: string[] | undefined = ['ann']
  const accounts = new DisabledAccounts(async (users) => {
    requests.push(users)
    return disabled ?? Promise.reject(new Error('no Launcher'))
  })
  const both = () => Promise.all([accounts.has('ann'), accounts.has('bob')])
  t.strictSame([await both(), requests], [[true, false], [['ann', 'bob']]])
  disabled = undefined
  t.strictSame(await both(), [true, false])
  disabled = []
  t.strictSame(await both(), [false, false])
})
