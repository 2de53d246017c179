import { chmodSync, lstatSync } from 'node:fs'
import { env, geteuid } from 'node:process'
import t, { type Test } from 'tap'
import { FileBin } from '../../src/files/bin.ts'
import { contains } from '../../src/files/path-text.ts'
import { systemError, TestHome, type Tree } from './fixtures.ts'

const UID = geteuid?.() ?? 0
const BIN = '.local/Trash'
const EMPTY = { 'files/': '', 'info/': '' }

function homeWith(t: Test, tree: Tree, uid = UID) {
  const home = new TestHome(t, tree)
  const bin = new FileBin({ home: home.path, dataHome: home.at('.local'), uid })
  const on =
    (how: 'remove' | 'restore' | 'erase', forGood = false) =>
    async (...names: string[]) =>
      home.outcomes(await bin[how]({ paths: names.map(home.at), forGood }))
  /** Returns the names of the listed entries. */
  const listed = async (near?: string) =>
    (await bin.list({ near: near && home.at(near) })).map(({ name }) => name)
  const [remove, destroy] = [on('remove'), on('remove', true)]
  return { home, bin, listed, remove, destroy, restore: on('restore'), erase: on('erase') }
}

/** Returns an entry that another program has put into a bin. */
const binned = (bin: string, name: string, lines = `Path=${name}`): Tree => ({
  [`${bin}/files/${name}`]: name,
  [`${bin}/info/${name}.trashinfo`]: `[Trash Info]\n${lines}\n`,
})

t.test('a folder contains itself and what is below it, but not a longer name', async (t) => {
  const inner = ['/a', '/a/b', '/ab', '/', '/b/a']
  t.strictSame(
    inner.filter((each) => contains('/a', each)),
    ['/a', '/a/b'],
  )
  t.ok(inner.every((each) => contains('/', each)))
})

t.test('the bin is private, and notes the path and the local time of a removal', async (t) => {
  const name = '100 %\tü~.csv'
  const { home, bin, remove } = homeWith(t, { [name]: 'x' })
  const { TZ } = env
  env['TZ'] = 'Asia/Kolkata'
  t.teardown(() => void (TZ === undefined ? delete env['TZ'] : (env['TZ'] = TZ)))
  const before = Date.now() - 1000
  t.strictSame(await remove(name), [`${BIN}/files/${name}`])
  const text = home.tree(BIN)[`info/${name}.trashinfo`]
  t.equal(
    text?.replace(/=\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\nX-Atelier-Time=\S+Z\n$/, '=TIME'),
    `[Trash Info]\nPath=${home.path}/100%20%25%09%C3%BC~.csv\nDeletionDate=TIME`,
  )
  const [entry] = await bin.list({})
  const removedAt = entry?.removedAt ?? ''
  const path = home.at(`${BIN}/files/${name}`)
  t.strictSame(entry, { name, path, kind: 'file', size: 1, from: home.at(name), removedAt })
  t.ok(before <= Date.parse(removedAt) && Date.parse(removedAt) <= Date.now(), removedAt)
  for (const each of ['files', `info/${name}.trashinfo`])
    t.equal(lstatSync(home.at(`${BIN}/${each}`)).mode & 0o077, 0, each)
})

t.test('reports the result for each path', async (t) => {
  const { home, bin } = homeWith(t, { a: '' })
  t.strictSame(await bin.remove({ paths: ['a', home.at('a')], forGood: true }), [
    { path: 'a', newPath: null, problem: 'A path must be absolute.', code: 'BAD_REQUEST' },
    { path: home.at('a'), newPath: null, problem: null, code: null },
  ])
})

t.test('an entry never takes a name that the bin uses, and a long name is cut', async (t) => {
  const long = 'n'.repeat(255)
  const leftovers = { [`${BIN}/files/a`]: 'no note', [`${BIN}/info/a.2.trashinfo`]: 'no file' }
  const { home, remove, restore } = homeWith(t, { ...leftovers, a: '1', [long]: '2' })
  const inBin = [`${BIN}/files/a.3`, `${BIN}/files/${long.slice(0, 200)}`]
  t.strictSame(await remove('a', long), inBin)
  t.strictSame(await restore(...inBin), ['a', long])
  t.strictSame(home.tree(BIN), { 'files/a': 'no note', 'info/a.2.trashinfo': 'no file' })
})

t.test('restoring creates missing folders, and replaces nothing', async (t) => {
  const { home, remove, restore, destroy } = homeWith(t, { 'a/b/c': 'old', link: '-> a' })
  await remove('link', 'a/b')
  home.write({ 'a/b': 'new' })
  t.strictSame(await restore(`${BIN}/files/b`), ['FILE_EXISTS: a/b already exists.'])
  await destroy('a')
  t.strictSame(await restore(`${BIN}/files/b`, `${BIN}/files/link`), ['a/b', 'link'])
  t.strictSame([home.tree(), home.tree(BIN)], [{ 'a/b/c': 'old', link: '-> a' }, EMPTY])
})

t.test('a removal that fails leaves nothing in the bin', async (t) => {
  const tree = { busy: '', full: '', closed: '', 'bound/file': '' }
  const { home, remove } = homeWith(t, tree)
  home.fail('rename', /^busy$/, 'EBUSY')
  home.fail('create', /closed/, 'EACCES')
  home.mount('bound', { isBind: true })
  home.around('create', /full/, async (call) => {
    await call()
    throw systemError('ENOSPC')
  })
  t.strictSame(await remove('busy', 'full', 'closed', 'bound/file', '.local', '.', 'a/none'), [
    'FILE_CLOSED: The system is using busy, so it cannot be changed.',
    'DISK_FULL: The bin cannot take full, because the disk or your quota is full.',
    `FILE_CLOSED: You are not allowed to write to ${BIN}.`,
    'BIN_MISSING: The file system of bound/file has no bin.',
    'FILE_CLOSED: .local contains the bin, so it cannot be removed.',
    'FILE_CLOSED: ~ contains the bin, so it cannot be removed.',
    'FILE_NOT_FOUND: a/none does not exist, or you do not have access to it.',
  ])
  t.strictSame([home.tree(), home.tree(BIN)], [tree, EMPTY])
})

t.test('another disk has its own bin at its top, with paths that start there', async (t) => {
  const { home, remove, restore, listed } = homeWith(t, { 'disk/a/b/file': '1', own: '' })
  const bin = `disk/.Trash-${UID}`
  home.mount('disk')
  t.strictSame(await listed('disk/a'), [])
  t.strictSame(home.tree('disk'), { 'a/b/file': '1' }, 'listing creates no bin')
  t.throws(() => lstatSync(home.at(BIN)), { code: 'ENOENT' })
  t.strictSame(await remove('disk/a/b/file', 'own'), [`${bin}/files/file`, `${BIN}/files/own`])
  t.match(home.tree(bin)['info/file.trashinfo'], /^Path=a\/b\/file$/m)
  t.strictSame((await listed('disk/a')).toSorted(), ['file', 'own'])
  for (const near of [undefined, '.', 'none']) t.strictSame(await listed(near), ['own'])
  t.strictSame(await restore(`${bin}/files/file`), ['disk/a/b/file'])
})

t.test("a disk's shared bin counts only if it is a real folder with the sticky bit", async (t) => {
  const { home, remove, restore } = homeWith(t, {
    'sticky/.Trash/': '',
    'open/.Trash/': '',
    'link/.Trash': '-> ../sticky/.Trash',
    'file/.Trash': '',
  })
  for (const disk of ['sticky', 'file']) chmodSync(home.at(`${disk}/.Trash`), 0o1777)
  for (const disk of ['sticky', 'open', 'link', 'file']) {
    home.mount(disk)
    home.write({ [`${disk}/a`]: '' })
    const inBin = `${disk}/.Trash${disk === 'sticky' ? '/' : '-'}${UID}/files/a`
    t.strictSame(await remove(`${disk}/a`), [inBin])
    t.strictSame(await restore(inBin), [`${disk}/a`])
  }
})

t.test('a disk has no bin if it cannot be created, is a link or is on another disk', async (t) => {
  const { home, remove } = homeWith(t, {
    'elsewhere/': '',
    [`link/.Trash-${UID}`]: '-> ../elsewhere',
  })
  for (const disk of ['closed', 'link', 'nested', `nested/.Trash-${UID}`]) home.mount(disk)
  home.fail('mkdir', /^closed/, 'EACCES')
  for (const disk of ['closed', 'link', 'nested']) {
    home.write({ [`${disk}/a`]: '' })
    t.strictSame(await remove(`${disk}/a`), [`BIN_MISSING: The file system of ${disk} has no bin.`])
  }
})

t.test('a bin that belongs to another account is not used', async (t) => {
  const { home, remove } = homeWith(t, { 'disk/a': '' }, UID + 1)
  home.mount('disk')
  t.strictSame(await remove('disk/a'), ['BIN_MISSING: The file system of disk has no bin.'])
})

t.test('if the home cannot have a bin, the one at the top of its disk is used', async (t) => {
  const { remove } = homeWith(t, { '.local': 'a file', a: '' })
  t.strictSame(await remove('a'), [`../.Trash-${UID}/files/a`])
})

t.test('lists the last removal first, and leaves out files without a note', async (t) => {
  const on = (name: string, date: string) =>
    binned(BIN, name, `Path=/${name}\nDeletionDate=${date}`)
  const { bin, listed } = homeWith(t, {
    ...on('a', '2026-01-02T00:00:00'),
    ...on('b', '2026-01-03T00:00:00'),
    ...on('c', 'yesterday'),
    ...on('d', '2026-01-01T00:00:00'),
    [`${BIN}/files/stray`]: '',
  })
  t.strictSame(await listed(), ['b', 'a', 'd', 'c'])
  t.equal((await bin.list({})).at(-1)?.removedAt, '1970-01-01T00:00:00.000Z')
})

t.test('reads the notes of other programs', async (t) => {
  const lines = 'OldPath=/wrong\nPath=/caf%c3%a9\nOldDeletionDate=2020-01-01T00:00:00'
  const { bin } = homeWith(t, binned(BIN, 'a', lines))
  const [entry] = await bin.list({})
  t.match(entry, { name: 'café', from: '/café', removedAt: '1970-01-01T00:00:00.000Z' })
})

t.test('erases only entries of a bin, together with their notes', async (t) => {
  const folders = ['project', 'MyTrash', 'Trash2', '.Trash-x', 'v1']
  const tree = {
    ...Object.fromEntries(folders.flatMap((folder) => Object.entries(binned(folder, 'a')))),
    'Trash/other/a': '',
    'Trash/info/a.trashinfo': 'Path=a',
    'Trash/files/b': '',
  }
  const { home, remove, erase, restore } = homeWith(t, { ...tree, 'old/deep/file': '' })
  await remove('old')
  const others = [...folders.map((each) => `${each}/files/a`), 'Trash/other/a', 'Trash/files/b']
  for (const path of [...others, `${BIN}/files/old/deep`, `${BIN}/files`, '/']) {
    const refusal = `FILE_NOT_FOUND: ${path} is not in your bin.`
    t.strictSame([...(await erase(path)), ...(await restore(path))], [refusal, refusal])
  }
  home.write({ [`${BIN}/info/gone.trashinfo`]: 'Path=gone' })
  t.strictSame(await erase(`${BIN}/files/old`, `${BIN}/files/gone`), [null, null])
  t.strictSame([home.tree(), home.tree(BIN)], [tree, EMPTY])
})

t.test('restores from the bins of users with any id', async (t) => {
  const { restore } = homeWith(t, {
    ...binned('a/.Trash-1000', 'x'),
    ...binned('b/.Trash/1000', 'y'),
  })
  t.strictSame(await restore('a/.Trash-1000/files/x', 'b/.Trash/1000/files/y'), ['a/x', 'b/y'])
})

t.test('deleting for good keeps the targets of links, and the home directory', async (t) => {
  const kept = { 'data/precious': '', above: '-> ..' }
  const { home, destroy } = homeWith(t, { ...kept, link: '-> data', self: '-> .', 'old/a/b': '' })
  t.strictSame(await destroy('link', 'self', 'old'), [null, null, null])
  t.match((await destroy('none'))[0], /^FILE_NOT_FOUND: none /)
  for (const path of ['/', '..', '.', 'above/home'])
    t.match((await destroy(path))[0], /^FILE_CLOSED: .* contains your home directory/, path)
  t.strictSame(home.tree(), kept)
})

t.test('a replaced entry returns if its successor cannot be put there', async (t) => {
  const { home, bin } = homeWith(t, { a: 'old' })
  for (const name of ['a', 'free']) {
    const failing = () => Promise.reject(systemError('EIO'))
    await t.rejects(bin.replacing(home.at(name), failing), { code: 'EIO' })
  }
  t.strictSame([home.tree(), home.tree(BIN)], [{ a: 'old' }, EMPTY])
  for (const name of ['a', 'free'])
    await bin.replacing(home.at(name), async () => home.write({ [name]: 'new' }))
  t.strictSame([home.tree(), home.tree(`${BIN}/files`)], [{ a: 'new', free: 'new' }, { a: 'old' }])
})

t.test('a large bin has the last removed file first, in pages and with a search', async (t) => {
  const old = Array.from({ length: 1300 }, (_, n) =>
    binned(BIN, `a${n}`, `Path=/old/a${n}\nDeletionDate=2020-01-01T00:00:00`),
  )
  const { bin, remove } = homeWith(t, Object.assign({ zebra: 'x' }, ...old) as Tree)
  await remove('zebra')
  const [first, second] = [await bin.page({}), await bin.page({ offset: 1000 })]
  t.equal(first.items[0]?.name, 'zebra')
  t.equal(first.total, 1301)
  t.equal(new Set([...first.items, ...second.items].map(({ path }) => path)).size, 1301)
  t.equal((await bin.page({ filter: 'A129' })).total, 11)
  t.equal((await bin.page({ filter: '/old/' })).total, 1300)
})

t.test('a deletion spares an entry that has taken the path since the bin was listed', async (t) => {
  const { home, bin, remove, erase, listed } = homeWith(t, {
    a: 'new',
    ...binned(BIN, 'a', 'Path=/a\nDeletionDate=2020-01-01T00:00:00'),
  })
  const [seen] = await bin.list({})
  await erase(`${BIN}/files/a`)
  await remove('a')
  const [result] = await bin.erase({
    paths: [home.at(`${BIN}/files/a`)],
    removedUntil: seen?.removedAt,
  })
  t.match(result?.problem, 'was removed after you saw the bin')
  t.strictSame(await listed(), ['a'])
})
