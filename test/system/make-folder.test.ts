import { mkdirSync, statSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { makeDataDirectory } from '../../src/system/files/data-directory.ts'
import { makeFolder, makeFolderSync } from '../../src/system/files/make-folder.ts'

t.test('creates a folder with the missing folders above it', async (t) => {
  const root = t.testdir()
  const path = join(root, 'ä/b/c')
  t.equal(await makeFolder(Buffer.from(path), 0o700), join(root, 'ä'))
  t.equal(statSync(path).mode & 0o777, 0o700)
  t.equal(await makeFolder(path), undefined, 'it exists')
  makeFolderSync(path)
  makeFolderSync(join(root, 'd/e'))
  t.ok(statSync(join(root, 'd/e')).isDirectory())
})

t.test('creates a folder that others create at the same time', async (t) => {
  const root = t.testdir()
  for (let run = 0; run < 50; run++) {
    const path = join(root, `${run}/a/b`)
    const made = await Promise.all(
      Array.from({ length: 6 }, (_, n) => makeFolder(join(path, `${n}`))),
    )
    t.equal(
      made.filter((first) => first === join(root, `${run}`)).length,
      1,
      'one created the first',
    )
  }
})

t.test('fails where the system allows no new folders', async (t) => {
  // Node's own recursive mkdir never returns here.
  await t.rejects(makeFolder('/proc/atelier/a'), { code: 'ENOENT' })
  t.throws(() => makeFolderSync('/proc/atelier/a'), { code: 'ENOENT' })
})

t.test('says why the data directory cannot be created, and what to do', (t) => {
  const root = t.testdir()
  writeFileSync(join(root, 'file'), '')
  symlinkSync('/nowhere/disk', join(root, 'link'))
  mkdirSync(join(root, 'folder'))
  makeDataDirectory(join(root, 'folder'))
  const cases: [path: string, says: RegExp][] = [
    [
      join(root, 'file'),
      /cannot create .*file, because .*\/file is a file\. Choose another path\.$/,
    ],
    [join(root, 'file/a'), /file\/a is below a file\./],
    [join(root, 'link/a'), /link is a link to \/nowhere\/disk, which does not exist\. .*mount it/],
    ['/proc/atelier', /the system allows no new folder \/proc\/atelier \(ENOENT\)\./],
  ]
  for (const [path, says] of cases) t.throws(() => makeDataDirectory(path), { message: says }, path)
  t.end()
})
