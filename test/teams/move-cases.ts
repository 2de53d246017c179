import * as fs from 'node:fs'
import { join } from 'node:path'
import type { Test } from 'tap'
import { as, can, filesOf, grant, reads, type TeamDisk, textOf, writes } from './team-disk.ts'
import { whileWriting } from './writer.ts'

/** Tests moves into and out of team folders, which give the same result on every file system with ACLs. */
export async function checkMoves(t: Test, disk: TeamDisk): Promise<void> {
  const { ann, bob, cat } = disk
  const editors = [grant(ann, 'editor'), grant(bob, 'editor')]
  const inHome = (name: string) => join(ann.home, name)
  const statOf = (path: string) => as(ann, () => fs.statSync(path))
  const move = async (path: string, folder: string) => {
    const ask = { paths: [path], folder, ifExists: 'refuse' } as const
    return (await as(ann, () => filesOf(ann).relocations.move(ask)))[0]
  }
  await as(ann, () => fs.chmodSync(ann.home, 0o755))

  await t.test('a program keeps writing while its folder moves into a team', async (t) => {
    const team = disk.team([...editors, grant(cat, 'reader')])
    const folder = inHome('run')
    await as(ann, () => fs.mkdirSync(folder, 0o700))
    const { result, lostIn } = await whileWriting({ person: ann, folder, kind: 'log' }, () =>
      move(folder, team.at()),
    )
    t.match(result, { problem: null, note: undefined })
    t.strictSame(await lostIn(cat, team.at('run')), [])
    const log = team.at('run/writer-log')
    t.strictSame([await writes(bob, log), await writes(cat, log)], [true, false])
  })

  await t.test('a move opens no file that has a hard link outside, and says so', async (t) => {
    const team = disk.team(editors)
    await as(ann, () => {
      fs.mkdirSync(inHome('env'))
      fs.writeFileSync(inHome('cache'), 'x')
      fs.linkSync(inHome('cache'), inHome('env/package'))
    })
    t.match((await move(inHome('env'), team.at()))?.note, 'old permissions: env/package.')
    t.notOk(await writes(bob, inHome('cache')))
    t.ok(await writes(bob, team.at('env/new')))
  })

  await t.test("a user's own folder leaves by a rename, and loses the team's access", async (t) => {
    const [team, next] = [
      disk.team(editors),
      disk.team([grant(ann, 'editor'), grant(cat, 'editor')]),
    ]
    await as(ann, () => fs.mkdirSync(team.at('draft')))
    await writes(ann, team.at('draft/old'))
    const { ino, mtimeMs } = await statOf(team.at('draft/old'))
    await move(team.at('draft'), next.at())
    t.ok(await can(cat, () => fs.closeSync(fs.openSync(next.at('draft/old'), 'r+'))))
    t.match(await move(next.at('draft'), ann.home), { problem: null, note: undefined })
    t.match(await statOf(inHome('draft/old')), { ino, mtimeMs, mode: 0o100_600 })
    await as(ann, () => {
      fs.chmodSync(inHome('draft'), 0o755)
      fs.chmodSync(inHome('draft/old'), 0o640)
      fs.writeFileSync(inHome('draft/later'), '', { mode: 0o660 })
    })
    for (const name of ['draft/old', 'draft/later'])
      t.strictSame([await reads(bob, inHome(name)), await reads(cat, inHome(name))], [false, false])
  })

  await t.test("a colleague's file leaves as a copy, and the original is in the bin", async (t) => {
    const team = disk.team(editors)
    await writes(bob, team.at('taken'))
    const { ino } = await statOf(team.at('taken'))
    t.match((await move(team.at('taken'), ann.home))?.note, `is in the bin of ${team.at()}.`)
    t.match(await statOf(inHome('taken')), { uid: ann.uid, mode: 0o100_600 })
    t.equal(await textOf(ann, inHome('taken')), '+')
    t.match(await statOf(team.at('.Trash-team/files/taken')), { ino })
  })

  await t.test('a file with another name in the team leaves as a copy', async (t) => {
    const team = disk.team(editors)
    await writes(ann, team.at('stays'))
    await as(ann, () => fs.linkSync(team.at('stays'), team.at('goes')))
    await move(team.at('goes'), ann.home)
    t.ok(await writes(bob, team.at('stays')))
    t.equal(await textOf(ann, inHome('goes')), '+')
  })
}
