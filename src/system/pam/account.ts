// Asks PAM whether accounts are usable now, without a password. Arguments: `SERVICE ACCOUNT…`. Prints a line of JSON for each.
import { writeSync } from 'node:fs'
import { argv, exit } from 'node:process'
import { makeRoom } from '../linux/libc.ts'
import { startPam } from '../linux/pam.ts'
import type { AccountState } from './account-state.ts'

function stateOf(service: string, user: string): AccountState {
  const pam = startPam({ service, user })
  const code = pam.accountStatus()
  const words = pam.describe(code)
  pam.end(code)
  return { code, words, told: pam.told }
}

const [, , service = '', ...users] = argv
makeRoom()
// While one transaction stays open, PAM does not load its modules again for each account.
if (users.length > 1) startPam({ service, user: 'root' })
for (const user of users) writeSync(1, `${JSON.stringify(stateOf(service, user))}\n`)
exit(0)
