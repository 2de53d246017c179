import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { chmod, readFile, readdir, stat, symlink, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import { Ides } from '../../../src/ides/ides.ts'
import { installIde } from '../../../src/ides/install/install-ide.ts'
import { readInstallState, writeInstallState } from '../../../src/ides/install/state.ts'
import { readStat } from '../../../src/launcher/plugins/kit/processes.ts'
import { compiled } from '../../fixtures/compiled.ts'
import { silent } from '../../fixtures/silent-log.ts'
import { until } from '../../fixtures/until.ts'
import { options, plans } from '../fixtures/build.ts'

const status = async (directory: string) => {
  const all = await new Ides({ directory, path: '', log: silent }).list()
  return all.find(({ name }) => name === 'vscode')
}

const builds = async (directory: string) =>
  (await readdir(directory)).filter((name) => name.startsWith('.vscode-'))

/** Waits until a step has written its process ID to the file, and returns the ID. */
const pidIn = (file: string) =>
  until(async () => Number(await readFile(file, 'utf8').catch(() => '')) || undefined)

/** Starts an installer in a separate process. */
function startInstaller(t: Test, directory: string, script: string) {
  const file = compiled(new URL('../fixtures/install.ts', import.meta.url))
  const child = spawn(process.execPath, [...process.execArgv, file, directory, script], {
    stdio: 'ignore',
  })
  const gone = once(child, 'exit')
  t.teardown(async () => {
    child.kill('SIGKILL')
    await gone
  })
  return { child, gone }
}

t.test('all accounts can read a finished installation', async (t) => {
  const directory = join(t.testdir(), 'new', 'ides')
  const before = process.umask(0o077)
  t.teardown(() => process.umask(before))
  const told: number[] = []
  const report = ({ percent }: { percent: number }) => told.push(percent)
  await installIde(options(directory, { report }), plans('mkdir d && echo x > d/file'))
  t.equal((await stat(join(directory, 'vscode/d/file'))).mode & 0o777, 0o644)
  t.equal((await stat(join(directory, 'vscode/d'))).mode & 0o777, 0o755)
  t.match(await status(directory), { state: 'installed', version: 'test', mend: null })
  t.ok(told.length > 0 && told.every((percent) => percent < 100))
})

t.test('installs again only if the recipe has changed', async (t) => {
  const directory = t.testdir()
  await installIde(options(directory), plans('true', 'old'))
  const [old = ''] = await builds(directory)
  await installIde(options(directory), plans('false', 'old'))
  t.strictSame(await builds(directory), [old])
  await installIde(options(directory), plans('true', 'new'))
  t.match(await status(directory), { state: 'installed', version: 'new' })
  t.ok(
    (await builds(directory)).includes(old),
    'keeps the previous build, because sessions may still use it',
  )
  await installIde(options(directory), plans('true', 'newest'))
  t.notOk((await builds(directory)).includes(old))
})

t.test('a failed installation reports the reason and leaves no files behind', async (t) => {
  const directory = t.testdir()
  const failing = installIde(options(directory), plans('echo half > half; echo ENOSPC; exit 3'))
  await t.rejects(failing, { name: 'InstallError', message: 'The disk is full.' })
  t.strictSame(await builds(directory), [])
  t.match(await status(directory), {
    state: 'failed',
    message: 'The disk is full.',
    mend: 'npm run atelier -- ide install vscode',
  })
  await installIde(options(directory), plans('test ! -e half'))
  t.match(await status(directory), { state: 'installed' })
})

t.test('an update builds only if a newer version exists', async (t) => {
  const directory = t.testdir()
  const update = options(directory, { update: true })
  t.equal(await installIde(update, plans('echo 1 > made')), 'installed')
  const made = () => readFile(join(directory, 'vscode/made'), 'utf8')
  t.equal(await installIde(update, plans('echo 2 > made')), 'already up to date')
  t.equal(await made(), '1\n')
  t.equal(
    await installIde(options(directory), plans('false', 'test', 'false')),
    'already installed',
  )
  t.equal(await installIde(update, plans('echo 3 > made', 'test', 'false')), 'installed')
  t.equal(await made(), '3\n')
  await t.rejects(installIde(update, plans('echo 4 > made; false', 'test', 'false')))
  t.equal(await made(), '3\n', 'a failed update keeps the previous build')
})

t.test('keeps a build until the programs that run from it have ended', async (t) => {
  const directory = t.testdir()
  const update = options(directory, { update: true })
  const install = () => installIde(update, plans('cp /bin/sleep .', 'test', 'false'))
  await install()
  const [first = ''] = await builds(directory)
  const session = spawn(join(directory, first, 'sleep'), ['600'])
  const ended = once(session, 'exit')
  t.teardown(() => session.kill())
  for (const _ of [1, 2, 3]) await install()
  t.ok((await builds(directory)).includes(first))
  t.equal((await builds(directory)).length, 3, 'removes older unused builds')
  session.kill()
  await ended
  await install()
  t.notOk((await builds(directory)).includes(first))
})

t.test('does not update an IDE that is linked from another folder', async (t) => {
  const directory = t.testdir({ shared: {}, own: {} })
  const [shared, own] = [join(directory, 'shared'), join(directory, 'own')]
  await installIde(options(shared), plans('true', 'theirs'))
  await symlink(join(shared, 'vscode'), join(own, 'vscode'))
  const outcome = await installIde(options(own, { update: true }), plans('true', 'ours', 'false'))
  t.match(outcome, /^linked from .*\/shared\/\.vscode-\w+; update it there$/)
  t.match(await status(own), { state: 'installed', version: 'theirs' })
})

t.test('a failed installation keeps the previous version', async (t) => {
  const directory = t.testdir()
  await installIde(options(directory), plans('true', 'old'))
  await t.rejects(installIde(options(directory), plans('false', 'new')))
  t.match(await status(directory), { state: 'installed', version: 'old' })
})

t.test('a build that fails its trial does not become current', async (t) => {
  const directory = t.testdir()
  await installIde(options(directory), plans('true', 'old'))
  await t.rejects(installIde(options(directory), plans('touch broken', 'new')), {
    message: 'The new build failed when the installer tried it, so sessions do not get it.',
    mend: /^Read the end of vscode\.log in ides\.directory/,
  })
  t.match(await status(directory), { state: 'installed', version: 'old' })
  t.equal((await builds(directory)).length, 1)
  t.match(await readFile(join(directory, 'vscode.log'), 'utf8'), /test ended with 1\n$/)
})

t.test('an aborted installation ends its processes and removes its files', async (t) => {
  const directory = t.testdir()
  const file = join(directory, 'grandchild')
  const stop = new AbortController()
  const running = installIde(
    options(directory, { signal: stop.signal }),
    plans(`sleep 600 & echo $! > ${file}; wait`),
  )
  const pid = await pidIn(file)
  stop.abort()
  await t.rejects(running, { message: 'The installation was stopped.' })
  await until(async () => readStat(pid) === undefined)
  t.strictSame(await builds(directory), [])
  t.match(await status(directory), { state: 'failed' })
})

t.test(
  'an installation counts as interrupted if its installer was killed, and can be repeated',
  async (t) => {
    const directory = t.testdir()
    const file = join(directory, 'pid')
    const { child, gone } = startInstaller(t, directory, `echo $$ > ${file}; exec sleep 600`)
    const pid = await pidIn(file)
    // The installer writes its state while the command runs, so the state may appear later than the process ID.
    await until(async () => (await status(directory))?.step === 'Working')
    t.match(await status(directory), { state: 'installing', mend: null })
    child.kill('SIGKILL')
    await gone
    process.kill(pid)
    // Pretend that the last report is more than a minute old.
    const noted = join(directory, 'vscode.state.json')
    const state = await until(() => readInstallState(noted))
    writeInstallState(noted, { ...state, time: '2026-11-23T12:00:00Z' })
    t.match(await status(directory), {
      state: 'failed',
      message: 'Its installation was interrupted.',
      mend: 'npm run atelier -- ide install vscode',
    })
    await installIde(options(directory), plans('true'))
    t.equal((await builds(directory)).length, 1)
    t.match(await status(directory), { state: 'installed' })
  },
)

t.test('a second installer waits for the first one and reports its success', async (t) => {
  const directory = t.testdir()
  const pid = join(directory, 'pid')
  const go = join(directory, 'go')
  const script = `echo $$ > ${pid}; while ! test -e ${go}; do sleep 0.05; done`
  const first = installIde(options(directory), plans(script))
  await pidIn(pid)
  const followed: string[] = []
  const report = ({ step }: { step: string }) => followed.push(step)
  const second = installIde(options(directory, { report }), plans('false'))
  await until(() => followed.includes('Working'))
  await t.resolves(
    installIde(options(directory, { ide: 'jupyterlab' }), plans('true')),
    'the installation of another IDE does not wait',
  )
  await writeFile(go, '')
  await Promise.all([first, second])
  t.equal((await builds(directory)).length, 1)
})

t.test('a second installer reports the failure of the first one and does not retry', async (t) => {
  const directory = t.testdir()
  const pid = join(directory, 'pid')
  const go = join(directory, 'go')
  const script = `echo $$ > ${pid}; while ! test -e ${go}; do sleep 0.05; done; echo ENOSPC; false`
  const first = installIde(options(directory), plans(script))
  await pidIn(pid)
  const followed: string[] = []
  const report = ({ step }: { step: string }) => followed.push(step)
  const second = installIde(options(directory, { report }), plans('true'))
  await until(() => followed.includes('Working'))
  await writeFile(go, '')
  const message = 'The disk is full.'
  await Promise.all([t.rejects(first, { message }), t.rejects(second, { message })])
})

t.test('a second installer takes over if the first one is killed', async (t) => {
  const directory = t.testdir()
  const file = join(directory, 'pid')
  const { child } = startInstaller(t, directory, `echo $$ > ${file}; exec sleep 600`)
  const pid = await pidIn(file)
  const followed: string[] = []
  const report = ({ step }: { step: string }) => followed.push(step)
  const second = installIde(options(directory, { report }), plans('true'))
  await until(() => followed.length > 0)
  child.kill('SIGKILL')
  process.kill(pid)
  await second
  t.match(await status(directory), { state: 'installed' })
})

t.test('root cannot install into a folder that session accounts cannot access', async (t) => {
  const directory = t.testdir({ closed: {} })
  await chmod(join(directory, 'closed'), 0o700)
  const inside = join(directory, 'closed', 'ides')
  await t.rejects(installIde(options(inside, { root: true }), plans('true')), {
    message: 'The accounts of sessions cannot access the folder for IDEs.',
  })
})
