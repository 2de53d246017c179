import * as fs from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { dataDirectory } from '../fixtures/atelier.ts'
import { checkFolders } from './folder-cases.ts'
import { checkMemberProperty } from './member-property.ts'
import { as, can, grant, teamDisk } from './team-disk.ts'

t.test('team folders on a local disk', async (t) => {
  const base = await dataDirectory(t)
  fs.chmodSync(base, 0o777)
  const disk = await teamDisk(t, base)
  const { ann, bob } = disk

  await checkFolders(t, disk)

  await t.test('the kernel gives each account its role after any changes', async (t) => {
    await t.resolves(checkMemberProperty(disk, 12))
  })

  await t.test('a process that is already inside loses its own files too', async (t) => {
    const team = disk.team([grant(ann, 'editor'), grant(bob, 'editor')])
    const descriptor = await as(bob, () => {
      fs.mkdirSync(team.at('project'))
      fs.writeFileSync(team.at('project/own'), '')
      return fs.openSync(team.at('project'), 'r')
    })
    const read = () => fs.readFileSync(`/proc/self/fd/${descriptor}/own`)
    t.ok(await can(bob, read))
    team.apply([grant(ann, 'editor')])
    t.notOk(await can(bob, read))
    t.notOk(await can(bob, () => fs.fchmodSync(descriptor, 0o777)))
    fs.closeSync(descriptor)
  })

  await t.test(
    "creates the directory, and refuses one that is not only the keeper's",
    async (t) => {
      const problemOf = (name: string) =>
        disk.order({ operation: 'try', name: 'x', directory: join(base, name) }).problem
      t.equal(problemOf('missing'), null)
      t.strictSame(fs.readdirSync(join(base, 'missing')), ['.atelier-teams'])
      fs.chmodSync(join(base, 'missing'), 0o777)
      for (const name of ['missing', ann.name]) t.match(problemOf(name), /install -d -m 755 -o \d+/)
    },
  )
})
