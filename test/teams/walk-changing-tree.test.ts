import * as fs from 'node:fs'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import { walkChangingTree } from '../../src/teams/folder/walk-changing-tree.ts'
import { dataDirectory } from '../fixtures/atelier.ts'

const FOLDERS = ['a', 'a/bin', 'm', 'z', 'z/project']

/** Creates folders with one file each. `walk` calls `meanwhile` at each entry, and returns the paths that it has met. */
async function tree(t: Test) {
  const top = await dataDirectory(t)
  const at = (path: string) => join(top, path)
  for (const folder of FOLDERS) {
    fs.mkdirSync(at(folder))
    fs.writeFileSync(at(`${folder}/file`), '')
  }
  const walk = (meanwhile?: (below: string) => unknown) => {
    // The clock of a file system may not advance during a test.
    for (const folder of ['', ...FOLDERS]) fs.utimesSync(at(folder), 0, 0)
    const entries = walkChangingTree(top, { onProblem: (below) => t.fail(below) })
    return Array.from(entries, ({ below }) => {
      meanwhile?.(below)
      return below
    })
  }
  return { at, walk }
}

const timesIn = (paths: readonly string[], path: string) =>
  paths.filter((each) => each === path).length

t.test('meets each entry of a quiet tree once', async (t) => {
  const { walk } = await tree(t)
  const all = ['', ...FOLDERS.flatMap((folder) => [`/${folder}`, `/${folder}/file`])]
  t.strictSame(walk().toSorted(), all.toSorted())
})

for (const [moved, file] of [
  ['z', '/a/bin/moved/project/file'],
  ['z/project', '/a/bin/moved/file'],
  ['z/file', '/a/bin/moved'],
] as const) {
  t.test(`meets ${moved} if it moves into a folder that the walk has left`, async (t) => {
    const { at, walk } = await tree(t)
    const met = walk((below) => below === '/m' && fs.renameSync(at(moved), at('a/bin/moved')))
    t.equal(timesIn(met, file), 1)
    t.equal(timesIn(met, '/m/file'), 1, 'and does not return to an unchanged folder')
  })
}

t.test('meets a name of a hard link once, so that it cannot count for one outside', async (t) => {
  const { at, walk } = await tree(t)
  fs.linkSync(at('a/file'), join(await dataDirectory(t), 'outside'))
  const met = walk((below) => below === '/m' && fs.writeFileSync(at('a/new'), ''))
  t.strictSame([timesIn(met, '/a/file'), timesIn(met, '/a/new')], [1, 1])
})

t.test('ends although a folder keeps changing', async (t) => {
  const { at, walk } = await tree(t)
  let seconds = 0
  const met = walk(() => fs.utimesSync(at('m'), 0, ++seconds))
  t.equal(timesIn(met, '/m/file'), 3)
})
