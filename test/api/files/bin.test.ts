import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { needs } from '../../fixtures/needs.ts'
import { strictly } from '../../fixtures/strictly.ts'
import { fillDisk, mountSmallDisk, testFiles } from './fixtures.ts'

t.test('removed files are in the bin that file managers know', async (t) => {
  const { home, move, bin } = await testFiles(t)
  const trash = join(home, '.local/share/Trash')
  mkdirSync(join(home, 'data'))
  writeFileSync(join(home, 'data/100 % ü.csv'), 'x')
  writeFileSync(join(home, '100 % ü.csv'), 'y')
  const first = await move('remove', [join(home, 'data/100 % ü.csv')])
  const second = await move('remove', [join(home, '100 % ü.csv')])
  t.strictSame(first[0]?.newPath, join(trash, 'files/100 % ü.csv'))
  t.strictSame(second[0]?.newPath, join(trash, 'files/100 % ü.csv.2'))
  const info = readFileSync(join(trash, 'info/100 % ü.csv.trashinfo'), 'utf8')
  t.equal(info.split('\n')[0], '[Trash Info]')
  t.match(info, new RegExp(`^Path=${home}/data/100%20%25%20%C3%BC\\.csv$`, 'm'))
  t.match(info, /^DeletionDate=\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d$/m)
  const listed = await bin()
  t.strictSame(
    new Set(listed.map(({ from }) => from)),
    new Set([join(home, 'data/100 % ü.csv'), join(home, '100 % ü.csv')]),
  )
  t.ok(Math.abs(Date.now() - Date.parse(listed[0]?.removedAt ?? '')) < 3_600_000)
})

t.test('undo brings files back, and never replaces a newer one', async (t) => {
  const { home, move, bin } = await testFiles(t)
  mkdirSync(join(home, 'a/b'), { recursive: true })
  writeFileSync(join(home, 'a/b/c'), 'old')
  symlinkSync('/etc', join(home, 'link'))
  const removed = await move(
    'remove',
    ['a/b', 'link', 'none'].map((name) => join(home, name)),
  )
  t.match(removed[2], { newPath: null, problem: /does not exist/ })
  t.ok(existsSync('/etc/passwd'), 'removing a link keeps its target')
  const inBin = removed.flatMap(({ newPath }) => newPath ?? [])
  mkdirSync(join(home, 'a/b'))
  t.match((await move('restore', inBin))[0], { newPath: null, problem: /already exists/ })
  await move('remove', [join(home, 'a')])
  t.match((await move('restore', inBin))[0], { problem: null }, 'missing folders are created')
  t.equal(readFileSync(join(home, 'a/b/c'), 'utf8'), 'old')
  t.strictSame(
    (await bin()).map(({ name }) => name),
    ['a'],
  )
})

t.test('only what is in the bin can be erased', async (t) => {
  const { home, move, bin } = await testFiles(t)
  mkdirSync(join(home, 'old/deep'), { recursive: true })
  t.match((await move('erase', [join(home, 'old')]))[0], { problem: /is not in your bin/ })
  const [removed] = await move('remove', [join(home, 'old')])
  t.match((await move('erase', [removed?.newPath ?? '']))[0], { newPath: null, problem: null })
  t.strictSame([await bin(), readdirSync(join(home, '.local/share/Trash/info'))], [[], []])
})

t.test('on a full disk, files can only be deleted for good', needs('mounts'), async (t) => {
  const { home, move, bin } = await testFiles(t)
  const small = join(home, 'small')
  mountSmallDisk(t, small)
  mkdirSync(join(small, 'old/deep'), { recursive: true })
  const [put] = await move('remove', [join(small, 'old')])
  await move('restore', [put?.newPath ?? ''])
  fillDisk(join(small, 'large'))
  const paths = [join(small, 'large'), join(small, 'old')]
  t.match(
    await move('remove', paths),
    strictly([
      { newPath: null, code: 'DISK_FULL', problem: /^The bin cannot take .*\/large, because/ },
      { newPath: null, code: 'DISK_FULL' },
    ]),
  )
  t.strictSame(await bin(small), [], 'nothing is half in the bin')
  t.match(
    await move('remove', paths, { forGood: true }),
    strictly([
      { newPath: null, problem: null, code: null },
      { newPath: null, problem: null, code: null },
    ]),
  )
  t.notOk(paths.some((path) => existsSync(path)))
})
