import {
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import { type Description, findObstacles } from '../../../src/ides/install/ide-file.ts'
import { installIde } from '../../../src/ides/install/install-ide.ts'
import { ownProgram } from '../../../src/ides/install/installed.ts'
import { packIdes } from '../../../src/ides/install/pack-ides.ts'
import { rollBack } from '../../../src/ides/install/roll-back.ts'
import { unpackIdes } from '../../../src/ides/install/unpack-ides.ts'
import { tryLock } from '../../../src/system/process-lock.ts'
import { run } from '../../cli/fixtures/run.ts'
import { options, plans } from '../fixtures/build.ts'

/** Packs version 2 of Jupyter and VS Code. The IDEs' folder then plays another server, which has version 1 of VS Code. */
async function packed(t: Test, { script = 'seq 20000 >data', name = 'ides.tar' } = {}) {
  const folder = realpathSync(t.testdir())
  const [directory, file] = [join(folder, 'ides'), join(folder, name)]
  for (const ide of ['jupyterlab', 'vscode'] as const)
    await installIde(options(directory, { ide }), plans(script, '2'))
  const description = await packIdes({ ...options(directory), file, ides: [] })
  rmSync(directory, { recursive: true })
  await installIde(options(directory), plans('true', '1'))
  const state = async () => [
    (await ownProgram(directory, 'jupyterlab'))?.version,
    (await ownProgram(directory, 'vscode'))?.version,
    readdirSync(directory).filter((each) => each.startsWith('.')).length,
  ]
  return { folder, directory, file, description, state }
}
const UNCHANGED = [undefined, '1', 1]

t.test(
  'a file installs its IDEs, also twice, and a rollback returns to the earlier one',
  async (t) => {
    const { folder, directory, file, state } = await packed(t, { name: 'a b:c.tar.gz' })
    t.equal(readFileSync(file).readUInt16BE(), 0x1f8b, 'the name chooses the compression')
    t.strictSame(readdirSync(folder), ['a b:c.tar.gz', 'ides'])
    const warnings: string[] = []
    const warn = (text: string) => warnings.push(text)
    for (const recipe of ['2', '3']) {
      await unpackIdes(file, options(directory, { warn }), plans('false', recipe))
      t.strictSame(await state(), ['2', '2', 3])
      t.equal(warnings.length, recipe === '2' ? 0 : 2, 'another recipe gives a warning')
    }
    t.strictSame(await rollBack(directory, 'vscode'), { from: '2', to: '1' })
  },
)

t.test('if one IDE fails its trial, none is installed', async (t) => {
  const { directory, file, state } = await packed(t)
  const good = plans('true', '2')
  const vscode = { ...good.vscode, tryOut: () => Promise.reject(new Error('no libstdc++')) }
  await t.rejects(
    unpackIdes(file, options(directory), { ...good, vscode }),
    /^VS Code does not work on this server/,
  )
  t.match(readFileSync(join(directory, 'vscode.log'), 'utf8'), 'no libstdc++')
  t.strictSame(await state(), UNCHANGED)
})

t.test('a cut file, rubbish, a busy installer and a linked IDE change nothing', async (t) => {
  const { directory, file, state } = await packed(t)
  const refuses = async (why: RegExp) => {
    await t.rejects(unpackIdes(file, options(directory), plans('true', '2')), why)
    t.strictSame(await state(), UNCHANGED)
  }
  const lock = await tryLock(join(directory, 'vscode.lock'))
  await refuses(/Another process is installing VS Code/)
  await lock?.release()
  symlinkSync('/mnt/ides/jupyter', join(directory, 'jupyter'))
  await refuses(/is linked from \/mnt\/ides\/jupyter/)
  rmSync(join(directory, 'jupyter'))
  truncateSync(file, statSync(file).size - 50_000)
  await refuses(/Cannot unpack .*Unexpected EOF/)
  writeFileSync(file, 'rubbish')
  await refuses(/is not a file that "atelier ide pack"/)
  rmSync(file)
  await refuses(/There is no file/)
})

t.test('the file records the glibc and the programs that its IDEs need', async (t) => {
  const script = `echo GLIBC_2.9 GLIBC_2.17 >a.node; mkdir sysroot; echo GLIBC_2.27 >sysroot/b.so; ln -s /bin/sh default-r`
  const { description } = await packed(t, { script })
  t.strictSame(
    description.parts.map(({ name, glibc, programs }) => [name, glibc, programs]),
    [
      ['jupyter', 17, [realpathSync('/bin/sh')]],
      ['vscode', 17, [realpathSync('/bin/sh')]],
    ],
  )
})

t.test('each difference of the server is an obstacle', async (t) => {
  const part = { name: 'vscode', folder: '.vscode-a', glibc: 33 } as const
  const file: Description = {
    format: 1,
    arch: 'x64',
    directory: '/a',
    parts: [{ ...part, programs: ['/usr/bin/R'] }],
  }
  const host = { arch: 'x64', glibc: 33, directory: '/a', has: () => true }
  t.strictSame(findObstacles(file, host), [])
  for (const [difference, says] of [
    [{ arch: 'arm64' }, 'They are for x64, but this server has arm64.'],
    [{ glibc: 28 }, 'For VS Code, the server needs glibc 2.33, but it has 2.28.'],
    [{ glibc: undefined }, 'but it has no glibc.'],
    [{ has: () => false }, 'the server needs /usr/bin/R.'],
    [{ directory: '/b' }, 'They work only in /a, but the folder for IDEs is /b.'],
  ] as const) {
    t.match(findObstacles(file, { ...host, ...difference }).join('\n'), says)
  }
})

t.test('the commands say what is wrong', async (t) => {
  const { folder, directory, file } = await packed(t)
  const ide = (...args: string[]) => run('ide', ...args, '--set', `ides.directory=${directory}`)
  t.match(await ide('pack', file, 'rstudio'), { code: 1, stderr: /has not installed rstudio/ })
  t.match(await ide('pack', join(folder, 'no/ides.tar')), { code: 1, stderr: /folder is missing/ })
  t.match(await ide('pack', file), { code: 0, stdout: /ides\.tar has VS Code\.\n$/ })
  renameSync(directory, `${directory}2`)
  t.match(await ide('pack', file), { code: 1, stderr: /has no IDE to pack/ })
  t.match(await run('ide', 'unpack', file, '--set', `ides.directory=${directory}2`), {
    code: 1,
    stderr: /cannot run on this server:\n {2}They work only in /,
  })
})
