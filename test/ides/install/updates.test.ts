import { execFileSync, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import t, { type Test } from 'tap'
import { CommandResolver } from '../../../src/jobs/command/command-resolver.ts'
import { Ides } from '../../../src/ides/ides.ts'
import { type InstallPlans, installIde } from '../../../src/ides/install/install-ide.ts'
import { ownProgram } from '../../../src/ides/install/installed.ts'
import { stabilizePython } from '../../../src/ides/jupyter/jupyter-python.ts'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { silent } from '../../fixtures/silent-log.ts'
import { options, plans } from '../fixtures/build.ts'
import { makeWheel } from '../fixtures/wheel.ts'

const JUPYTER = join(TEST_CACHE, 'ides/jupyter/venv/lib')

/** Plans that build a small Jupyter quickly: a new virtual environment that uses the packages of the real one. */
function smallJupyter(ides: string, version: string): InstallPlans {
  const { jupyter, ...others } = plans('', version)
  const steps: (typeof jupyter)['steps'] = (build) => [
    {
      title: 'Building',
      seconds: 1,
      async run() {
        const venv = join(build.directory, 'venv')
        await build.run([
          '/usr/bin/python3',
          '-m',
          'venv',
          '--without-pip',
          '--system-site-packages',
          venv,
        ])
        const [python = ''] = readdirSync(join(venv, 'lib'))
        const packages = join(venv, 'lib', python, 'site-packages')
        writeFileSync(join(packages, 'borrowed.pth'), join(JUPYTER, python, 'site-packages'))
        writeFileSync(join(packages, 'of_this_build.py'), `version = "${version}"\n`)
        writeFileSync(join(venv, 'bin/jupyter-lab'), '#!/bin/sh\n', { mode: 0o755 })
        await stabilizePython(venv, { stable: join(ides, 'jupyter/venv'), root: build.root })
      },
    },
  ]
  return { ...others, jupyter: { ...jupyter, steps } }
}

/** Creates a folder for IDEs and a home directory. Their paths are short, because kernel sockets need short paths. */
function places(t: Test) {
  const directory = mkdtempSync('/tmp/up-')
  t.teardown(() => rmSync(directory, { recursive: true }))
  const [ides, home, own] = ['ides', 'home', 'own'].map((name) => join(directory, name))
  if (!ides || !home || !own) throw new Error('a path is missing')
  mkdirSync(home)
  mkdirSync(own)
  return { ides, home, own }
}

/** Runs a command with Jupyter's own Python, as sessions of earlier versions did, and returns what it prints. */
async function inSession(
  { ides, home }: { ides: string; home: string },
  command: string,
  ...args: string[]
): Promise<string> {
  const program = await ownProgram(ides, 'jupyterlab')
  const PATH = `${program?.binDirectory}:/usr/bin:/bin`
  return execFileSync('/usr/bin/env', [command, ...args], {
    encoding: 'utf8',
    env: { PATH, HOME: home, LANG: 'C.UTF-8' },
    stdio: ['ignore', 'pipe', 'pipe'],
  })
}

/** Builds the command of a notebook job that uses the kernel `mine`, and returns a function that runs the command. */
async function submitNotebook({ ides, home, own }: { ides: string; home: string; own: string }) {
  const script = join(home, 'a.ipynb')
  const cell = { cell_type: 'code', metadata: {}, execution_count: null, outputs: [] }
  const kernelspec = { name: 'mine', language: 'python', display_name: 'Mine' }
  const source = 'import greet, of_this_build\ngreet.main()\nprint(of_this_build.version)'
  const cells = [{ ...cell, id: 'a', source }]
  writeFileSync(
    script,
    JSON.stringify({ nbformat: 4, nbformat_minor: 5, metadata: { kernelspec }, cells }),
  )
  const commands = new CommandResolver({
    texts: { get: async () => undefined },
    homeOf: async () => home,
    versions: { choose: async () => ({}) },
    ides: new Ides({ directory: ides, path: '', log: silent }),
    commands: () => ({}),
  })
  const nothing = { name: 'n', command: null, workingDirectory: null, webhook: null, profile: null }
  const { exe, args, environment, stdin } = await commands.of({
    ...nothing,
    id: 'job1',
    user: 'ada',
    kind: 'notebook',
    script,
    args: [],
    environment: {},
    python: null,
    r: null,
    cluster: null,
    options: null,
  })
  const env = { PATH: '/usr/bin:/bin', HOME: home, LANG: 'C.UTF-8', ATELIER_DIRECTORY: own }
  return () =>
    spawnSync(exe, args, { input: stdin, encoding: 'utf8', env: { ...env, ...environment } })
}

t.test(
  "a user's command, kernel, notebook job and running program still work after two updates",
  async (t) => {
    const all = places(t)
    const { ides, home } = all
    const install = (version: string) =>
      installIde(options(ides, { ide: 'jupyterlab' }), smallJupyter(ides, version))
    await install('1')
    const wheel = makeWheel(t, 'greet')
    await inSession(all, 'python3', '-m', 'pip', 'install', '--no-index', wheel)
    await inSession(all, 'python3', '-m', 'ipykernel', 'install', '--user', '--name', 'mine')
    const early = 'input(); import of_this_build; print(of_this_build.version)'
    const program = await ownProgram(ides, 'jupyterlab')
    const running = spawn(join(program?.binDirectory ?? '', 'python3'), ['-c', `print(); ${early}`])
    t.teardown(() => running.kill())
    await once(running.stdout, 'data')
    const runNotebook = await submitNotebook(all)

    await install('2')
    await install('3')
    t.equal(
      execFileSync(join(home, '.local/bin/greet'), { encoding: 'utf8', env: { HOME: home } }),
      'hello\n',
    )
    t.match(runNotebook(), { stdout: 'hello\n3\n', status: 0 })

    running.stdin.end('\n')
    t.equal(
      await text(running.stdout),
      '1\n',
      'the running program imports the packages of the build that it started from',
    )
    await install('4')
    t.equal(readdirSync(ides).filter((name) => name.startsWith('.jupyter-')).length, 2)
  },
)

t.test('a session repairs files that refer to a removed build, and logs each repair', async (t) => {
  const { ides, home } = places(t)
  await installIde(options(ides, { ide: 'jupyterlab' }), plans('mkdir -p venv/bin', '1'))
  const gone = join(ides, '.jupyter-Ab12Cd/venv/bin/python3')
  const [present = ''] = readdirSync(ides).filter((name) => name.startsWith('.jupyter-'))
  const elsewhere = '/srv/other/ides/.jupyter-Ab12Cd/venv/bin/python3'
  const kernel = (program: string) => JSON.stringify({ argv: [program, '-m', 'x'] }, null, 1)
  const files = {
    '.local/bin/greet': (program: string) => `#!${program}\nprint("hello")\n`,
    '.local/bin/far': (program: string) => `#!/bin/sh\n'''exec' "${program}" "$0" "$@"\n' '''\n`,
    '.local/share/jupyter/kernels/my own/kernel.json': kernel,
  }
  mkdirSync(join(home, '.local/bin'), { recursive: true })
  mkdirSync(join(home, '.local/share/jupyter/kernels/my own'), { recursive: true })
  const start = async () => {
    const ide = new Ides({ directory: ides, path: '', log: silent }).get('jupyterlab')
    const { script } = await ide.command({ sessionId: 'i', prefix: '/s/i', home, secret: 's' })
    // Runs the repair with the session's values, and no IDE.
    const repair = script.replace('ides/jupyter/jupyter.sh', 'ides/repair-home.sh')
    return spawnSync('/bin/sh', ['-c', repair], {
      encoding: 'utf8',
      env: { PATH: '/usr/bin:/bin', HOME: home, ATELIER_DIRECTORY: home },
    })
  }
  const write = (program: string) => {
    for (const [name, text] of Object.entries(files)) {
      writeFileSync(join(home, name), text(program), { mode: 0o755 })
    }
  }
  const names = (program: string) =>
    Object.entries(files).every(
      ([name, text]) => readFileSync(join(home, name), 'utf8') === text(program),
    )

  write(gone)
  const { stderr, status } = await start()
  t.equal(status, 0)
  t.ok(names(join(ides, 'jupyter/venv/bin/python3')))
  t.match(stderr, `Atelier repaired ${home}/.local/bin/greet`)
  t.equal(stderr.trim().split('\n').length, 3)
  t.match(await start(), { stderr: '', status: 0 }, 'the second start has nothing to repair')
  for (const other of [elsewhere, join(ides, present, 'venv/bin/python3'), '/usr/bin/python3']) {
    write(other)
    t.match(await start(), { stderr: '', status: 0 })
    t.ok(names(other), `${other} is not changed`)
  }
  rmSync(join(home, '.local'), { recursive: true })
  t.match(await start(), { stderr: '', status: 0 }, 'a new home has nothing to repair')
})
