import { chmodSync, statSync, symlinkSync, unlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { runAs } from '../../fixtures/identity/accounts.ts'
import { as, can, grant, leftBy, teamDisk } from '../../teams/team-disk.ts'

/** Puts one tool of uutils first in PATH until the test ends. */
async function useUutils(t: Test, tool: string): Promise<void> {
  const folder = await dataDirectory(t)
  symlinkSync(join(TEST_CACHE, 'uutils-0.8.0/bin/coreutils'), join(folder, tool))
  const path = process.env['PATH']
  process.env['PATH'] = `${folder}:${path}`
  t.teardown(() => void (process.env['PATH'] = path))
}

await t.test("Ubuntu's mkdir in a team folder", async (t) => {
  const base = await dataDirectory(t)
  chmodSync(base, 0o777)
  const { ann, bob, order, team } = await teamDisk(t, base)
  const isMkdirWrong = () => order({ operation: 'try', name: 'doctor' }).isMkdirWrong
  t.equal(isMkdirWrong(), false, "the trial accepts GNU's mkdir")
  await useUutils(t, 'mkdir')
  t.equal(isMkdirWrong(), true, 'the trial notices the other one')

  // The wrong mode depends on the bytes of the highest id in the ACL. This one gives the sticky bit, and 1024 to 1279 do not.
  const ids = [ann.uid, bob.uid, 66_536]
  const editors = ids.map((id) => ({ ...grant(ann, 'editor'), id }))
  const { at, apply } = team(editors)
  await runAs(ann, ['mkdir', at('results')])
  await as(ann, () => writeFileSync(at('results/old'), ''))
  const deletes = () => can(bob, () => unlinkSync(at('results/old')))
  t.notOk(await deletes(), 'a colleague cannot delete a file in its folder')
  t.strictSame(leftBy(apply(editors)), [])
  t.ok(await deletes(), 'a repair allows it')
  t.equal(statSync(at('results')).mode & 0o777, 0o770)
})
