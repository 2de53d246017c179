import { execFileSync } from 'node:child_process'
import {
  chmodSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import t, { type Test } from 'tap'
import type { Moved, Relocation } from '../../../src/files/protocol.ts'
import { needs } from '../../fixtures/needs.ts'
import { actAsOrdinaryUser } from '../../fixtures/ordinary-user.ts'
import { mountSmallDisk, testFiles } from './fixtures.ts'

const MIB = 1024 * 1024

/** A home with these files. All names are relative to it. */
async function homeWith(t: Test, contents: Readonly<Record<string, string>>) {
  const files = await testFiles(t)
  const at = (name: string) => join(files.home, name)
  for (const [name, text] of Object.entries(contents)) {
    mkdirSync(dirname(at(name)), { recursive: true })
    writeFileSync(at(name), text)
  }
  /** Returns the new name or the error code for each name. */
  const relocate =
    (operation: string) =>
    async (names: string[], folder: string, ifExists: Relocation['ifExists'] = 'refuse') => {
      const ask = { paths: names.map(at), folder: at(folder), ifExists }
      const items = await files.request<Moved[]>(operation, ask)
      return items.map(({ newPath, code }) => code ?? newPath?.slice(files.home.length + 1))
    }
  const read = (name: string) => readFileSync(at(name), 'utf8')
  const names = (folder: string) => readdirSync(at(folder)).toSorted()
  return { ...files, at, read, names, move: relocate('move'), copy: relocate('copy') }
}

t.test('a copy has the contents, permissions, times and links of its original', async (t) => {
  const { at, read, names, copy } = await homeWith(t, { 'a/b/run.sh': 'x', 'to/other': '' })
  symlinkSync('b/run.sh', at('a/link'))
  const notText = (folder: string) => Buffer.concat([Buffer.from(at(folder)), Buffer.of(47, 0xff)])
  writeFileSync(notText('a'), 'y')
  for (const name of ['a/b/run.sh', 'a/b']) {
    chmodSync(at(name), 0o750)
    utimesSync(at(name), 1000, 1000)
  }
  t.strictSame(await copy(['a'], 'to'), ['to/a'])
  t.strictSame(names('to'), ['a', 'other'])
  t.strictSame([read('a/b/run.sh'), read('to/a/b/run.sh')], ['x', 'x'])
  t.equal(readFileSync(notText('to/a'), 'utf8'), 'y')
  t.equal(readlinkSync(at('to/a/link')), 'b/run.sh')
  for (const name of ['to/a/b/run.sh', 'to/a/b']) {
    const { mode, mtimeMs } = lstatSync(at(name))
    t.strictSame([mode & 0o777, mtimeMs], [0o750, 1_000_000], name)
  }
})

t.test('a name that exists is refused, numbered or replaced, as the user chooses', async (t) => {
  const long = `a${'é'.repeat(125)}.csv`
  const { read, move, copy, bin } = await homeWith(t, {
    'a.tar.gz': 'new',
    b: '',
    [long]: '',
    'to/a.tar.gz': 'old',
  })
  t.strictSame(await move(['a.tar.gz', 'b', 'c'], 'to'), ['FILE_EXISTS', 'to/b', 'FILE_NOT_FOUND'])
  t.strictSame(await copy(['a.tar.gz'], 'to', 'keepBoth'), ['to/a (2).tar.gz'])
  t.strictSame(await copy(['to/a.tar.gz'], 'to', 'replace'), ['to/a (3).tar.gz'])
  t.strictSame(await move(['to/a.tar.gz'], 'to', 'replace'), ['to/a.tar.gz'])
  t.strictSame(await copy([long], '.'), [`a${'é'.repeat(123)} (2).csv`])
  t.strictSame([read('to/a.tar.gz'), await bin()], ['old', []])
  t.strictSame(await move(['a.tar.gz'], 'to', 'replace'), ['to/a.tar.gz'])
  t.equal(read('to/a.tar.gz'), 'new')
  t.equal(readFileSync((await bin())[0]?.path ?? '', 'utf8'), 'old')
})

t.test('a folder cannot go into itself, also through a link', async (t) => {
  const { at, names, move, copy } = await homeWith(t, { 'a/a/file': '' })
  symlinkSync('a/a', at('link'))
  for (const relocate of [move, copy]) {
    for (const folder of ['a', 'a/a', 'link']) {
      t.strictSame(await relocate(['a'], folder), ['BAD_REQUEST'])
    }
    t.strictSame(await relocate(['a/a'], '.', 'replace'), ['BAD_REQUEST'])
  }
  t.strictSame([names('a'), names('a/a')], [['a'], ['file']])
})

t.test('a copy with a part that cannot be read leaves nothing', async (t) => {
  actAsOrdinaryUser(t)
  const { at, names, copy } = await homeWith(t, { 'a/1': '', 'a/2': '', 'b/1': '', 'to/x': '' })
  chmodSync(at('a/2'), 0)
  execFileSync('mkfifo', [at('b/pipe')])
  t.strictSame(await copy(['a', 'b'], 'to'), ['FILE_CLOSED', 'FILE_CLOSED'])
  t.strictSame(names('to'), ['x'])
})

t.test(
  'a move to another file system is complete or changes nothing',
  needs('mounts'),
  async (t) => {
    const large = 'x'.repeat(3 * MIB)
    const { at, read, names, move, copy } = await homeWith(t, {
      'small/deep/file': 'small',
      single: 'single',
      'large/1': large,
      'large/2': large,
    })
    mountSmallDisk(t, at('disk'))
    t.strictSame(await move(['small', 'single'], 'disk'), ['disk/small', 'disk/single'])
    t.strictSame([read('disk/small/deep/file'), read('disk/single')], ['small', 'single'])
    t.strictSame(names('.'), ['disk', 'large'])
    writeFileSync(at('disk/large'), 'old')
    t.strictSame(await move(['large'], 'disk', 'replace'), ['DISK_FULL'])
    t.strictSame(await copy(['large'], 'disk', 'keepBoth'), ['DISK_FULL'])
    t.strictSame(names('disk'), ['large', 'single', 'small'])
    t.strictSame([read('disk/large'), names('large')], ['old', ['1', '2']])
  },
)

t.test(
  'a mount point stays, and the file that it would replace too',
  needs('mounts'),
  async (t) => {
    const { at, read, names, move } = await homeWith(t, { 'to/disk': 'old' })
    mountSmallDisk(t, at('disk'))
    writeFileSync(at('disk/file'), 'kept')
    t.strictSame(await move(['disk'], 'to', 'replace'), ['FILE_CLOSED'])
    t.strictSame([names('to'), read('to/disk'), read('disk/file')], [['disk'], 'old', 'kept'])
  },
)

t.test('an upload that replaces a file can put it into the bin', async (t) => {
  const { home, at, read, upload, bin } = await homeWith(t, { a: 'old' })
  await upload({ id: 'one', folder: home, name: 'a', offset: 0, size: 3, replace: 'bin' }, 'new')
  const [old] = await bin()
  t.strictSame([read('a'), old?.from], ['new', at('a')])
  t.equal(readFileSync(old?.path ?? '', 'utf8'), 'old')
  t.notOk(existsSync(at('.atelier-upload-one')))
})

t.test('the filter finds both forms of an accented letter', async (t) => {
  const forms = ['Cafe\u0301 1', 'caf\u00e9 2']
  const { home, list } = await homeWith(
    t,
    Object.fromEntries([...forms, 'cafe'].map((name) => [name, ''])),
  )
  for (const filter of ['caf\u00e9', 'CAFE\u0301']) {
    const { entries } = await list(home, { filter })
    t.strictSame(
      entries.map(({ name }) => name),
      forms,
    )
  }
})
