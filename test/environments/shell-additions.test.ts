import { execFileSync } from 'node:child_process'
import { readdirSync, readFileSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import type { LanguageVersion } from '../../src/environments/language-version.ts'
import { vscodeScript } from '../../src/ides/vscode/vscode-script.ts'
import { until } from '../fixtures/until.ts'
import { makeFolder, uv, write } from '../ides/fixtures/home-jobs.ts'
import { openKernel, runInTerminal } from '../ides/fixtures/kernel-socket.ts'
import { asUser, CACHE, makeHome, PREFIX, startIde } from '../ides/fixtures/running-ide.ts'

const [, section = ''] = readFileSync('docs/reference/job-environment.md', 'utf8').split(
  '## What Atelier adds to your shell',
)
/** The variables and commands in the first column of the manual's table. */
const LISTED = (section.split('\n#')[0]?.match(/^\|[^|]+/gm) ?? []).flatMap(
  (cell) => cell.match(/(?<=`)[\w…-]+(?=`)/g) ?? [],
)

const isListed = (name: string) => LISTED.includes(name.startsWith('ATELIER_') ? 'ATELIER_…' : name)

/** The variables of the login, of bash and of Jupyter itself. */
const NOT_OURS =
  /^(HOME|USER|PWD|OLDPWD|SHLVL|_|TERM|LINES|COLUMNS|PYXTERM_\w+|JPY_\w+|JUPYTER_SERVER_\w+)$/

t.test('the manual lists exactly the variables that the scripts export', async (t) => {
  const scripts = ['src/environments', 'src/ides', 'src/jobs/scripts']
    .flatMap((top) => readdirSync(top, { recursive: true }).map((file) => join(top, String(file))))
    .filter((file) => file.endsWith('.sh'))
  const exported = scripts
    .flatMap((file) => readFileSync(file, 'utf8').match(/^[^#\n]*\bexport [A-Z].*/gm) ?? [])
    .flatMap((line) => line.replace(/^.*?export/, '').match(/(?<= )[A-Z][A-Z_]+(?=[= ;]|$)/g) ?? [])
  // The first two are only for the IDE's own process. A kernel gets the third back if the user had activated it. Only Git gets the last.
  const removed = new Set([
    'JUPYTER_CONFIG_PATH',
    'NODE_OPTIONS',
    'VIRTUAL_ENV',
    'GIT_TEST_ASSUME_DIFFERENT_OWNER',
  ])
  const names = exported.map((name) => name.replace(/^ATELIER_.*/, 'ATELIER_…'))
  t.strictSame(
    [...new Set(names)].filter((name) => !removed.has(name)).toSorted(),
    LISTED.filter((name) => /^[A-Z_…]{2,}$/.test(name)).toSorted(),
  )
})

t.test('a session in a project', async (t) => {
  const home = makeHome(t)
  const folder = join(home, 'thesis')
  const env = { HOME: home, PATH: '/usr/bin:/bin' }
  execFileSync(uv, ['venv', '--quiet', '--offline', join(folder, '.venv')], { env, ...asUser })
  const place = { source: 'opt', name: 'r', program: '/opt/r/bin/R', prefix: '/opt/r' } as const
  const r = {
    id: 'r',
    language: 'r',
    version: '4.4.1',
    label: 'r',
    kernel: true,
    ...place,
  } as const
  const running = await startIde(t, 'jupyterlab', { home, folder, versions: { r } })

  await t.test('adds only what the manual lists to its terminals and kernels', async (t) => {
    await runInTerminal(running, 'env -0 >~/terminal')
    const kernel = await openKernel(running, 'python3', 'thesis')
    await kernel.run(`open("../kernel", "w").write(open("/proc/self/environ").read())`)
    kernel.close()
    const namesIn = (file: string): readonly string[] =>
      readFileSync(join(home, file), 'utf8').match(/(?<=^|\0)[^=\0]+/g) ?? []
    for (const file of ['terminal', 'kernel']) {
      const names = namesIn(file).filter((name) => !NOT_OURS.test(name) && !isListed(name))
      t.strictSame(names, [], file)
    }
    t.strictSame(
      ['terminal', 'kernel'].map((file) => namesIn(file).includes('PYTHONPATH')),
      [false, true],
    )
    const commands = ['bin', 'pip'].flatMap((name) => readdirSync(join(running.directory, name)))
    t.strictSame(
      commands.filter((name) => !name.includes('.') && !isListed(name)),
      [],
    )
  })

  await t.test("leaves no conda environment active behind a terminal's Python", async (t) => {
    write(home, '.profile', 'export CONDA_PREFIX=/opt/conda CONDA_SHLVL=1')
    t.match(await runInTerminal(running, 'echo "${CONDA_PREFIX-none} $CONDA_SHLVL"'), 'none 0')
  })

  await t.test('names the Python and R of its first kernels', async (t) => {
    const labelOf = async (name: string): Promise<string | undefined> => {
      const { body } = await running.ask('GET', `${PREFIX}/api/kernelspecs`)
      return JSON.parse(body).kernelspecs[name]?.spec.display_name
    }
    const label = await labelOf('python3')
    t.match(label, /^Python 3\.\d+$/)
    t.equal((await labelOf('ir')) ?? 'R 4.4', 'R 4.4', 'if the server has a kernel for R')
    execFileSync('mkdir', ['-p', `${home}/newer/.venv/bin`], asUser)
    write(home, 'newer/.venv/pyvenv.cfg', 'version = 3.99.1\n')
    symlinkSync('/usr/bin/python3', `${home}/newer/.venv/bin/python3`)
    await until(async () => (await labelOf('python3')) === `${label}, in some projects 3.99`)
  })
})

t.test(
  'CONDA_PREFIX in a terminal names only an environment that was chosen for Python',
  async (t) => {
    const home = makeHome(t)
    const prefix = join(home, '.pixi/envs/default')
    const folders = ['bin', 'conda-meta', 'etc/conda/activate.d'].map((name) => join(prefix, name))
    execFileSync('mkdir', ['-p', ...folders], asUser)
    symlinkSync('/usr/bin/python3', `${prefix}/bin/python`)
    write(prefix, 'etc/conda/activate.d/a.sh', 'export ACTIVATED=yes')
    const show = ['/bin/sh', '-c', 'echo "$ACTIVATED ${CONDA_PREFIX-none}"']
    const chosen = (language: 'python' | 'r', program: string): LanguageVersion => {
      const place = { source: 'pixi', name: 'p', program, prefix } as const
      return { id: program, language, version: '1.0', label: 'p', kernel: true, ...place }
    }
    const cases = [
      [{}, 'none'],
      [{ python: chosen('python', `${prefix}/bin/python`) }, prefix],
      [
        {
          r: chosen('r', `${prefix}/bin/R`),
          python: { ...chosen('python', '/venv/bin/python3'), source: 'venv', prefix: '/venv' },
        },
        'none',
      ],
    ] as const
    for (const [at, [versions, wanted]] of cases.entries()) {
      const directory = join(home, `session-${at}`)
      makeFolder(directory)
      const context = { sessionId: 'i', prefix: '/s/i', home, secret: 's', versions }
      const script = vscodeScript(show, { ...context, jupyterBuild: join(CACHE, 'jupyter') })
      const env = { PATH: '/usr/bin:/bin', ATELIER_SOCKET: 's', ATELIER_DIRECTORY: directory }
      const printed = execFileSync('/bin/sh', ['-c', script], { env, stdio: 'pipe', ...asUser })
      t.equal(String(printed), `yes ${wanted}\n`)
    }
  },
)
