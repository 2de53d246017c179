import t from 'tap'
import { createFolder, moveTo, OtherFileSystem, renameFile } from '../../src/files/changes.ts'
import { TestHome } from './fixtures.ts'

t.test('renames files, folders and links within their folder', async (t) => {
  const home = new TestHome(t, { 'in/file': '1', 'in/folder/file': '2', 'in/link': '-> none' })
  for (const name of ['file', 'folder', 'link']) {
    t.strictSame(await renameFile({ path: home.at(`in/${name}`), name: `ü ${name}` }), {
      path: home.at(`in/ü ${name}`),
      name: `ü ${name}`,
    })
  }
  await t.resolves(renameFile({ path: home.at('in/ü file'), name: 'ü file' }), 'the same name')
  t.strictSame(home.tree('in'), { 'ü file': '1', 'ü folder/file': '2', 'ü link': '-> none' })
})

t.test('a move replaces nothing, not even an empty folder or a broken link', async (t) => {
  const tree = { file: '1', other: '2', 'folder/file': '3', 'empty/': '', link: '-> none' }
  const home = new TestHome(t, tree)
  for (const from of ['file', 'folder']) {
    for (const to of ['other', 'empty', 'link']) {
      const message = `${home.at(to)} already exists.`
      await t.rejects(moveTo(home.at(from), home.at(to)), { code: 'FILE_EXISTS', message })
    }
  }
  t.strictSame(home.tree(), tree)
})

t.test('a file does not replace one that the check for the name has missed', async (t) => {
  const home = new TestHome(t, { a: '1', b: '2' })
  home.fail('find', /^b$/, 'ENOENT')
  await t.rejects(moveTo(home.at('a'), home.at('b')), { code: 'FILE_EXISTS' })
  t.strictSame(home.tree(), { a: '1', b: '2' })
})

t.test('without hard links, files move too, and replace nothing', async (t) => {
  const home = new TestHome(t, { taken: 'old' })
  for (const code of ['EPERM', 'ENOTSUP', 'EOPNOTSUPP', 'ENOSYS', 'EMLINK', 'EACCES']) {
    home.write({ [code]: 'new' })
    home.fail('link', new RegExp(`^${code}$`), code)
    await t.rejects(moveTo(home.at(code), home.at('taken')), { code: 'FILE_EXISTS' })
    await moveTo(home.at(code), home.at(`${code}.moved`))
    t.match(home.tree(), { [code]: undefined, [`${code}.moved`]: 'new', taken: 'old' })
  }
})

t.test('a move that fails changes nothing, and names the path at fault', async (t) => {
  const tree = { stuck: '1', full: '2', 'busy/': '' }
  const home = new TestHome(t, tree)
  home.fail('unlink', /^stuck$/, 'EACCES')
  home.fail('link', /^full$/, 'ENOSPC')
  home.fail('rename', /^busy$/, 'EBUSY')
  const move = (name: string) => moveTo(home.at(name), home.at('new'))
  await t.rejects(move('stuck'), { code: 'FILE_CLOSED', message: /not allowed .*\/stuck\.$/ })
  await t.rejects(move('full'), { code: 'DISK_FULL', message: /\/new is full/ })
  await t.rejects(move('busy'), { code: 'FILE_CLOSED', message: /is using .*\/busy,/ })
  await t.rejects(move('none'), { code: 'FILE_NOT_FOUND', message: /\/none does not exist/ })
  t.strictSame(home.tree(), tree)
})

t.test('a move to another file system is left to the caller', async (t) => {
  const home = new TestHome(t, { file: '', 'folder/': '' })
  home.mount('disk')
  for (const name of ['file', 'folder']) {
    const error = await moveTo(home.at(name), home.at('disk/new')).catch((each: unknown) => each)
    t.ok(error instanceof OtherFileSystem)
    t.match(error, { code: 'FILE_CLOSED', message: /disk\/new is on another file system/ })
  }
})

t.test('creates a folder with those above it, unless the name is taken', async (t) => {
  const home = new TestHome(t)
  const ask = { folder: home.path, name: 'a/b/c' }
  t.strictSame(await createFolder(ask), { path: home.at('a/b/c'), name: 'c' })
  t.strictSame(home.tree(), { 'a/b/c/': '' })
  await t.rejects(createFolder(ask), { code: 'FILE_EXISTS' })
  await t.rejects(createFolder({ ...ask, name: 'a/  ' }), { message: /more than spaces/ })
})
