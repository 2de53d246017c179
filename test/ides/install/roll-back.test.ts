import { readdir, symlink } from 'node:fs/promises'
import { join } from 'node:path'
import t from 'tap'
import { installIde } from '../../../src/ides/install/install-ide.ts'
import { ownProgram } from '../../../src/ides/install/installed.ts'
import { rollBack } from '../../../src/ides/install/roll-back.ts'
import { tryLock } from '../../../src/system/process-lock.ts'
import { run } from '../../cli/fixtures/run.ts'
import { options, plans } from '../fixtures/build.ts'

const install = (directory: string, version: string, script = 'true') =>
  installIde(options(directory), plans(script, version))
const current = async (directory: string) => (await ownProgram(directory, 'vscode'))?.version

t.test('a rollback returns to the previous build, and a second one undoes that', async (t) => {
  const directory = t.testdir()
  for (const version of ['1', '2', '3']) await install(directory, version)
  const command = ['ide', 'rollback', 'vscode', '--set', `ides.directory=${directory}`]
  t.match(await run(...command), {
    code: 0,
    stdout: 'New sessions get the previous build of vscode: version 2 instead of 3.\n',
  })
  t.equal(await current(directory), '2')
  const { stdout } = await run(...command, '--json')
  t.strictSame(JSON.parse(stdout), { name: 'vscode', from: '2', to: '3' })
  t.equal(await current(directory), '3')
  t.equal((await readdir(directory)).filter((name) => name.startsWith('.vscode-')).length, 2)
})

t.test('a rollback between builds of one version says that the version stays', async (t) => {
  const directory = t.testdir()
  for (const recipe of ['without pandas', 'with pandas']) {
    const plan = { ...plans('true', '4.7.0').vscode, recipe }
    await installIde(options(directory), { jupyter: plan, vscode: plan, rstudio: plan })
  }
  const { stdout } = await run('ide', 'rollback', 'vscode', '--set', `ides.directory=${directory}`)
  t.equal(
    stdout,
    'New sessions get the previous build of vscode. Both builds have version 4.7.0, but their other packages may differ.\n',
  )
})

t.test('the previous build survives failed updates', async (t) => {
  const directory = t.testdir()
  for (const version of ['1', '2']) await install(directory, version)
  for (const script of ['false', 'touch broken']) await t.rejects(install(directory, '3', script))
  t.strictSame(await rollBack(directory, 'vscode'), { from: '2', to: '1' })
})

t.test('a rollback that is impossible says why and changes nothing', async (t) => {
  const folder = t.testdir({ own: {}, linked: {} })
  const [own, linked] = [join(folder, 'own'), join(folder, 'linked')]
  t.match(await run('ide', 'rollback', 'vscode', '--set', `ides.directory=${own}`), {
    code: 1,
    stderr: /Atelier has not installed vscode in /,
  })
  await install(own, '1')
  t.match(await rollBack(own, 'vscode'), { refusal: /has no previous build/ })
  await install(own, '2')
  await symlink(join(own, 'vscode'), join(linked, 'vscode'))
  t.match(await rollBack(linked, 'vscode'), { refusal: /is linked from .* Roll it back there/ })
  const lock = await tryLock(join(own, 'vscode.lock'))
  t.teardown(() => lock?.release())
  t.match(await rollBack(own, 'vscode'), { refusal: /is being installed/ })
  t.equal(await current(own), '2')
})
