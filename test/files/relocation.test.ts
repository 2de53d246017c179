import { chmodSync, closeSync, lstatSync, lutimesSync, openSync } from 'node:fs'
import { geteuid } from 'node:process'
import t, { type Test } from 'tap'
import { FileBin } from '../../src/files/bin.ts'
import type { Relocation } from '../../src/files/protocol.ts'
import { Relocations } from '../../src/files/relocation.ts'
import { TestHome, type Tree } from './fixtures.ts'

const IN_BIN = '.local/Trash/files'

function homeWith(t: Test, tree: Tree) {
  const home = new TestHome(t, tree)
  const bin = new FileBin({ home: home.path, dataHome: home.at('.local'), uid: geteuid?.() ?? 0 })
  const relocations = new Relocations({ bin, home: home.path })
  const relocate =
    (how: 'move' | 'copy') =>
    async (names: string[], folder: string, ifExists: Relocation['ifExists'] = 'refuse') => {
      const ask = { paths: names.map(home.at), folder: home.at(folder), ifExists }
      return home.outcomes(await relocations[how](ask))
    }
  return { home, move: relocate('move'), copy: relocate('copy') }
}

t.test('a move within a file system copies nothing, and continues after a problem', async (t) => {
  const { home, move } = homeWith(t, { 'a/file': '1', b: '2', 'to/': '' })
  home.fail('copyFile', /./, 'ENOSPC')
  t.strictSame(await move(['a', 'none', 'b'], 'to'), [
    'to/a',
    'FILE_NOT_FOUND: none does not exist, or you do not have access to it.',
    'to/b',
  ])
  t.strictSame(home.tree(), { 'to/a/file': '1', 'to/b': '2' })
})

t.test('a move to another disk or mount leaves only the complete copy', async (t) => {
  const { home, move } = homeWith(t, { 'a/deep/file': '1', b: '2' })
  home.mount('disk')
  home.mount('bound', { isBind: true })
  lutimesSync(home.at('a/deep'), 1000, 1000)
  t.strictSame(await move(['a'], 'disk'), ['disk/a'])
  t.strictSame(await move(['b'], 'bound'), ['bound/b'])
  t.strictSame(home.tree(), { 'disk/a/deep/file': '1', 'bound/b': '2' })
  t.equal(lstatSync(home.at('disk/a/deep')).mtimeMs, 1_000_000)
})

t.test('a program that writes to the original stops a move, but not a copy', async (t) => {
  const { home, move, copy } = homeWith(t, { log: '1' })
  home.mount('disk')
  let text = '1'
  home.around('copyFile', /^log$/, async (call) => {
    await call()
    home.write({ log: (text += '+') })
  })
  t.match((await move(['log'], 'disk'))[0], /^FILE_CLOSED: log changed during the move/)
  t.strictSame(home.tree(), { log: '1+', 'disk/': '' })
  t.strictSame(await copy(['log'], 'disk'), ['disk/log'])
  t.strictSame(home.tree(), { log: '1++', 'disk/log': '1+' })
})

t.test('a folder in which a program works moves only within its file system', async (t) => {
  const { home, move } = homeWith(t, { 'run/input': '1', 'to/': '' })
  home.mount('disk')
  const before = process.cwd()
  process.chdir(String(home.at('run')))
  try {
    t.match((await move(['run'], 'disk'))[0], /^FILE_CLOSED: The program .* works in run,/)
    t.strictSame(await move(['run'], 'to'), ['to/run'])
  } finally {
    process.chdir(before)
  }
})

t.test('a file that is open for writing moves only within its file system', async (t) => {
  const { home, move } = homeWith(t, { 'run/log': '1', read: '2', 'to/': '' })
  home.mount('disk')
  const descriptors = [openSync(home.at('run/log'), 'a'), openSync(home.at('read'), 'r')]
  t.teardown(() => descriptors.forEach((each) => closeSync(each)))
  t.match((await move(['run'], 'disk'))[0], /^FILE_CLOSED: A program is writing to run\/log,/)
  t.strictSame(
    [await move(['run'], 'to'), await move(['read'], 'disk')],
    [['to/run'], ['disk/read']],
  )
})

t.test('what a program saves at the last moment of a move stays at the old place', async (t) => {
  const { home, move } = homeWith(t, { 'run/old': '1', 'run/log': '1' })
  home.mount('disk')
  home.around('rename', /^run$/, (call) => {
    home.write({ 'run/new': '2', 'run/log': '12' })
    return call()
  })
  t.strictSame(await move(['run'], 'disk'), ['disk/run'])
  t.strictSame(
    [home.tree('disk/run'), home.tree('run')],
    [
      { old: '1', log: '1' },
      { new: '2', log: '12' },
    ],
  )
})

t.test('a rename needs no room, and replaces no file that the check has missed', async (t) => {
  const { home, move } = homeWith(t, { a: '1', b: '2', 'to/b': 'faster' })
  home.fail('create', /^to\/a$/, 'ENOSPC')
  home.fail('find', /^to\/b$/, 'ENOENT')
  t.strictSame(await move(['a', 'b'], 'to'), ['to/a', 'FILE_EXISTS: to/b already exists.'])
  t.strictSame(home.tree(), { 'to/a': '1', b: '2', 'to/b': 'faster' })
})

t.test('if the copy does not fit, the file that it would replace stays untouched', async (t) => {
  const tree = { 'a/1': '1', 'a/2': '2', 'disk/a': 'old' }
  const { home, move, copy } = homeWith(t, tree)
  home.mount('disk')
  home.fail('copyFile', /^a\/2$/, 'ENOSPC')
  for (const relocate of [move, copy])
    t.match((await relocate(['a'], 'disk', 'replace'))[0], /^DISK_FULL: The disk of disk\/a\/2 /)
  t.strictSame(home.tree(), tree)
})

t.test('if the original cannot leave, the copy goes and the replaced file returns', async (t) => {
  const tree = { 'a/file': 'new', 'bound/a': 'old' }
  const { home, move } = homeWith(t, tree)
  home.mount('bound')
  home.fail('rename', /^a$/, 'EBUSY')
  t.match((await move(['a'], 'bound', 'replace'))[0], /^FILE_CLOSED: The system is using a,/)
  const bin = `bound/.Trash-${geteuid?.()}`
  t.strictSame(home.tree(), { ...tree, [`${bin}/files/`]: '', [`${bin}/info/`]: '' })
})

t.test('a move that the file system refuses does not become a copy', async (t) => {
  const { home, move } = homeWith(t, { a: '1', 'to/': '' })
  home.fail('rename', /^a$/, 'EROFS')
  t.match((await move(['a'], 'to'))[0], /^FILE_CLOSED: a is on a file system that is read-only/)
  t.strictSame(home.tree(), { a: '1', 'to/': '' })
})

t.test('a name that is taken is refused before anything is copied', async (t) => {
  const { home, move, copy } = homeWith(t, { a: 'new', 'to/a': 'old' })
  home.fail('copyFile', /./, 'ENOSPC')
  for (const relocate of [move, copy])
    t.strictSame(await relocate(['a'], 'to'), ['FILE_EXISTS: to/a already exists.'])
  t.strictSame(home.tree(), { a: 'new', 'to/a': 'old' })
})

t.test('a name that is taken during the copy is not replaced', async (t) => {
  const { home, copy } = homeWith(t, { a: 'copied', 'to/': '' })
  home.around('copyFile', /^a$/, async (call) => {
    home.write({ 'to/a': 'faster' })
    await call()
  })
  t.strictSame(await copy(['a'], 'to'), ['FILE_EXISTS: to/a already exists.'])
  t.strictSame(home.tree(), { a: 'copied', 'to/a': 'faster' })
})

t.test('what is replaced goes to the bin', async (t) => {
  const { home, move, copy } = homeWith(t, { a: 'moved', b: 'copied', 'to/a/x': '1', 'to/b': '2' })
  t.strictSame(await move(['a'], 'to', 'replace'), ['to/a'])
  t.strictSame(await copy(['b'], 'to', 'replace'), ['to/b'])
  t.strictSame(home.tree(), { b: 'copied', 'to/a': 'moved', 'to/b': 'copied' })
  t.strictSame(home.tree(IN_BIN), { 'a/x': '1', b: '2' })
})

t.test('in its own folder, an entry stays when moved and gets a number when copied', async (t) => {
  const { home, move, copy } = homeWith(t, { 'in/a': '1', link: '-> in' })
  t.strictSame(await move(['in/a'], 'link', 'replace'), ['in/a'])
  t.strictSame(await copy(['link/a'], 'in', 'replace'), ['in/a (2)'])
  t.strictSame(await move(['in/a (2)'], 'in', 'keepBoth'), ['in/a (2)'])
  t.strictSame(await copy(['in/a'], 'in'), ['in/a (3)'])
  t.strictSame(home.tree('in'), { a: '1', 'a (2)': '1', 'a (3)': '1' })
})

t.test('the number stands before the extension, and fits into the longest name', async (t) => {
  const numbered = {
    'a.b.csv': 'a.b (2).csv',
    'a.tar.gz': 'a (2).tar.gz',
    '.profile': '.profile (2)',
    'Dr. Who': 'Dr. Who (2)',
    'v1.2/': 'v1.2 (2)',
    [`${'a'.repeat(251)}.csv`]: `${'a'.repeat(247)} (2).csv`,
    [`${'é'.repeat(125)}.csv`]: `${'é'.repeat(123)} (2).csv`,
  }
  const names = Object.keys(numbered)
  const { copy } = homeWith(t, Object.fromEntries(names.map((name) => [name, ''])))
  t.strictSame(await copy(names, '.'), Object.values(numbered))
})

t.test('a folder neither goes into itself nor is replaced by its content', async (t) => {
  const tree = { 'a/a/file': '', link: '-> a/a', here: '-> .' }
  const { home, move, copy } = homeWith(t, tree)
  for (const relocate of [move, copy]) {
    for (const folder of ['a', 'a/a', 'link'])
      t.match(
        (await relocate(['here/a'], folder))[0],
        /^BAD_REQUEST: here\/a cannot go into itself/,
      )
    t.match((await relocate(['a/a'], 'here', 'replace'))[0], /^BAD_REQUEST: here\/a cannot be repl/)
  }
  t.strictSame(home.tree(), tree)
})

t.test('the home directory cannot be moved, but a link to it can', async (t) => {
  const { home, move } = homeWith(t, { above: '-> ..', '../to/': '' })
  t.strictSame(await move(['.', 'above/home', 'above'], '../to'), [
    'FILE_CLOSED: ~ contains your home directory, so it cannot be moved.',
    'FILE_CLOSED: above/home contains your home directory, so it cannot be moved.',
    '../to/above',
  ])
  t.strictSame(home.tree('..'), { 'home/': '', 'to/above': '-> ..' })
})

t.test('the destination must be a folder in which the user may write', async (t) => {
  const { home, move } = homeWith(t, { a: '', 'closed/': '' })
  chmodSync(home.at('closed'), 0o500)
  await t.rejects(move(['a'], 'a'), { code: 'FOLDER_NOT_FOUND', message: /a is not a folder/ })
  await t.rejects(move(['a'], 'none'), { code: 'FILE_NOT_FOUND' })
  await t.rejects(move(['a'], 'closed'), { code: 'FILE_CLOSED' })
})

t.test('abandoned drafts in the destination make room', async (t) => {
  const { home, move } = homeWith(t, { a: '', 'to/.atelier-upload-1': '' })
  lutimesSync(home.at('to/.atelier-upload-1'), 1000, 1000)
  await move(['a'], 'to')
  t.strictSame(home.tree(), { 'to/a': '' })
})
