import { execFileSync } from 'node:child_process'
import { realpathSync, rmSync, symlinkSync } from 'node:fs'
import { basename, join } from 'node:path'
import t from 'tap'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { makeFolder, notebook, runJob, write } from '../../ides/fixtures/home-jobs.ts'
import { openKernel, runInTerminal } from '../../ides/fixtures/kernel-socket.ts'
import { asUser, makeHome, startIde } from '../../ides/fixtures/running-ide.ts'

const TABLES = `[workspace]
channels = []
name = "study"
platforms = ["linux-64", "linux-aarch64"]

[activation]
scripts = ["activate.sh"]

[activation.env]
MY_DATA = "it's $PIXI_PROJECT_ROOT/data"
PATH = "$PIXI_PROJECT_ROOT/tools:$PATH"

[feature.gpu.activation.env]
DEVICE = "cuda"

[environments]
gpu = ["gpu"]
`
const SHOW =
  'import os; e = os.environ; print(*map(e.get, ["MY_DATA", "SCRIPTED", "DEVICE", "PIXI_PROJECT_NAME"]), *e["PATH"].split(":")[:2])'

const PYTHON = basename(realpathSync('/usr/bin/python3'))

const home = makeHome(t, 'my home')
// As after pixi's installer, which changes PATH only for interactive shells.
const installed = join(home, '.pixi/bin/pixi')
for (const name of ['.pixi', '.pixi/bin']) makeFolder(join(home, name))
symlinkSync(join(TEST_CACHE, 'pixi/bin/pixi'), installed)

function pixi(cwd: string, ...args: string[]): string {
  const env = { HOME: home, PATH: '/usr/bin:/bin' }
  return execFileSync(installed, args, { cwd, env, encoding: 'utf8', stdio: 'pipe', ...asUser })
}

/** Creates a project without packages, which needs no network, and gives its environments the server's Python. */
function makeProject(name: string): string {
  const folder = join(home, name)
  for (const each of [folder, join(folder, 'notes')]) makeFolder(each)
  write(folder, 'pixi.toml', TABLES)
  write(folder, 'activate.sh', 'export SCRIPTED=yes')
  pixi(folder, 'install', '--all')
  for (const environment of ['default', 'gpu']) {
    const prefix = join(folder, '.pixi/envs', environment)
    const bin = join(prefix, 'bin')
    for (const each of ['bin', 'lib', `lib/${PYTHON}`]) makeFolder(join(prefix, each))
    for (const python of ['python', 'python3']) symlinkSync('/usr/bin/python3', join(bin, python))
  }
  return folder
}

const study = makeProject('study')
const byPixi = (folder: string, environment = 'default') =>
  pixi(folder, 'run', '--as-is', '-e', environment, 'python', write(folder, 'show.py', SHOW))

t.test('kernels, terminals and jobs have the variables of `pixi run`', async (t) => {
  const wanted = byPixi(study)
  t.match(
    wanted,
    `it's ${study}/data yes None study ${study}/tools ${study}/.pixi/envs/default/bin`,
  )
  t.equal(await runJob(t, 'python', home, write(study, 'notes/a.py', SHOW)), wanted)
  t.equal(await runJob(t, 'notebook', home, write(study, 'a.ipynb', notebook(SHOW))), wanted)

  const running = await startIde(t, 'jupyterlab', { home, folder: study })
  const inTerminal = await runInTerminal(running, `python '${study}/show.py'`)
  t.match(inTerminal.replaceAll('\r', ''), wanted)
  const outside = await runInTerminal(running, `cd / && '${installed}' workspace name get`)
  t.match(outside, /could not find/, 'outside the project, pixi does not act on it')
})

t.test('a kernel in a folder of the project has them, in a session of the home', async (t) => {
  const running = await startIde(t, 'jupyterlab', { home })
  const kernel = await openKernel(running, 'python3', 'study/notes')
  t.teardown(() => kernel.close())
  t.equal(await kernel.run(SHOW), byPixi(study))
})

t.test('a chosen environment of a pyproject.toml has the variables of its features', async (t) => {
  const folder = makeProject('paper')
  // After the installation, which would add a package of Python to such a project.
  rmSync(join(folder, 'pixi.toml'))
  write(folder, 'pyproject.toml', TABLES.replaceAll(/^\[/gm, '[tool.pixi.'))
  const prefix = join(folder, '.pixi/envs/gpu')
  const id = `${prefix}/bin/python3`
  const place = { source: 'pixi', name: 'paper/gpu', program: id, prefix, kernel: true } as const
  const python = { id, language: 'python', version: '3', label: 'gpu', ...place } as const
  const wanted = byPixi(folder, 'gpu')
  t.match(wanted, ' cuda ')
  const running = await startIde(t, 'jupyterlab', { home, folder, versions: { python } })
  const kernel = await openKernel(running, 'python3', 'paper')
  t.teardown(() => kernel.close())
  t.equal(await kernel.run(SHOW), wanted)
})

t.test('a job runs without the activation of pixi only if that is allowed', async (t) => {
  const job = write(study, 'a.sh', 'echo "${MY_DATA-none} $CONDA_PREFIX"')
  const ran = `none ${study}/.pixi/envs/default\n`
  write(study, 'pixi.toml', `${TABLES}[broken`)
  const broken = await runJob(t, 'shell', home, job)
  t.match(
    broken,
    `The activation of ${study} is left out, because "pixi shell-hook --as-is" failed`,
  )
  t.notMatch(broken, ran)
  rmSync(installed)
  const missing = await runJob(t, 'shell', home, job, {
    environment: { ATELIER_ALLOW_FALLBACK: 'yes' },
  })
  t.match(missing, 'pixi is neither in PATH nor in ~/.pixi/bin')
  t.match(missing, ran)
})
