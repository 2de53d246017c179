// Runs in the guest that teams.test.ts starts. The homes and the team folders are on NFS.
import { chmodSync, readdirSync, writeFileSync } from 'node:fs'
import t from 'tap'
import { GUEST } from '../../fixtures/nfs/guest.ts'
import { checkFolders } from '../../teams/folder-cases.ts'
import { checkMemberProperty } from '../../teams/member-property.ts'
import { teamDisk } from '../../teams/team-disk.ts'

chmodSync(GUEST.exported, 0o777)
const disk = await teamDisk(t, GUEST.mounted)

await t.test('unprotected hard links are refused, and root has no access', async (t) => {
  writeFileSync('/proc/sys/fs/protected_hardlinks', '0')
  t.match(disk.order({ operation: 'try', name: 'x' }).problem, 'fs.protected_hardlinks = 1')
  writeFileSync('/proc/sys/fs/protected_hardlinks', '1')
  const { at } = disk.team([])
  t.throws(() => readdirSync(at()), { code: 'EACCES' })
})

await checkFolders(t, disk)

await t.test('the kernel gives each account its role after any changes', async (t) => {
  await t.resolves(checkMemberProperty(disk, 3))
})
