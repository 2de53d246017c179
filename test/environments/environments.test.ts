import { execFileSync, spawnSync } from 'node:child_process'
import { chmodSync, existsSync, mkdirSync, readFileSync, statSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { needs } from '../fixtures/needs.ts'
import { makeFolder, notebook, runJob, uv, write } from '../ides/fixtures/home-jobs.ts'
import { openKernel, runInTerminal } from '../ides/fixtures/kernel-socket.ts'
import { asUser, CACHE, makeHome, type RunningIde, startIde } from '../ides/fixtures/running-ide.ts'
import { makeWheel } from '../ides/fixtures/wheel.ts'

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

  // A new build gets new copies of the commands, so these cannot become outdated.
  const named = spawnSync('grep', ['-rlIF', '--exclude-dir=commands', CACHE, home], {
    encoding: 'utf8',
  }).stdout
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
  const kernel = await openKernel(running, 'python3', 'thesis')
  t.equal(await kernel.run('import sys; print(sys.prefix)'), `${folder}/.venv\n`)
  kernel.close()
  const terminal = await runInTerminal(
    running,
    `pip install --no-index ${makeWheel(t, 'mine')}; mine`,
  )
  t.match(terminal, /Successfully installed mine[^]*hello/)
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
  needs('mounts'),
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

t.test(
  "R installs into the user's library, and uses that of a renv project",
  needs('r'),
  async (t) => {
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
    t.match(
      await runJob(t, 'r', home, write(folder, 'scripts/a.R', show)),
      new RegExp(`^${library} \\n$`),
    )
    const text = notebook(show, { kernelspec: { name: 'ir', language: 'R', display_name: 'R' } })
    t.equal(
      await runJob(t, 'notebook', home, write(folder, 'scripts/a.ipynb', text)),
      `${library} \n`,
    )
  },
)

t.test("a new user's first job has python, and pip for the programs that it starts", async (t) => {
  const home = makeHome(t)
  const where = write(home, 'a.sh', 'python -c "import sys; print(sys.prefix)"')
  const released = await runJob(t, 'shell', home, where, { schedule: 'old' })
  t.equal(released, '/usr\n', 'a schedule of an earlier release keeps the Python in PATH')
  t.match(await runJob(t, 'shell', home, where), `${home}/.virtualenvs/python3`)
  write(home, 'inner.sh', `pip install --no-index ${makeWheel(t, 'inner')} >log 2>&1`)
  const outer = write(home, 'b.sh', 'sh inner.sh; python -c "import inner, IPython; inner.main()"')
  t.equal(await runJob(t, 'shell', home, outer), 'hello\n')

  const closed = makeHome(t)
  const script = write(home, 'c.sh', 'python -c "print(42)"')
  chmodSync(closed, 0o555)
  t.equal(await runJob(t, 'shell', closed, script), '42\n', 'also with a read-only home')
})

t.test('a job activates a conda environment in place of that of the login shell', async (t) => {
  const home = makeHome(t)
  const [base, pixi] = [join(home, 'base'), join(home, '.pixi/envs/default')]
  const folders = ['bin', 'conda-meta', 'etc/conda/activate.d', 'etc/conda/deactivate.d']
  const paths = [base, pixi].flatMap((place) => folders.map((folder) => join(place, folder)))
  execFileSync('mkdir', ['-p', ...paths], asUser)
  for (const name of ['python', 'python3']) symlinkSync('/usr/bin/python3', join(pixi, 'bin', name))
  write(base, 'etc/conda/deactivate.d/a.sh', 'unset OF_BASE')
  write(pixi, 'conda-meta/state', JSON.stringify({ env_vars: { CHOSEN: `it's\n$x` } }))
  write(pixi, 'etc/conda/activate.d/a.sh', '[[ -z $UNSET ]] && export FIRST=${CONDA_PREFIX: -7}')
  write(pixi, 'etc/conda/activate.d/b.sh', 'export LAST=yes; return 1')
  const job = write(home, 'a.sh', 'echo "${OF_BASE-gone} $CHOSEN $FIRST $LAST $CONDA_PREFIX"')
  const environment = { CONDA_PREFIX: base, OF_BASE: 'stays' }
  const printed = await runJob(t, 'shell', home, job, { environment })
  t.equal(printed, `gone it's\n$x default yes ${pixi}\n`)
})
