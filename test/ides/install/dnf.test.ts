import { mkdir, symlink, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import type { InstallBuild } from '../../../src/ides/install/build.ts'
import { CommandFailed } from '../../../src/ides/install/command.ts'
import { choosePython } from '../../../src/ides/install/python.ts'
import { jupyterPlan } from '../../../src/ides/jupyter/install-jupyter.ts'
import { bringCompiler } from '../../../src/ides/vscode/vscode-native.ts'
import { packageCommand } from '../../../src/system/package-manager.ts'
import { silent } from '../../fixtures/silent-log.ts'

/** Simulates the commands of root's build on Red Hat 9. `minor` is its newest Python, and dnf adds 3.12 if it is online. */
function redHat(t: Test, { minor = 9, isOnline = true, root = true } = {}) {
  const folder = t.testdir({ bin: { dnf: '' }, ides: {} })
  const calls: string[] = []
  const build: InstallBuild = {
    directory: join(folder, 'ides/.jupyter-new'),
    root,
    environment: { PATH: join(folder, 'bin') },
    log: silent,
    async run(words) {
      if (words[0] !== 'dnf') {
        if (minor < Number(words.at(-1))) throw new CommandFailed('too old', '')
        calls.push(`found ${words.at(-1)} or newer`)
        return 'python /usr/bin/python3'
      }
      calls.push(words.join(' '))
      if (!isOnline) throw new CommandFailed('dnf ended with 1', '')
      minor = 12
      return ''
    },
  }
  return { folder, build, calls }
}

const DNF = 'dnf install -y --setopt=install_weak_deps=False'

t.test('on Red Hat, root installs a current Python and the compiler with dnf', async (t) => {
  const { build, calls } = redHat(t)
  await choosePython(build, 'jupyterlab')
  await bringCompiler(build)
  t.equal(await jupyterPlan().rescue?.(build, 'jupyter-notebook'), false)
  t.strictSame(calls, [
    `${DNF} python3 python3.12`,
    'found 11 or newer',
    `${DNF} gcc-c++ make python3`,
  ])
})

t.test('if dnf fails, Python 3.9 builds Jupyter', async (t) => {
  const { build, calls } = redHat(t, { isOnline: false })
  await choosePython(build, 'jupyterlab')
  t.equal(calls.at(-1), 'found 9 or newer')
})

t.test('an update keeps the Python 3.9 of a working build', async (t) => {
  const { folder, build, calls } = redHat(t)
  const venv = join(folder, 'ides/jupyter/venv')
  await mkdir(join(venv, 'bin'), { recursive: true })
  await writeFile(join(venv, 'pyvenv.cfg'), 'version = 3.9.21\n')
  await writeFile(join(folder, 'python3.9'), '')
  await symlink(join(folder, 'python3.9'), join(venv, 'bin/python'))
  await choosePython(build, 'jupyterlab')
  t.strictSame(calls, ['found 9 or newer'])
})

t.test('other users read the command for their system', async (t) => {
  const { folder, build } = redHat(t, { minor: 6, root: false })
  await t.rejects(choosePython(build, 'jupyterlab'), {
    name: 'InstallError',
    mend: /^sudo dnf install -y python3 python3\.12 && /,
  })
  const path = join(folder, 'bin')
  t.equal(packageCommand(['xauth', 'nftables'], path), 'dnf install xorg-x11-xauth nftables')
  await writeFile(join(path, 'apt-get'), '')
  t.equal(packageCommand(['xauth'], path), 'apt-get install xauth')
})
