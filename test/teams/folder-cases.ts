import * as fs from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import type { Test } from 'tap'
import { createFolder } from '../../src/files/changes.ts'
import { strictly } from '../fixtures/strictly.ts'
import {
  as,
  can,
  filesOf,
  grant,
  leftBy,
  reads,
  type TeamDisk,
  textOf,
  writes,
} from './team-disk.ts'
import { whileWriting } from './writer.ts'

/** Tests the rules for team folders and for the folders of groups, which hold on every file system with ACLs. */
export async function checkFolders(t: Test, disk: TeamDisk): Promise<void> {
  const { keeper, ann, bob, cat, dan } = disk
  const editors = [grant(ann, 'editor'), grant(bob, 'editor')]

  await t.test("an editor's files stay the team's when he becomes a reader", async (t) => {
    const team = disk.team(editors)
    await as(bob, () => {
      fs.mkdirSync(team.at('a/b'), { recursive: true })
      fs.writeFileSync(team.at('a/b/run'), 'code', { mode: 0o777 })
      fs.utimesSync(team.at('a/b/run'), 1000, 1000)
      fs.symlinkSync('b/run', team.at('a/link'))
    })
    const later = [grant(ann, 'editor'), grant(bob, 'reader')]
    const statOf = () => as(ann, () => fs.statSync(team.at('a/b/run')))
    const { ino } = await statOf()
    const left = leftBy(team.apply(later))
    t.match(await statOf(), { ino })
    // NFS changes no owners.
    const isStillBobs = (await statOf()).uid === bob.uid
    t.strictSame(left, isStillBobs ? ['reader: a', 'reader: a/b', 'reader: a/b/run'] : [])
    t.strictSame(leftBy(team.copy(later)), [])
    const found = await as(ann, () => fs.statSync(team.at('a/link')))
    t.match(found, { uid: keeper.uid, mode: 0o100_770, mtimeMs: 1_000_000 })
    t.equal(await textOf(bob, team.at('a/link')), 'code')
    t.strictSame(await as(bob, () => fs.readdirSync(team.at())), ['a'])
    t.notOk(await can(bob, () => fs.chmodSync(team.at('a/b'), 0o777)))
  })

  await t.test('a new reader changes no data, and a program keeps writing', async (t) => {
    const team = disk.team(editors)
    await writes(ann, team.at('writer-log'))
    await as(ann, () => fs.linkSync(team.at('writer-log'), team.at('snapshot')))
    const { result, lostIn } = await whileWriting(
      { person: ann, folder: team.at(), kind: 'log' },
      () => team.apply([...editors, grant(cat, 'reader')]),
    )
    t.strictSame([leftBy(result), await lostIn(cat, team.at())], [[], []])
    t.equal(await as(cat, () => fs.statSync(team.at('snapshot')).nlink), 2)
  })

  await t.test('a reader in a group of editors cannot write', async (t) => {
    const team = disk.team([grant(cat, 'reader'), { isGroup: true, id: disk.lab, canWrite: true }])
    t.ok(await writes(dan, team.at('data')))
    t.ok(await reads(cat, team.at('data')))
    for (const name of ['data', 'new']) t.notOk(await writes(cat, team.at(name)))
  })

  await t.test('the fingerprint of a folder changes with its access, not its files', async (t) => {
    const { name, at, apply } = disk.team(editors)
    const inspect = () => disk.order({ operation: 'inspect', name: 'all' }).fingerprints[name]
    const applied = apply(editors).fingerprints[name]
    await writes(ann, at('file'))
    t.equal(inspect(), applied)
    apply([grant(ann, 'editor'), grant(bob, 'reader')])
    t.not(inspect(), applied)
  })

  await t.test("a former member's hard link is listed, and a copy ends its access", async (t) => {
    const team = disk.team(editors)
    const kept = join(bob.home, 'kept')
    await as(bob, () => {
      fs.writeFileSync(team.at('plan'), 'old')
      fs.linkSync(team.at('plan'), kept)
    })
    t.strictSame(leftBy(team.apply([grant(ann, 'editor')])), ['linked: plan'])
    t.match(await as(bob, () => fs.statSync(kept)), { uid: bob.uid, nlink: 2 })
    t.strictSame(leftBy(team.copy([grant(ann, 'editor')])), [])
    await writes(ann, team.at('plan'))
    t.strictSame([await textOf(ann, team.at('plan')), await textOf(bob, kept)], ['old+', 'old'])
  })

  await t.test(
    'a repair follows no link, and opens only the private files of its user',
    async (t) => {
      const team = disk.team(editors)
      const [secret, moved] = [join(bob.home, 'secret'), join(disk.base, 'moved')]
      await as(bob, () => {
        for (const path of [secret, moved]) fs.writeFileSync(path, 'x', { mode: 0o600 })
        fs.chmodSync(bob.home, 0o711)
      })
      await as(ann, () => {
        fs.symlinkSync(secret, team.at('file'))
        fs.symlinkSync(bob.home, team.at('folder'))
        fs.renameSync(moved, team.at('moved'))
      })
      t.match(team.apply(editors, ann), strictly({ left: 1, examples: ['moved'] }))
      t.strictSame([await reads(ann, secret), await reads(ann, team.at('moved'))], [false, false])
      t.equal(team.apply(editors, bob).left, 0)
      t.strictSame([await reads(ann, secret), await writes(ann, team.at('moved'))], [false, true])
    },
  )

  await t.test('a repair gives no write access to a setuid program or a linked file', async (t) => {
    const team = disk.team(editors)
    const cached = join(ann.home, 'cached')
    await as(ann, () => {
      fs.writeFileSync(cached, 'x')
      fs.linkSync(cached, team.at('linked'))
      fs.writeFileSync(team.at('program'), 'x')
      fs.chmodSync(team.at('program'), 0o4755)
    })
    t.strictSame(leftBy(team.apply(editors, bob)), ['linked: linked'])
    t.equal(await as(ann, () => fs.statSync(team.at('program')).mode & 0o7777), 0o770)
    t.notOk(await writes(bob, team.at('linked')))
    t.equal(await textOf(ann, cached), 'x')
  })

  await t.test("a repair lets editors delete a colleague's file in a sticky folder", async (t) => {
    const team = disk.team(editors)
    await as(ann, () => {
      fs.mkdirSync(team.at('results'))
      fs.chmodSync(team.at('results'), 0o1770)
      fs.writeFileSync(team.at('results/old'), '')
    })
    const deletes = () => can(bob, () => fs.unlinkSync(team.at('results/old')))
    t.notOk(await deletes())
    t.strictSame(leftBy(team.apply(editors)), [])
    t.ok(await deletes())
  })

  await t.test('a folder whose replacement was interrupted gets all its files back', async (t) => {
    const team = disk.team(editors)
    await as(keeper, () => {
      fs.mkdirSync(team.at('a'))
      const draft = team.at(`.atelier-new-${fs.statSync(team.at('a')).ino}`)
      fs.mkdirSync(draft)
      for (const path of [join(draft, '1'), team.at('a/2')]) fs.writeFileSync(path, '')
    })
    team.apply(editors)
    const names = await as(ann, () =>
      fs.readdirSync(team.at(), { recursive: true, encoding: 'utf8' }),
    )
    t.strictSame(new Set(names), new Set(['a', 'a/1', 'a/2']))
  })

  await t.test('a name with files is not free, and only an empty folder is removed', async (t) => {
    const { name, at } = disk.team(editors)
    const { bin } = filesOf(ann)
    await as(ann, () => fs.writeFileSync(at('file'), ''))
    t.match(disk.order({ operation: 'create', name }).problem, /exists and has files/)
    t.equal(disk.order({ operation: 'adopt', name }).problem, null)
    const [removed] = await as(ann, () => bin.remove({ paths: [at('file')], forGood: false }))
    t.match(disk.order({ operation: 'remove', name }).problem, /is not empty/)
    await as(ann, () => bin.erase({ paths: [removed?.newPath ?? ''] }))
    t.equal(disk.order({ operation: 'remove', name }).problem, null)
    t.notOk(await as(ann, () => fs.existsSync(at())))
  })

  await t.test("a colleague's entry in the bin cannot lead out of the folder", async (t) => {
    const team = disk.team(editors)
    const { bin } = filesOf(ann)
    const entry = (name: string) => team.at(`.Trash-team/files/${name}`)
    const plant = (name: string, from: string) => {
      fs.writeFileSync(entry(name), 'code')
      fs.writeFileSync(team.at(`.Trash-team/info/${name}.trashinfo`), `Path=${from}\n`)
    }
    await as(bob, () => {
      for (const name of ['files', 'info'])
        fs.mkdirSync(team.at(`.Trash-team/${name}`), { recursive: true })
      fs.symlinkSync(ann.home, team.at('out'))
      plant('direct', `${ann.home}/.profile`)
      plant('linked', 'out/.ssh/rc')
    })
    const before = await as(ann, () => fs.readdirSync(ann.home))
    const results = await as(ann, () => bin.restore({ paths: ['direct', 'linked'].map(entry) }))
    await as(bob, () => {
      fs.renameSync(entry(''), team.at('elsewhere'))
      fs.symlinkSync(ann.home, team.at('.Trash-team/files'))
    })
    await as(ann, () => fs.writeFileSync(join(ann.home, 'direct'), 'thesis'))
    const erased = await as(ann, () => bin.erase({ paths: [entry('direct')] }))
    for (const { problem } of [...results, ...erased])
      t.match(problem, /outside of the shared folder/)
    t.strictSame(await as(ann, () => fs.readdirSync(ann.home)), [...before, 'direct'].toSorted())
  })

  await t.test('only the user who has deleted a team gets its name again', async (t) => {
    const { name } = disk.team(editors)
    disk.order({ operation: 'remove', name, requester: 'ann:1' })
    for (const operation of ['create', 'adopt'] as const) {
      for (const requester of ['bob:1', 'ann:2', null])
        t.match(disk.order({ operation, name, requester }).problem, /A deleted team had the name/)
    }
    t.equal(disk.order({ operation: 'create', name, requester: 'ann:1' }).problem, null)
  })

  const group = join(disk.base, 'group')
  await as(cat, () => {
    fs.mkdirSync(group)
    fs.chownSync(group, -1, disk.lab)
    fs.chmodSync(group, 0o2770)
  })
  const places = {
    'a team folder': disk.team([grant(cat, 'editor'), grant(dan, 'editor')]).at(),
    "a group's folder without an ACL": group,
  }
  for (const [title, folder] of Object.entries(places)) {
    await t.test(`in ${title}, colleagues share what arrives, and the bin`, async (t) => {
      const [own, others] = [filesOf(cat), filesOf(dan)]
      const part = { id: 'id', folder, name: 'up/a', offset: 0, size: 1, replace: false }
      const arrive = async () => {
        for (const way of ['copy', 'move'] as const) {
          fs.mkdirSync(join(cat.home, way), { recursive: true })
          fs.writeFileSync(join(cat.home, way, 'a'), 'x')
          await own.relocations[way]({ paths: [join(cat.home, way)], folder, ifExists: 'refuse' })
        }
        await own.uploads.receive(part, Readable.from([Buffer.from('x')]))
        await createFolder({ folder, name: 'new/deep' })
      }
      await as(cat, arrive, 0o077)
      for (const path of [
        'copy/a',
        'move/a',
        'up/a',
        'copy/b',
        'move/b',
        'up/b',
        'new/b',
        'new/deep/b',
      ])
        t.ok(await writes(dan, join(folder, path)), path)
      await as(
        dan,
        () => others.bin.remove({ paths: [join(folder, 'copy/a')], forGood: false }),
        0o077,
      )
      const listed = await as(cat, () => own.bin.list({ near: join(folder, 'up') }))
      t.match(listed, strictly([{ name: 'a', from: join(folder, 'copy/a') }]))
      await as(cat, () => own.bin.restore({ paths: listed.map(({ path }) => path) }))
      t.equal(await textOf(cat, join(folder, 'copy/a')), 'x+')
    })
  }

  await t.test("a private folder inside a group's folder stays private", async (t) => {
    const [folder, { bin, relocations }] = [join(group, 'private'), filesOf(cat)]
    const [removed] = await as(cat, async () => {
      fs.mkdirSync(folder, 0o750)
      fs.writeFileSync(join(cat.home, 'key'), '', { mode: 0o600 })
      await relocations.copy({ paths: [join(cat.home, 'key')], folder, ifExists: 'refuse' })
      t.equal(fs.statSync(join(folder, 'key')).mode & 0o777, 0o600)
      return bin.remove({ paths: [join(folder, 'key')], forGood: false })
    })
    t.equal(removed?.newPath, join(cat.home, '.local/share/Trash/files/key'))
  })
}
