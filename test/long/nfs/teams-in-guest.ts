// Runs in the guest that teams.test.ts starts. The homes and the team folders are on NFS.
import { chmodSync, chownSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import t from 'tap'
import { GUEST } from '../../fixtures/nfs/guest.ts'
import { checkFolders } from '../../teams/folder-cases.ts'
import { checkMemberProperty } from '../../teams/member-property.ts'
import { checkMoves } from '../../teams/move-cases.ts'
import { as, grant, leftBy, teamDisk, writes } from '../../teams/team-disk.ts'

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
await checkMoves(t, disk)

await t.test("a group's folder is adopted after a chown on the file server", async (t) => {
  const { ann, cat, keeper, lab } = disk
  const [onServer, file] = [`${GUEST.exported}/${keeper.name}/lab`, `${disk.directory}/lab/data`]
  mkdirSync(onServer)
  chownSync(onServer, 0, lab)
  chmodSync(onServer, 0o2770)
  await as(cat, () => writeFileSync(file, ''), 0o007)
  const work = { name: 'lab', isAdopting: true, grants: [grant(ann, 'editor')] }
  t.match(disk.order({ ...work, operation: 'preview' }), { checked: 1, left: 0, problem: null })
  t.match(disk.order({ ...work, operation: 'adopt' }).problem, `chown ${keeper.uid} `)
  chownSync(onServer, keeper.uid, -1)
  t.equal(disk.order({ ...work, operation: 'adopt' }).problem, null)
  t.strictSame(leftBy(disk.order({ ...work, operation: 'apply' })), [])
  t.ok(await writes(ann, file))
})

await t.test('the kernel gives each account its role after any changes', async (t) => {
  await t.resolves(checkMemberProperty(disk, 3))
})
