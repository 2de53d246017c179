import {
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  statSync,
  watch,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import t, { type Test } from 'tap'
import { movedResponse } from '../../../src/api/files/file-json.ts'
import type { SmallUploads } from '../../../src/files/protocol.ts'
import { needs } from '../../fixtures/needs.ts'
import { until } from '../../fixtures/until.ts'
import { fillDisk, mountSmallDisk, testFiles } from './fixtures.ts'

const modifiedAt = 1_000_000_000_000

async function setUp(t: Test) {
  const files = await testFiles(t)
  /** Returns the error code for each file. `change` damages the request. */
  const send = async (
    contents: Record<string, string>,
    query: Partial<SmallUploads> = {},
    change = (pack: string) => pack,
  ) => {
    const head = Object.entries(contents).map(([name, { length }]) => ({
      name,
      size: length,
      modifiedAt,
    }))
    const pack = `${JSON.stringify({ files: head })}\n${Object.values(contents).join('')}`
    const results = await files.servers.request('ada', movedResponse.shape.items, {
      operation: 'upload-files',
      ask: { folder: files.home, replace: false, ...query },
      body: Readable.from([Buffer.from(change(pack))]),
    })
    return results.map(({ code }) => code)
  }
  return { ...files, send, read: (name: string) => readFileSync(join(files.home, name), 'utf8') }
}

t.test('small files arrive with their folders and times, each with its own result', async (t) => {
  const { home, send, read } = await setUp(t)
  writeFileSync(join(home, 'taken'), 'old')
  t.strictSame(await send({ 'a/b/c': 'one', taken: 'new', empty: '', '../out': 'x', d: 'two' }), [
    null,
    'FILE_EXISTS',
    null,
    'BAD_REQUEST',
    null,
  ])
  t.strictSame(['a/b/c', 'taken', 'empty', 'd'].map(read), ['one', 'old', '', 'two'])
  t.equal(statSync(join(home, 'd')).mtimeMs, modifiedAt)
  t.strictSame(readdirSync(home), ['a', 'd', 'empty', 'taken'])
})

t.test('a repeated request succeeds only for the same content', async (t) => {
  const { send, read } = await setUp(t)
  await send({ same: 'one', other: 'two' })
  t.strictSame(await send({ same: 'one', other: 'six' }), [null, 'FILE_EXISTS'])
  t.equal(read('other'), 'two')
})

t.test('a repeated request removes the draft that a killed file server has left', async (t) => {
  const { home, send, read } = await setUp(t)
  const names = new Set<string | null>()
  const watcher = watch(home, (_, name) => names.add(name))
  await send({ a: 'one' })
  const draft = await until(() => [...names].find((name) => name?.startsWith('.atelier-upload-')))
  watcher.close()
  renameSync(join(home, 'a'), join(home, draft ?? ''))
  t.strictSame(await send({ a: 'one' }), [null])
  t.strictSame([readdirSync(home), read('a')], [['a'], 'one'])
})

t.test('a replaced file goes to the bin, and a folder is never replaced', async (t) => {
  const { home, send, read, bin } = await setUp(t)
  writeFileSync(join(home, 'file'), 'old')
  mkdirSync(join(home, 'folder'))
  t.strictSame(await send({ file: 'new', folder: 'x' }, { replace: 'bin' }), [null, 'BAD_REQUEST'])
  t.equal(read('file'), 'new')
  t.strictSame(
    (await bin()).map(({ path }) => readFileSync(path, 'utf8')),
    ['old'],
  )
})

t.test('a request with too few or too many bytes stores nothing', async (t) => {
  const { home, send } = await setUp(t)
  for (const change of [(pack: string) => pack.slice(0, -1), (pack: string) => `${pack}x`])
    await t.rejects(send({ a: 'one', b: 'two' }, {}, change), { code: 'BAD_REQUEST' })
  t.strictSame(readdirSync(home), [])
})

t.test('a full disk keeps the file that was to be replaced', needs('mounts'), async (t) => {
  const { home, send, read } = await setUp(t)
  const folder = join(home, 'small')
  mountSmallDisk(t, folder)
  writeFileSync(join(folder, 'a'), 'old')
  fillDisk(join(folder, 'full'))
  t.strictSame(await send({ a: 'new' }, { folder, replace: true }), ['DISK_FULL'])
  t.equal(read('small/a'), 'old')
  t.strictSame(readdirSync(folder).toSorted(), ['a', 'full'])
})
