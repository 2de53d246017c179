import * as fs from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { mountSmallDisk } from '../api/files/fixtures.ts'
import { dataDirectory } from '../fixtures/atelier.ts'
import { checkFolders } from './folder-cases.ts'
import { checkMemberProperty } from './member-property.ts'
import { checkMoves } from './move-cases.ts'
import { as, can, grant, leftBy, reads, teamDisk, textOf, writes } from './team-disk.ts'

t.test('team folders on a local disk', async (t) => {
  const base = await dataDirectory(t)
  fs.chmodSync(base, 0o777)
  const disk = await teamDisk(t, base)
  const { ann, bob, cat, dan, keeper } = disk

  const lab = { isGroup: true, id: disk.lab, canWrite: true }

  await checkFolders(t, disk)
  await checkMoves(t, disk)

  await t.test('a missing account or group loses its access, and keeps its files', async (t) => {
    for (const [person, member] of [
      [bob, grant(bob, 'editor')],
      [cat, lab],
    ] as const) {
      const { name, at, apply } = disk.team([member])
      await writes(person, at('own'))
      disk.order({ operation: 'apply', name, absent: [member] })
      t.notOk(await reads(person, at('own')))
      t.equal(fs.statSync(at('own')).uid, person.uid)
      apply([{ ...lab, id: 1_999_999_999 }])
      t.equal(fs.statSync(at('own')).uid, person.uid, 'also before the node has missed a group')
      apply([])
      t.equal(fs.statSync(at('own')).uid, keeper.uid, 'unlike a removed member')
    }
  })

  await t.test('a top folder that root has given away returns to the keeper', async (t) => {
    const team = disk.team([grant(ann, 'editor')])
    fs.chownSync(team.at(), bob.uid, bob.gid)
    t.strictSame(leftBy(team.apply([grant(ann, 'editor')])), [])
    t.notOk(await writes(bob, team.at('file')))
  })

  await t.test("the adoption of a group's folder does what its preview says", async (t) => {
    const at = (path: string) => join(disk.directory, 'lab', path)
    for (const path of [at(''), at('data')]) {
      fs.mkdirSync(path)
      fs.chownSync(path, 0, disk.lab)
      fs.chmodSync(path, 0o2770)
    }
    await as(cat, () => fs.writeFileSync(at('data/shared'), ''), 0o007)
    await as(cat, () => fs.writeFileSync(at('diary'), ''), 0o077)
    const changeTimes = () =>
      ['', 'data', 'data/shared'].map((path) => fs.statSync(at(path)).ctimeMs)
    const before = changeTimes()
    const work = { name: 'lab', isAdopting: true, grants: [grant(ann, 'editor')] }
    const preview = disk.order({ ...work, operation: 'preview' })
    t.match(disk.order({ name: 'lab', operation: 'adopt' }).problem, /must belong to/)
    t.strictSame([preview.group, changeTimes()], [lab, before])
    t.equal(disk.order({ ...work, operation: 'adopt' }).problem, null)
    const grants = [...work.grants, lab, grant(dan, 'reader')]
    for (const report of [preview, disk.order({ ...work, operation: 'apply', grants })])
      t.strictSame([report.checked, report.taken, leftBy(report)], [3, 1, ['private: diary']])
    t.strictSame(
      [await writes(ann, at('data/shared')), await writes(dan, at('data/shared'))],
      [true, false],
    )
    t.equal(fs.statSync(at('data/shared')).uid, cat.uid)
  })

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
      for (const name of ['missing', ann.name])
        t.match(problemOf(name), /install -d -m 755 \S+ && chown \d+/)
    },
  )
})

t.test('team folders on a small disk', async (t) => {
  const base = await dataDirectory(t)
  fs.chmodSync(base, 0o755)
  mountSmallDisk(t, join(base, 'teams'))
  const disk = await teamDisk(t, join(base, 'teams'))
  const { ann, bob } = disk
  const editors = [grant(ann, 'editor'), grant(bob, 'editor')]
  /** Creates a team whose files are hard links to one file in a home. */
  const teamWithLinks = async (content: string, ...names: string[]) => {
    const team = disk.team(editors)
    const outside = join(ann.home, team.name)
    await as(ann, () => {
      fs.writeFileSync(outside, content)
      for (const name of names) fs.linkSync(outside, team.at(name))
    })
    return team
  }

  await t.test('a copy keeps holes, times and the hard links within the team', async (t) => {
    const team = await teamWithLinks('x', 'a', 'b')
    fs.truncateSync(team.at('a'), 8_000_000)
    fs.utimesSync(team.at('a'), 1000, 1000)
    const { size, blocks, mtimeMs } = fs.statSync(team.at('a'))
    t.strictSame(leftBy(team.copy(editors)), [])
    t.match(fs.statSync(team.at('b')), { size, blocks, mtimeMs, nlink: 2, uid: disk.keeper.uid })
  })

  await t.test('no copy replaces a file that a program has open', async (t) => {
    const team = await teamWithLinks('x', 'a', 'b')
    const descriptor = fs.openSync(team.at('b'), 'a')
    t.strictSame(leftBy(team.copy(editors)), ['not-copied: a', 'not-copied: b'])
    fs.closeSync(descriptor)
  })

  await t.test('a copy that the full disk cuts off replaces nothing', async (t) => {
    const content = 'x'.repeat(3_000_000)
    const team = await teamWithLinks(content, 'large')
    t.strictSame(leftBy(team.copy(editors)), ['not-copied: large'])
    t.equal((await textOf(bob, team.at('large'))).length, content.length)
    t.strictSame(fs.readdirSync(team.at()), ['large'])
  })
})
