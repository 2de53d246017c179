// Runs in the guest that new-homes.test.ts starts.
import { chmodSync, chownSync, mkdirSync } from 'node:fs'
import t from 'tap'
import { accountTools } from '../../../src/launcher/service/accounts/account-tools.ts'
import { checkNewHomes } from '../../fixtures/identity/new-homes.ts'
import { GUEST } from '../../fixtures/nfs/guest.ts'

for (const name of ['plain', 'prepared']) mkdirSync(`${GUEST.exported}/${name}`)
chownSync(`${GUEST.exported}/prepared`, 0, 69_999)
chmodSync(`${GUEST.exported}/prepared`, 0o775)

await t.rejects(accountTools(`${GUEST.mounted}/plain`).createHome('ann', 70_001), /For root squash/)
await checkNewHomes(t, `${GUEST.mounted}/prepared`, `${GUEST.exported}/prepared`)
