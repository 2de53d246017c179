import { execFileSync } from 'node:child_process'
import {
  chmodSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { VersionStore } from '../../../src/files/versions/store.ts'
import type { Call } from '../../../src/ides/rstudio/front/calls.ts'
import { requestWholeText, checkSave } from '../../../src/ides/rstudio/front/checked-save.ts'
import { shareUpload } from '../../../src/ides/rstudio/front/shared-upload.ts'
import { History } from '../../../src/ides/versions/history.ts'
import { needs } from '../../fixtures/needs.ts'

const TEXT = 'größe <- 1\nx <- 2\n'

/** The rest of a call in a session without earlier versions, about whose documents R knows nothing. */
const PLAIN = {
  history: new History({ home: '/nonexistent', maxBytes: 0 }),
  log: () => {},
  request: async () => ({}),
}

const withHistory = (home: string) => ({ history: new History({ home, maxBytes: 2 ** 20 }) })

/** Saves `TEXT` with an R that writes these bytes. Returns the error that the page gets. */
async function save(
  home: string,
  written: string | Buffer,
  more: Partial<Call> = {},
): Promise<string | undefined> {
  const send = async () => {
    writeFileSync(join(home, 'a.R'), written)
    return true
  }
  const params = ['id', '~/a.R', null, null, '', [], TEXT, true]
  return (await checkSave({ ...PLAIN, params, home, send, ...more }))?.error?.message
}

t.test('a save that R has cut off is an error, and another encoding is not', async (t) => {
  const home = t.testdir()
  for (const whole of [
    Buffer.from(TEXT),
    Buffer.from(TEXT, 'latin1'),
    Buffer.from(TEXT.replaceAll('\n', '\r\n')),
  ]) {
    t.equal(await save(home, whole), undefined)
    t.match(await save(home, whole.subarray(0, -2)), 'The file is incomplete')
  }
  t.strictSame(readdirSync(home), ['a.R'])
})

t.test('R gets no save for which the disk has no room', needs('mounts'), async (t) => {
  const home = t.testdir()
  execFileSync('mount', ['-t', 'tmpfs', '-o', 'nr_blocks=1', 'tmpfs', home])
  try {
    writeFileSync(join(home, 'a.R'), 'old')
    t.match(await save(home, ''), 'the file was not changed')
    t.strictSame([readdirSync(home), statSync(join(home, 'a.R')).size], [['a.R'], 3])
  } finally {
    execFileSync('umount', [home])
  }
})

t.test('R gets no save of a file that has changed since its editor read it', async (t) => {
  const home = t.testdir({ 'a.R': '', 'b.R': '', 'link.R': t.fixture('symlink', 'a.R') })
  for (const [path, lastKnownWriteTime, content, isRefused] of [
    ['~/a.R', 1000, 'read', false],
    ['~/a.R', 999, 'theirs', true],
    ['~/a.R', 1001, 'restored', true],
    ['~/link.R', 999, 'theirs', true],
    ['~/a.R', 999, TEXT, false],
    ['~/b.R', 999, 'replaced with Save As', false],
    [null, null, 'replaced with a new script', false],
  ] as const) {
    writeFileSync(join(home, 'a.R'), content)
    utimesSync(join(home, 'a.R'), 1000.5, 1000.5)
    const request = async () => ({ result: { path, lastKnownWriteTime } })
    const error = await save(home, TEXT, { request })
    t.strictSame(
      [error?.startsWith('The file has changed'), readFileSync(join(home, 'a.R'), 'utf8')],
      isRefused ? [true, content] : [undefined, TEXT],
    )
  }
})

t.test(
  'a save keeps what it replaces as a private version, unless that is turned off',
  async (t) => {
    const home = t.testdir({ 'a.R': 'old' })
    const store = new VersionStore({ home })
    await save(home, TEXT, withHistory(home))
    await save(home, TEXT, withHistory(home))
    writeFileSync(store.offMark, '')
    writeFileSync(join(home, 'a.R'), 'other')
    await save(home, TEXT, withHistory(home))
    const versions = await store.list(join(home, 'a.R'))
    t.strictSame(
      versions.map(({ path }) => [readFileSync(path, 'utf8'), statSync(path).mode & 0o777]),
      [['old', 0o600]],
    )
  },
)

t.test('earlier versions make room for a save', needs('mounts'), async (t) => {
  const home = t.testdir()
  execFileSync('mount', ['-t', 'tmpfs', '-o', 'nr_blocks=32', 'tmpfs', home])
  try {
    writeFileSync(join(home, 'a.R'), 'old')
    await save(home, TEXT, withHistory(home))
    t.throws(() => writeFileSync(join(home, 'large'), Buffer.alloc(2 ** 20)), { code: 'ENOSPC' })
    t.equal(await save(home, TEXT, withHistory(home)), undefined)
  } finally {
    execFileSync('umount', [home])
  }
})

t.test('only a save into a file needs the whole text', async (t) => {
  const ask = (path: string | null) =>
    requestWholeText({ ...PLAIN, params: ['id', path], home: '', send: async () => true })
  t.strictSame([await ask('~/a.R'), await ask(null)], [{ result: null }, undefined])
})

t.test(
  'an upload opens to colleagues only in their folder, and never through a link',
  async (t) => {
    const top = t.testdir({ home: { own: { a: '' } }, folder: { a: '', inner: { a: '' } } })
    symlinkSync('../home/own', join(top, 'folder/link'))
    symlinkSync('../home/own/a', join(top, 'folder/b'))
    for (const [folder, mode, filename, expected] of [
      ['folder', 0o770, 'a', 0o664],
      ['folder/inner', 0o775, 'a', 0o664],
      ['folder', 0o2775, 'a', 0o664],
      ['folder', 0o775, 'a', 0o644],
      ['folder', 0o750, 'a', 0o644],
      ['folder', 0o1770, 'a', 0o644],
      ['home/own', 0o2770, 'a', 0o644],
      ['folder', 0o770, 'b', 0o644],
      ['folder', 0o770, 'link/a', 0o644],
      ['folder', 0o770, '../home/own/a', 0o644],
    ] as const) {
      const targetDirectory = join(top, folder)
      const file = join(targetDirectory, filename)
      chmodSync(targetDirectory, mode)
      chmodSync(file, 0o644)
      await shareUpload({
        ...PLAIN,
        params: [{ filename, targetDirectory }, true],
        home: join(top, 'home'),
        send: async () => true,
      })
      t.equal(
        statSync(file).mode & 0o777,
        expected,
        `${filename} in ${folder}, ${mode.toString(8)}`,
      )
    }
  },
)
