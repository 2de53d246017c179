import { execFileSync } from 'node:child_process'
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { PassThrough } from 'node:stream'
import { unzipSync } from 'fflate'
import t from 'tap'
import { parseRange } from '../../../src/files/file-content.ts'
import { problemWith } from '../../../src/files/problems.ts'
import { needs } from '../../fixtures/needs.ts'
import { actAsOrdinaryUser } from '../../fixtures/ordinary-user.ts'
import { until } from '../../fixtures/until.ts'
import { bytesOf, fillDisk, mountSmallDisk, testFiles } from './fixtures.ts'

const MIB = 1024 * 1024

t.test('an upload in parts appears under its name only when it is complete', async (t) => {
  const { home, upload, list } = await testFiles(t)
  const part = { id: 'abcdefgh', folder: home, name: 'new/data.bin', size: 10, replace: false }
  t.strictSame(await upload({ ...part, offset: 0 }, 'hello'), { offset: 5, path: null })
  t.strictSame((await list(join(home, 'new'), { hidden: false })).entries, [])
  await t.rejects(upload({ ...part, offset: 7 }, 'xxx'), {
    code: 'UPLOAD_OFFSET',
    message: /5 bytes/,
  })
  const path = join(home, 'new/data.bin')
  const modifiedAt = 1_000_000_000_000
  t.strictSame(await upload({ ...part, offset: 5, modifiedAt }, 'world'), { offset: 10, path })
  t.equal(readFileSync(path, 'utf8'), 'helloworld')
  t.equal(statSync(path).mtimeMs, modifiedAt)
  t.strictSame(readdirSync(join(home, 'new')), ['data.bin'])
  await t.rejects(upload({ ...part, offset: 0 }, 'helloworld'), { code: 'FILE_EXISTS' })
  await t.rejects(upload({ ...part, name: 'x', size: 3, offset: 0 }, 'four'), {
    code: 'BAD_REQUEST',
  })
  t.match(await upload({ ...part, name: 'none', size: 0, offset: 0 }, ''), {
    path: join(home, 'none'),
  })
})

t.test('an upload continues after its connection or its server is gone', async (t) => {
  const { home, upload, request, kill } = await testFiles(t)
  const data = Buffer.alloc(20 * MIB, 'atelier')
  const part = { id: 'abcdefgh', folder: home, name: 'large', size: data.length, replace: false }
  const partial = join(home, '.atelier-upload-abcdefgh')
  const body = new PassThrough()
  const broken = upload({ ...part, offset: 0 }, body).catch(() => 'broken')
  body.write(data.subarray(0, 9 * MIB))
  await until(() => existsSync(partial) && statSync(partial).size === 9 * MIB)
  const state = await request<{ offset: number }>('upload-state', part)
  t.equal(state.offset, 9 * MIB, 'nothing is sent again')
  t.equal(await broken, 'broken')
  await upload({ ...part, offset: state.offset }, data.subarray(state.offset, 18 * MIB))
  kill()
  const { offset } = await until(() =>
    request<{ offset: number }>('upload-state', part).catch(() => undefined),
  )
  t.equal(
    offset,
    16 * MIB,
    'another server continues where the data has certainly reached the disk',
  )
  await upload({ ...part, offset }, data.subarray(offset))
  t.ok(readFileSync(join(home, 'large')).equals(data))
})

t.test(
  'a cancelled upload leaves nothing, and an abandoned one is removed after a week',
  async (t) => {
    const { home, upload, request } = await testFiles(t)
    const part = { id: 'abcdefgh', folder: home, name: 'x', size: 9, offset: 0, replace: false }
    writeFileSync(join(home, '.atelier-upload-old'), '')
    utimesSync(join(home, '.atelier-upload-old'), 1, 1)
    await upload(part, 'some')
    t.strictSame(readdirSync(home), ['.atelier-upload-abcdefgh'])
    await request('cancel-upload', part)
    t.strictSame(readdirSync(home), [])
  },
)

t.test('replacing a file keeps its permissions, and follows a link to it', async (t) => {
  const { home, upload } = await testFiles(t)
  mkdirSync(join(home, 'bin'))
  writeFileSync(join(home, 'bin/run'), 'old', { mode: 0o700 })
  symlinkSync('bin/run', join(home, 'run'))
  const part = { id: 'abcdefgh', folder: home, name: 'run', size: 3, offset: 0, replace: true }
  t.match(await upload(part, 'new'), { path: join(home, 'bin/run') })
  t.equal(readFileSync(join(home, 'run'), 'utf8'), 'new')
  t.equal(statSync(join(home, 'bin/run')).mode & 0o777, 0o700)
})

t.test('an upload that does not fit is refused before it is sent', needs('mounts'), async (t) => {
  const { home, upload } = await testFiles(t)
  const small = join(home, 'small')
  mountSmallDisk(t, small)
  const body = new PassThrough()
  body.write('the rest is never sent')
  const part = {
    id: 'abcdefgh',
    folder: small,
    name: 'x',
    size: 5 * MIB,
    offset: 0,
    replace: false,
  }
  await t.rejects(upload(part, body), { code: 'DISK_FULL', message: /does not fit/ })
  t.strictSame(readdirSync(small), [])
  t.match(problemWith('/x', 'write', Object.assign(new Error(), { errno: -122 })).message, /quota/)
})

t.test('an upload to a full disk fails, and leaves nothing', needs('mounts'), async (t) => {
  const { home, upload } = await testFiles(t)
  const small = join(home, 'small')
  mountSmallDisk(t, small)
  fillDisk(join(small, 'other'))
  const part = { id: 'abcdefgh', folder: small, name: 'x', size: 9, offset: 0, replace: false }
  await t.rejects(upload(part, 'some text'), { code: 'DISK_FULL', message: /\/small\/x is full\./ })
  t.strictSame(readdirSync(small), ['other'])
  rmSync(join(small, 'other'))
  t.match(await upload(part, 'some text'), { path: join(small, 'x') })
})

t.test('a download continues with Range, unless the file has changed', async (t) => {
  const { home, open } = await testFiles(t)
  const path = join(home, 'x')
  writeFileSync(path, '0123456789')
  const read = async (ask: object = {}) => {
    const { statusCode, headers, body } = await open('ada', {
      operation: 'read',
      ask: { path, ...ask },
    })
    return { status: statusCode, headers, text: (await bytesOf(body)).toString() }
  }
  const { headers, text } = await read()
  t.equal(text, '0123456789')
  const ifRange = headers['etag']
  t.match(await read({ range: 'bytes=4-', ifRange }), {
    status: 206,
    text: '456789',
    headers: { 'content-range': 'bytes 4-9/10' },
  })
  t.match(await read({ range: 'bytes=10-' }), { status: 416, text: '' })
  writeFileSync(path, 'something else')
  t.match(await read({ range: 'bytes=4-', ifRange }), { status: 200, text: 'something else' })
  writeFileSync(path, '')
  t.match(await read(), { status: 200, text: '' })
  await t.rejects(read({ path: home }), { code: 'FILE_CLOSED', message: /is a folder,/ })
  await t.rejects(read({ path: '/dev/zero' }), { code: 'FILE_CLOSED', message: /is a device,/ })
})

t.test('ranges follow RFC 9110', async (t) => {
  t.strictSame(parseRange('bytes=0-0', 10), { from: 0, to: 1 })
  t.strictSame(parseRange('bytes=-3', 10), { from: 7, to: 10 })
  t.strictSame(parseRange('bytes=-30', 10), { from: 0, to: 10 })
  t.strictSame(parseRange('bytes=5-99', 10), { from: 5, to: 10 })
  t.equal(parseRange('bytes=-0', 10), 'outside')
  for (const other of [undefined, 'bytes=1-2,4-5', 'bytes=5-1', 'lines=1-2', 'bytes=-']) {
    t.equal(parseRange(other, 10), undefined, other ?? 'none')
  }
})

t.test('a folder is downloaded as a ZIP archive that other programs can read', async (t) => {
  const { home, open } = await testFiles(t)
  const folder = join(home, 'data')
  mkdirSync(join(folder, 'empty'), { recursive: true })
  const large = Buffer.alloc(3 * MIB, 'measured, ')
  writeFileSync(join(folder, 'large.csv'), large)
  writeFileSync(join(folder, 'ünï.txt'), 'text')
  writeFileSync(join(folder, 'run.sh'), 'true', { mode: 0o755 })
  symlinkSync('large.csv', join(folder, 'link.csv'))
  symlinkSync('..', join(folder, 'circle'))
  writeFileSync(Buffer.concat([Buffer.from(`${folder}/odd`), Buffer.from([0xff])]), 'odd')
  execFileSync('mkfifo', [join(folder, 'pipe')])
  const { body } = await open('ada', { operation: 'archive', ask: { path: folder } })
  const archive = join(home, 'data.zip')
  writeFileSync(archive, await bytesOf(body))
  t.ok(large.equals(unzipSync(readFileSync(archive))['data/link.csv'] ?? Buffer.alloc(0)))
  const test =
    'import sys, zipfile; z = zipfile.ZipFile(sys.argv[1]); assert z.testzip() is None; print(len(z.namelist()), oct(z.getinfo("data/run.sh").external_attr >> 16))'
  t.equal(execFileSync('python3', ['-c', test, archive], { encoding: 'utf8' }).trim(), '8 0o100755')
  t.ok(statSync(archive).size < MIB)
})

t.test('an archive says which files it lacks', async (t) => {
  actAsOrdinaryUser(t)
  const { home, open } = await testFiles(t)
  mkdirSync(join(home, 'data'))
  writeFileSync(join(home, 'data/secret'), '')
  chmodSync(join(home, 'data/secret'), 0)
  const { body } = await open('ada', { operation: 'archive', ask: { path: join(home, 'data') } })
  const files = Object.entries(unzipSync(await bytesOf(body)))
  const [, note = []] = files.find(([name]) => name.startsWith('data/NOT')) ?? []
  t.match(Buffer.from(note).toString(), /not allowed to read .*secret/)
})
