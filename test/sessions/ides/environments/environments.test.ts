import { execFileSync, spawnSync } from 'node:child_process'
import {
  chmodSync,
  chownSync,
  existsSync,
  mkdirSync,
  readFileSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import t, { type Test } from 'tap'
import { CommandResolver } from '../../../../src/jobs/command-resolver.ts'
import type { JobKind } from '../../../../src/jobs/workbench-job.ts'
import { Ides } from '../../../../src/sessions/ides/ides.ts'
import { silent } from '../../../fixtures/silent-log.ts'
import { openKernel, runInTerminal } from '../fixtures/kernel-socket.ts'
import { asUser, CACHE, makeHome, type RunningIde, startIde } from '../fixtures/running-ide.ts'
import { makeWheel } from '../fixtures/wheel.ts'

const ides = new Ides({ directory: CACHE, path: '', log: silent })
const uv = join(ides.kit, 'venv/bin/uv')

/** Runs a file as a job of the account with this home directory, and returns what it prints. */
async function runJob(t: Test, kind: JobKind, home: string, script: string): Promise<string> {
  const commands = new CommandResolver({
    homeOf: async () => home,
    versions: { choose: async () => ({}) },
    ides,
    commands: () => ({}),
  })
  const nothing = { command: null, workingDirectory: null, webhook: null, profile: null }
  const free = { python: null, r: null, cluster: null, options: null, args: [], environment: {} }
  const request = { id: 'job1', user: 'ada', name: 'n', kind, script, ...nothing, ...free }
  const { exe, args, environment, workingDirectory } = await commands.of(request)
  // Next to another home, so that its path is short enough for the sockets of kernels.
  const own = join(dirname(makeHome(t)), 'own')
  mkdirSync(own)
  if (asUser.uid !== undefined) chownSync(own, asUser.uid, asUser.uid)
  const { stdout, stderr } = spawnSync(exe, args, {
    cwd: workingDirectory,
    encoding: 'utf8',
    env: {
      PATH: '/usr/bin:/bin',
      HOME: home,
      LANG: 'C.UTF-8',
      ATELIER_DIRECTORY: own,
      ...environment,
    },
    ...asUser,
  })
  return stdout + stderr
}

/** Runs code with the interpreter that VS Code's settings name, in the environment of its terminals. */
function runInVsCode({ child, directory }: RunningIde, ...args: string[]): string {
  const text = readFileSync(`/proc/${child.pid}/environ`, 'utf8')
  const environment = Object.fromEntries(
    text.split('\0').map((line) => [line.split('=', 1)[0], line.slice(line.indexOf('=') + 1)]),
  )
  const settings = readFileSync(join(directory, 'vscode/Machine/settings.json'), 'utf8')
  const resolved = (value: string) =>
    value.replaceAll(/\$\{env:(\w+)\}/g, (_, name: string) => environment[name] ?? '')
  const { 'python.defaultInterpreterPath': python, 'terminal.integrated.env.linux': more } =
    JSON.parse(settings)
  const env = { ...environment, PATH: resolved(more.PATH) }
  return execFileSync(resolved(python), args, { encoding: 'utf8', env, ...asUser })
}

/** Creates a folder in a home directory, as its account. */
function makeFolder(path: string): void {
  mkdirSync(path)
  if (asUser.uid !== undefined) chownSync(path, asUser.uid, asUser.uid)
}

/** Writes a file into a home directory, as its account. */
function write(home: string, name: string, text: string): string {
  const file = join(home, name)
  writeFileSync(file, text)
  if (asUser.uid !== undefined) chownSync(file, asUser.uid, asUser.uid)
  return file
}

const cell = { cell_type: 'code', metadata: {}, execution_count: null, outputs: [], id: 'a' }
const notebook = (source: string, metadata = {}) =>
  JSON.stringify({ nbformat: 4, nbformat_minor: 5, metadata, cells: [{ ...cell, source }] })

t.test('a package from a notebook works in terminals, VS Code and jobs', async (t) => {
  const running = await startIde(t, 'jupyterlab')
  const { home } = running
  const kernel = await openKernel(running)
  const own = join(home, '.virtualenvs/python3')
  t.match(await kernel.run('import sys; print(sys.prefix)'), own)
  t.match(
    await kernel.run(`%pip install --no-index ${makeWheel(t, 'first')}`),
    'Successfully installed first',
  )
  t.equal(await kernel.run('import first; first.main()'), 'hello\n')
  kernel.close()

  const terminal = await runInTerminal(
    running,
    `first; pip install --no-index ${makeWheel(t, 'second')} && uv pip install --offline ${makeWheel(t, 'third')} && python -c 'import first, second, third; third.main()'`,
  )
  t.match(terminal, /hello[^]*Successfully installed second[^]*\+ third==1\.0[^]*hello/)

  const use = 'import first, second, third; first.main()'
  t.equal(await runJob(t, 'python', home, write(home, 'a.py', use)), 'hello\n')
  t.equal(await runJob(t, 'notebook', home, write(home, 'a.ipynb', notebook(use))), 'hello\n')
  const fourth = `pip install --no-index ${makeWheel(t, 'fourth')} >log 2>&1; fourth`
  t.equal(await runJob(t, 'shell', home, write(home, 'a.sh', fourth)), 'hello\n')

  const vscode = await startIde(t, 'vscode', { home })
  t.equal(runInVsCode(vscode, '-c', `${use}; import fourth`), 'hello\n')
  t.match(runInVsCode(vscode, '-c', 'import os; os.system("command -v pip")'), own)

  const named = spawnSync('grep', ['-rlIF', CACHE, home], { encoding: 'utf8' }).stdout
  t.equal(named, '', "no file in the home directory names Atelier's own build")
})

t.test('a project runs in its own environment, also without ipykernel and pip', async (t) => {
  const home = makeHome(t)
  const folder = join(home, 'thesis')
  const made = spawnSync(uv, ['venv', '--offline', '--no-config', join(folder, '.venv')], {
    env: { HOME: home, PATH: '/usr/bin:/bin' },
    ...asUser,
  })
  t.equal(made.status, 0)
  const running = await startIde(t, 'jupyterlab', { home, folder })
  const kernel = await openKernel(running)
  t.equal(await kernel.run('import sys; print(sys.prefix)'), `${folder}/.venv\n`)
  kernel.close()
  const terminal = await runInTerminal(
    running,
    `pip install --offline ${makeWheel(t, 'mine')}; mine`,
  )
  t.match(terminal, /\+ mine==1\.0[^]*hello/)
  mkdirSync(join(folder, 'scripts'))
  const script = write(folder, 'scripts/a.py', 'import mine; mine.main()')
  t.equal(await runJob(t, 'python', home, script), 'hello\n')
})

t.test(
  'a session starts with a read-only home and explains its temporary environment',
  async (t) => {
    const home = makeHome(t)
    chmodSync(home, 0o555)
    const running = await startIde(t, 'jupyterlab', { home })
    const kernel = await openKernel(running)
    t.match(await kernel.run('import sys; print(sys.prefix)'), `${running.directory}/python3`)
    const installed = await kernel.run(`%pip install --no-index ${makeWheel(t, 'brief')}`)
    t.match(installed, 'Successfully installed brief')
    kernel.close()
    const { body } = await running.ask('GET', '/s/test/api/kernelspecs')
    t.match(JSON.parse(body).kernelspecs.python3.spec.display_name, /^Python 3\.\d+ \(temporary\)$/)
    const shown = await runInTerminal(running, 'brief')
    t.match(
      shown,
      /cannot create your Python environment: .*Permission denied[^]*temporary[^]*hello/,
    )
    const vscode = await startIde(t, 'vscode', { home })
    t.ok(statSync(vscode.socket).isSocket())
  },
)

t.test(
  'a session starts with a full home and leaves nothing half-made in it',
  { skip: asUser.uid === undefined && 'only root can mount a small disk' },
  async (t) => {
    const home = makeHome(t)
    const options = `size=1m,mode=755,uid=${asUser.uid},gid=${asUser.uid}`
    execFileSync('mount', ['-t', 'tmpfs', '-o', options, 'small', home])
    t.teardown(() => execFileSync('umount', ['--lazy', home]))
    makeFolder(join(home, '.ipython'))
    spawnSync('dd', ['if=/dev/zero', `of=${home}/data`, 'bs=4k'], asUser)
    const running = await startIde(t, 'jupyterlab', { home })
    const kernel = await openKernel(running)
    t.match(await kernel.run('import sys; print(sys.prefix)'), `${running.directory}/python3`)
    t.match(
      await kernel.run(`%pip install --no-index ${makeWheel(t, 'brief')}`),
      'Successfully installed brief',
    )
    kernel.close()
    const shown = await runInTerminal(running, 'brief')
    t.match(shown, /a home has less than 100 MiB of free space[^]*temporary[^]*hello/)
    t.notOk(existsSync(join(home, '.virtualenvs')))
    const vscode = await startIde(t, 'vscode', { home })
    t.ok(statSync(vscode.socket).isSocket())
  },
)

t.test('Jupyter starts in a folder with files that have the names of modules', async (t) => {
  const home = makeHome(t)
  for (const name of ['glob.py', 're.py', 'os.py']) write(home, name, 'raise SystemExit("mine")')
  const kernel = await openKernel(await startIde(t, 'jupyterlab', { home }))
  t.equal(await kernel.run('print(6 * 7)'), '42\n')
  kernel.close()
})

t.test('uv installs into the environment of the folder, if there is one', async (t) => {
  const running = await startIde(t, 'jupyterlab')
  const shown = await runInTerminal(
    running,
    `mkdir thesis && cd thesis && uv venv --offline && uv pip install --offline ${makeWheel(t, 'mine')} && .venv/bin/mine; cd .. && mine`,
  )
  t.match(shown, /\+ mine==1\.0[^]*\nhello[^]*mine: command not found/)
})

t.test("R installs into the user's library, and uses that of a renv project", async (t) => {
  const home = makeHome(t)
  const show = 'cat(.libPaths()[1], "\\n")'
  const job = write(home, 'a.R', `# install.packages("x")\n${show}`)
  t.match(await runJob(t, 'r', home, job), new RegExp(`^${home}/R/\\S+-library/\\d\\.\\d+ \\n$`))

  const folder = join(home, 'thesis')
  const library = join(folder, 'renv/library')
  for (const path of [folder, join(folder, 'scripts'), join(folder, 'renv'), library])
    makeFolder(path)
  write(folder, '.Rprofile', 'source("renv/activate.R")\n')
  // A stand-in for the file that renv creates.
  write(folder, 'renv/activate.R', `.libPaths("${library}")\n`)
  t.equal(await runJob(t, 'r', home, write(folder, 'scripts/a.R', show)), `${library} \n`)
  const text = notebook(show, { kernelspec: { name: 'ir', language: 'R', display_name: 'R' } })
  t.equal(
    await runJob(t, 'notebook', home, write(folder, 'scripts/a.ipynb', text)),
    `${library} \n`,
  )
})
