import { chmodSync, existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { actAsOrdinaryUser } from '../../fixtures/ordinary-user.ts'
import { until } from '../../fixtures/until.ts'
import { strictly } from '../../fixtures/strictly.ts'
import { testFiles } from './fixtures.ts'

t.test('lists directories first, and resolves links', async (t) => {
  const { home, list } = await testFiles(t)
  for (const name of ['zoo', 'a10', 'a9', '.hidden']) mkdirSync(join(home, name))
  writeFileSync(join(home, 'b.R'), '12345')
  writeFileSync(join(home, 'a.R'), '')
  for (const [name, target] of Object.entries({
    dead: 'nowhere',
    loop: 'loop',
    in: 'zoo',
    b: 'b.R',
  })) {
    symlinkSync(target, join(home, name))
  }
  const { entries, path, parent, trail, writable, more, total } = await list()
  t.strictSame(
    entries.map(({ name, kind, link }) => `${kind} ${name}${link ? ' (link)' : ''}`),
    [
      'directory .hidden',
      'directory a9',
      'directory a10',
      'directory in (link)',
      'directory zoo',
      'file a.R',
      'file b (link)',
      'file b.R',
      'other dead (link)',
      'other loop (link)',
    ],
  )
  t.match({ path, writable, more, total }, { path: home, writable: true, more: false, total: 10 })
  t.equal(parent, join(home, '..'))
  t.strictSame(trail.at(-1), { name: 'home', path: home })
  t.match(
    entries.find(({ name }) => name === 'b.R'),
    { size: 5, path: join(home, 'b.R') },
  )
  const through = await list(join(home, 'in/../in'))
  t.equal(through.path, join(home, 'in'), 'keeps the path through a link')
})

t.test('lists a large folder in pages, in the wanted order', async (t) => {
  const { home, list } = await testFiles(t)
  for (let n = 0; n < 700; n++) writeFileSync(join(home, `f${n}`), 'x'.repeat(n % 7))
  const first = await list(home, { limit: 300 })
  const last = await list(home, { limit: 300, offset: 600 })
  t.match(first, { total: 700, more: true })
  t.equal(first.entries.at(-1)?.name, 'f299')
  t.strictSame([last.entries.length, last.more, last.entries.at(-1)?.name], [100, false, 'f699'])
  const largest = await list(home, { limit: 1, sort: 'size', descending: true })
  t.match(largest.entries, strictly([{ name: 'f6', size: 6 }]))
  t.match(await list(home, { filter: 'F69' }), { total: 11 })
  writeFileSync(join(home, '.new'), '')
  t.equal((await list(home, { limit: 300 })).total, 701, 'a change is seen at once')
  t.equal((await list(home, { hidden: false })).total, 700)
})

t.test('every name that Linux allows can be opened, renamed and removed', async (t) => {
  const { home, list, request, move } = await testFiles(t)
  const names = [
    '-rf',
    '$(reboot)',
    'two\nlines',
    "it's",
    'tab\there',
    'ünï',
    ' ',
    '*',
    '%41',
    '<b>',
  ]
  const odd = Buffer.concat([Buffer.from(`${home}/odd`), Buffer.from([0xff, 10, 0x80])])
  mkdirSync(odd)
  writeFileSync(Buffer.concat([odd, Buffer.from([0x2f, 0xfe])]), 'inside')
  for (const name of names) writeFileSync(join(home, name), name)
  const { entries } = await list()
  t.strictSame(new Set(entries.slice(1).map(({ name }) => name)), new Set(names))
  const [folder] = entries
  t.match(folder, { name: 'odd\ufffd\n\ufffd', path: /^base64:/, kind: 'directory' })
  const within = await list(folder?.path)
  t.match(
    within,
    strictly({ path: folder?.path, parent: home, entries: [{ name: '\ufffd', size: 6 }] }),
  )
  const renamed = await request('rename', { path: within.entries[0]?.path, name: 'plain' })
  t.match(renamed, { name: 'plain', path: /^base64:/ })
  const removed = await move(
    'remove',
    entries.map(({ path }) => path),
  )
  t.strictSame(
    removed.map(({ problem }) => problem),
    entries.map(() => null),
  )
  const back = removed.map(({ newPath }) => newPath ?? '')
  t.strictSame(
    (await move('restore', back)).map(({ newPath }) => newPath),
    entries.map(({ path }) => path),
  )
})

t.test('reports why a folder cannot be listed', async (t) => {
  actAsOrdinaryUser(t)
  const { home, list } = await testFiles(t)
  writeFileSync(join(home, 'file'), '')
  await t.rejects(list(join(home, 'none')), { code: 'FOLDER_NOT_FOUND' })
  await t.rejects(list(join(home, 'file')), { code: 'FOLDER_NOT_FOUND', message: /not a folder/ })
  mkdirSync(join(home, 'closed'))
  chmodSync(join(home, 'closed'), 0)
  await t.rejects(list(join(home, 'closed')), { code: 'FOLDER_CLOSED' })
})

t.test('a rename or a new folder never replaces anything', async (t) => {
  const { home, request } = await testFiles(t)
  writeFileSync(join(home, 'a'), 'a')
  writeFileSync(join(home, 'b'), 'b')
  mkdirSync(join(home, 'empty'))
  mkdirSync(join(home, 'folder'))
  const rename = (path: string, name: string) => request('rename', { path: join(home, path), name })
  await t.rejects(rename('a', 'b'), { code: 'FILE_EXISTS' })
  await t.rejects(rename('folder', 'empty'), { code: 'FILE_EXISTS' })
  await t.rejects(rename('none', 'c'), { code: 'FILE_NOT_FOUND' })
  for (const name of ['..', 'x/y', '.', 'a\0b', 'ü'.repeat(128)]) {
    await t.rejects(rename('a', name), { code: 'BAD_REQUEST' }, name)
  }
  await rename('a', 'A')
  t.equal(readFileSync(join(home, 'A'), 'utf8'), 'a')
  await request('create-folder', { folder: home, name: 'new/deep' })
  t.ok(existsSync(join(home, 'new/deep')))
  await t.rejects(request('create-folder', { folder: home, name: 'new/deep' }), {
    code: 'FILE_EXISTS',
  })
})

t.test('a new folder is refused where the system allows none', async (t) => {
  const { request } = await testFiles(t)
  await t.rejects(request('create-folder', { folder: '/proc', name: 'a/b' }), {
    code: 'FILE_NOT_FOUND',
  })
})

t.test('a file server that was killed is replaced', async (t) => {
  const { list, kill, started } = await testFiles(t)
  await Promise.all([list(), list()])
  t.equal(started(), 1)
  kill()
  // A request that has just been sent to the killed server fails.
  t.match(await until(() => list().catch(() => undefined)), { total: 0 })
  t.equal(started(), 2)
})
