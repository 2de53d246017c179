import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import {
  chmodSync,
  chownSync,
  linkSync,
  lstatSync,
  lutimesSync,
  readFileSync,
  renameSync,
  rmSync,
  type Stats,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'
import type { FileHandle } from 'node:fs/promises'
import { createServer } from 'node:net'
import t from 'tap'
import { TreeCopy } from '../../src/files/copy-tree.ts'
import { TestHome } from './fixtures.ts'
import { needs } from '../fixtures/needs.ts'

/** Writes the copy of an entry to `draft`. Its final name is `copy`. */
async function copyOf(home: TestHome, name: string, { isMove = false } = {}): Promise<TreeCopy> {
  const copy = new TreeCopy({ from: home.at(name), target: home.at('copy'), isMove })
  rmSync(home.at('draft'), { recursive: true, force: true })
  await copy.write(home.at('draft'))
  return copy
}

const SET_ACL = `import os, struct, sys
entries = (struct.pack("<HHi", tag, int(bits), 4711 if tag == 2 else -1) for tag, bits in zip((1, 2, 4, 16, 32), sys.argv[2:]))
os.setxattr(sys.argv[1], "system.posix_acl_access", struct.pack("<I", 2) + b"".join(entries))`

const modeOf = (path: string) => lstatSync(path).mode & 0o7777
const closed = (message: RegExp) => ({ code: 'FILE_CLOSED', message })

t.test('a copy gets the contents, permissions and times of its original', async (t) => {
  const tree = { 'b/run.sh': 'x', link: '-> none', 'empty/': '' }
  const home = new TestHome(t, { 'a/b/run.sh': 'x', 'a/link': '-> none', 'a/empty/': '' })
  const modes = { 'b/run.sh': 0o750, b: 0o510, '.': 0o770 }
  for (const [name, mode] of Object.entries(modes)) chmodSync(home.at(`a/${name}`), mode)
  for (const name of ['link', ...Object.keys(modes)]) lutimesSync(home.at(`a/${name}`), 1, 1000)
  const copy = await copyOf(home, 'a')
  t.equal(modeOf(home.at('draft/b')) & 0o707, 0o700, 'a draft can be deleted, and is not more open')
  renameSync(home.at('draft'), home.at('copy'))
  await copy.finish()
  for (const [name, mode] of Object.entries(modes)) t.equal(modeOf(home.at(`copy/${name}`)), mode)
  for (const name of ['link', ...Object.keys(modes)])
    t.equal(lstatSync(home.at(`copy/${name}`)).mtimeMs, 1_000_000, name)
  t.strictSame(home.tree('copy'), tree)
  for (const name of ['a/b', 'copy/b']) chmodSync(home.at(name), 0o700)
})

t.test('a copy is the same as that of cp -a', async (t) => {
  const home = new TestHome(t, { 'a/b/run.sh': 'x', 'a/link': '-> none', 'a/empty/': '' })
  const shell = (line: string) => execFileSync('sh', ['-ec', line], { cwd: home.path }).toString()
  shell(`cd a; : >nothing; chmod 751 b/run.sh; chmod 600 nothing; ln b/run.sh twice
    for size in 4096 131072 131073; do head -c $size /dev/urandom >$size; done
    find . -exec touch -h -d @1000.5 {} +; cp -a . ../plain`)
  const copy = await copyOf(home, 'a')
  renameSync(home.at('draft'), home.at('copy'))
  await copy.finish()
  const describe = (folder: string) =>
    shell(
      `cd ${folder}; { find . -printf '%p %y %m %g %n %T@ %l\\n'; find . -type f -exec cksum {} +; } | sort`,
    )
  t.equal(describe('copy'), describe('plain'))
})

t.test('a copy keeps holes, and hard links within the folder', async (t) => {
  const home = new TestHome(t, { 'a/sparse': 'x' })
  truncateSync(home.at('a/sparse'), 3_000_000)
  linkSync(home.at('a/sparse'), home.at('a/linked'))
  await copyOf(home, 'a')
  const { blocks } = lstatSync(home.at('a/sparse'))
  t.match(lstatSync(home.at('draft/linked')), { blocks, nlink: 2 })
  t.ok(readFileSync(home.at('draft/linked')).equals(readFileSync(home.at('a/sparse'))))
})

t.test('names and links keep bytes that are not UTF-8', async (t) => {
  const home = new TestHome(t, { 'a/': '' })
  const odd = (folder: string) => Buffer.from(`${home.at(folder)}/\xff`, 'latin1')
  writeFileSync(odd('a'), 'x')
  symlinkSync(Buffer.of(0xff), home.at('a/link'))
  await copyOf(home, 'a')
  for (const path of [odd('draft'), home.at('draft/link')]) t.equal(readFileSync(path, 'utf8'), 'x')
})

t.test('a program loses setuid, and a folder keeps the group that it inherits', async (t) => {
  const home = new TestHome(t, { 'a/program': '', 'a/link': '-> program' })
  chmodSync(home.at('a/program'), 0o4750)
  chmodSync(home.at('a'), 0o755)
  chmodSync(home.path, 0o2755)
  const copy = await copyOf(home, 'a')
  renameSync(home.at('draft'), home.at('copy'))
  await copy.finish()
  t.strictSame([modeOf(home.at('copy')), modeOf(home.at('copy/program'))], [0o2755, 0o750])
})

t.test('copies to a file system without permissions and times', async (t) => {
  const home = new TestHome(t, { 'a/file': 'x' })
  home.fail('chmod', /./, 'EPERM')
  home.fail('lutimes', /./, 'EPERM')
  const copy = await copyOf(home, 'a')
  renameSync(home.at('draft'), home.at('copy'))
  await copy.finish()
  t.strictSame(home.tree('copy'), { file: 'x' })
})

t.test('leaves out a socket in a folder, and refuses to copy one alone', async (t) => {
  const home = new TestHome(t, { 'a/file': 'x' })
  const server = createServer().listen(home.at('a/socket'))
  t.teardown(() => void server.close())
  await once(server, 'listening')
  await copyOf(home, 'a')
  t.strictSame(home.tree('draft'), { file: 'x' })
  await t.rejects(copyOf(home, 'a/socket'), closed(/a\/socket is not a file, folder or link/))
})

t.test('an error names the original if it is closed, and else the final path', async (t) => {
  const home = new TestHome(t, { 'a/secret': '', 'b/large': '' })
  chmodSync(home.at('a/secret'), 0o200)
  home.fail('copyFile', /large/, 'ENOSPC')
  await t.rejects(copyOf(home, 'a'), closed(/not allowed .*\/a\/secret\.$/))
  await t.rejects(copyOf(home, 'b'), { code: 'DISK_FULL', message: /\/copy\/large is full/ })
})

t.test('only a move needs an original that can be deleted', async (t) => {
  const home = new TestHome(t, { 'a/fixed/file': '1', 'b/disk/file': '2' })
  chmodSync(home.at('a/fixed'), 0o500)
  home.mount('b/disk')
  for (const name of ['a', 'b']) await t.resolves(copyOf(home, name))
  await t.rejects(copyOf(home, 'a', { isMove: true }), closed(/not allowed .*\/a\/fixed\.$/))
  await t.rejects(copyOf(home, 'b', { isMove: true }), closed(/is mounted at .*\/b\/disk,/))
  chmodSync(home.at('a/fixed'), 0o700)
})

t.test('moves a file with another device than its folder, as in an overlay', async (t) => {
  const home = new TestHome(t, { 'a/file': '1' })
  home.around('stat', /file/, async (call) => Object.assign((await call()) as Stats, { dev: 7 }))
  await copyOf(home, 'a', { isMove: true })
  t.strictSame(home.tree('draft'), { file: '1' })
})

t.test('only a move waits until its files have reached the disk', async (t) => {
  const home = new TestHome(t, { 'a/1': '', 'a/2': '' })
  const synced: FileHandle[] = []
  home.around('open', /^draft/, async (call) => {
    const file = (await call()) as FileHandle
    return Object.assign(file, { sync: async () => void synced.push(file) })
  })
  await copyOf(home, 'a')
  t.equal(synced.length, 0)
  await copyOf(home, 'a', { isMove: true })
  t.strictSame(
    synced.map(({ fd }) => fd),
    [-1, -1],
    'both are closed',
  )
})

t.test('notices a change of the original that keeps its size and its date', async (t) => {
  const home = new TestHome(t, { 'a/data': 'old' })
  const file = home.at('a/data')
  lutimesSync(file, 1000, 1000)
  const { ctimeMs } = lstatSync(file)
  const copy = await copyOf(home, 'a')
  await t.resolves(copy.requireUnchanged())
  // The clock of a file system advances in steps.
  do {
    writeFileSync(file, 'new')
    lutimesSync(file, 1000, 1000)
  } while (lstatSync(file).ctimeMs === ctimeMs)
  await t.rejects(copy.requireUnchanged(), closed(/a\/data changed during the move/))
})

t.test('notices a longer or missing original within one step of the clock', async (t) => {
  const home = new TestHome(t, { log: '1' })
  for (const operation of ['stat', 'lstat'] as const)
    home.around(operation, /./, async (call) =>
      Object.assign((await call()) as Stats, { ctimeMs: 1 }),
    )
  const copy = await copyOf(home, 'log')
  home.write({ log: '12' })
  await t.rejects(copy.requireUnchanged(), closed(/log changed during the move/))
  rmSync(home.at('log'))
  await t.rejects(copy.requireUnchanged(), closed(/log changed during the move/))
})

t.test('a copy without the ACL of its original gives nobody more rights', async (t) => {
  const home = new TestHome(t, { 'a/shared': 'x', 'a/denied': 'x', 'a/of-group': 'x' })
  // The entries are those of the owner, a named user, the group, the mask and all others.
  const setAcl = (name: string, ...bits: readonly number[]) =>
    execFileSync('python3', ['-c', SET_ACL, home.at(name), ...bits.map(String)])
  setAcl('a', 7, 7, 0, 7, 0)
  setAcl('a/shared', 6, 6, 0, 6, 0)
  setAcl('a/denied', 6, 0, 4, 4, 4)
  setAcl('a/of-group', 6, 6, 4, 6, 0)
  const copy = await copyOf(home, 'a')
  renameSync(home.at('draft'), home.at('copy'))
  await copy.finish()
  t.strictSame(
    ['.', 'shared', 'denied', 'of-group'].map((name) => modeOf(home.at(`copy/${name}`))),
    [0o700, 0o600, 0o600, 0o640],
  )
  t.equal(readFileSync(home.at('copy/shared'), 'utf8'), 'x')
})

t.test('a copy gives the rights of a group to no other group', needs('accounts'), async (t) => {
  const LAB = 4711
  const home = new TestHome(t, { 'a/data': 'x', 'a/public': 'x' })
  for (const [name, mode] of Object.entries({ a: 0o770, 'a/data': 0o660, 'a/public': 0o664 })) {
    chownSync(home.at(name), -1, LAB)
    chmodSync(home.at(name), mode)
  }
  const accessOf = async (target: string, crossing = {}) => {
    const deps = { from: home.at('a'), target: home.at(target), isMove: false, ...crossing }
    const copy = new TreeCopy(deps)
    await copy.write(home.at(target))
    await copy.finish()
    const paths = ['.', 'data', 'public'].map((name) => home.at(`${target}/${name}`))
    return paths.map((path) => [lstatSync(path).gid === LAB, modeOf(path)])
  }
  t.strictSame(
    await accessOf('kept'),
    [
      [true, 0o770],
      [true, 0o660],
      [true, 0o664],
    ],
    'as with mv',
  )
  const leaves = { top: home.at('a'), others: 0 }
  t.strictSame(await accessOf('left', { leaves }), [
    [false, 0o700],
    [false, 0o600],
    [false, 0o644],
  ])
})
