// These environments claim to be from a Python 3.8. test/long/systems/ replaces a real Python.
import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import t, { type Test } from 'tap'
import { readPackages, toRequirement } from '../../src/environments/python/venv-packages.ts'
import { BUILT_PROGRAM } from '../fixtures/cluster.ts'
import { needs } from '../fixtures/needs.ts'
import { until } from '../fixtures/until.ts'
import { run } from '../cli/fixtures/run.ts'
import { runJob, write } from '../ides/fixtures/home-jobs.ts'
import { openKernel, runInTerminal } from '../ides/fixtures/kernel-socket.ts'
import { asUser, makeHome, PREFIX, startIde } from '../ides/fixtures/running-ide.ts'
import { makeWheel } from '../ides/fixtures/wheel.ts'

const OLD_VENV = `set -e
folder=$1 python=$2
shift 2
mkdir -p "$folder/bin" "$folder/lib/python3.8/site-packages"
ln -s "$python" "$folder/bin/python"
ln -s python "$folder/bin/python3"
printf 'home = /usr/bin\\nversion = 3.8.10\\n' >"$folder/pyvenv.cfg"
for package; do mkdir "$folder/lib/python3.8/site-packages/$package.dist-info"; done`
const [REPLACED, GONE] = ['/usr/bin/python3', '/nonexistent/python3.8']

function account(t: Test) {
  const home = makeHome(t)
  const PIP_FIND_LINKS = dirname(makeWheel(t, 'mine'))
  const env = { HOME: home, PATH: '/usr/bin:/bin', PIP_NO_INDEX: '1', PIP_FIND_LINKS }
  const how = { cwd: home, env, encoding: 'utf8', ...asUser } as const
  const shell = (script: string, ...args: string[]) =>
    execFileSync('sh', ['-c', script, 'sh', ...args], how)
  const rebuild = (...args: string[]) =>
    spawnSync(process.execPath, [BUILT_PROGRAM, 'ide', 'rebuild-environment', ...args], how)
  return { home, shell, rebuild }
}

t.test('a session names each broken environment with its command, and changes none', async (t) => {
  const { home, shell } = account(t)
  shell(OLD_VENV, "ada's/.venv", REPLACED, 'mine-1.0')
  shell(OLD_VENV, '.virtualenvs/python3.8', GONE, 'mine-1.0')
  shell(OLD_VENV, 'deep/er/.venv', GONE)
  shell(OLD_VENV, '.virtualenvs/old.before-rebuild', GONE)
  shell(
    'python3 -m venv --without-pip fine/.venv && python3 -m venv --without-pip --copies copied/.venv',
  )
  const files = () => shell('find "$@" -printf "%p %T@\\n"', "ada's", '.virtualenvs/python3.8')
  const before = files()
  const running = await startIde(t, 'jupyterlab', { home, folder: join(home, 'deep/er') })
  await until(() => running.log().includes('deep/er/.venv does not work'))
  const shown = await runInTerminal(running, 'true')
  const named = [...shown.matchAll(/atelier ide rebuild-environment (.*?)\r/g)]
  t.strictSame(
    named.map(([, word]) => shell(`printf %s ${word}`).slice(home.length + 1)),
    ['.virtualenvs/python3.8', "ada's/.venv", 'deep/er/.venv'],
  )
  t.match((await running.ask('GET', `${PREFIX}/lab`)).body, /brokenEnvironments.*which is gone/)
  const kernel = await openKernel(running, 'python3', "ada's")
  t.match(await kernel.run('print(1)'), /3\.8, but the server now has Python 3\.\d+.*rebuild-env/)
  kernel.close()
  t.equal(running.log().match(/does not work/g)?.length, 3, 'kernels do not repeat the messages')
  t.equal(files(), before)
})

t.test('a job names the broken environment of its project', async (t) => {
  const { home, shell } = account(t)
  shell(OLD_VENV, '.virtualenvs/python3.8', GONE)
  t.equal(await runJob(t, 'python', home, write(home, 'a.py', 'print(1)')), '1\n')
  for (const [project, python] of Object.entries({ gone: GONE, replaced: REPLACED })) {
    shell(OLD_VENV, `${project}/.venv`, python)
    const script = write(home, `${project}/a.py`, 'print(1)')
    t.match(await runJob(t, 'python', home, script), `${project}/.venv does not work`)
  }
})

t.test('a job says if the Python of its project may not run, as with noexec', async (t) => {
  const { home, shell } = account(t)
  shell('python3 -m venv --without-pip --copies a/.venv && chmod a-x a/.venv/bin/python*')
  const output = await runJob(t, 'python', home, write(home, 'a/a.py', 'print(1)'))
  t.match(output, 'a/.venv does not work, because its Python may not run')
  t.notMatch(output, 'rebuild')
})

t.test(
  'a template that has lost its Python is not copied over the personal environment',
  async (t) => {
    const { home, shell } = account(t)
    for (const folder of ['ides/jupyter/environments', '.virtualenvs']) {
      shell(OLD_VENV, `${folder}/python3.8`, GONE, folder.startsWith('.') ? 'pip-2' : 'pip-1')
    }
    const files = () => shell('find .virtualenvs -printf "%p %T@\\n"')
    const before = files()
    const script = write(home, 'a.sh', 'echo pip')
    t.equal(await runJob(t, 'shell', home, script, {}, join(home, 'ides')), 'pip\n')
    t.equal(files(), before)
  },
)

t.test(
  'a failed rebuild changes nothing, and a successful one keeps the old environment',
  async (t) => {
    const { home, shell, rebuild } = account(t)
    shell(OLD_VENV, 'thesis/.venv', REPLACED, 'mine-0.9', 'Not_There-2.0', 'pip-20.0')
    write(home, 'thesis/.venv/.project', 'of Pipenv')
    const files = (folder: string) =>
      shell('cd "$1" && find . -mindepth 1 -printf "%p %T@\\n" | sort', folder)
    const [project, old] = [files('thesis'), files('thesis/.venv')]
    t.match(rebuild('thesis/.venv', '--without', 'not_there'), {
      status: 1,
      stderr: /mine==0\.9[^]*\.venv is unchanged\. .* add --newest/,
    })
    t.equal(files('thesis'), project)

    t.match(rebuild('thesis/.venv', '--newest', '--without', 'not_there'), { status: 0 })
    t.equal(shell('thesis/.venv/bin/mine'), 'hello\n')
    t.equal(
      shell('. thesis/.venv/bin/activate && command -v mine'),
      `${home}/thesis/.venv/bin/mine\n`,
    )
    t.equal(readFileSync(join(home, 'thesis/.venv/.project'), 'utf8'), 'of Pipenv')
    t.equal(files('thesis/.venv.before-rebuild'), old)
    t.equal(shell('ls -A thesis'), '.venv\n.venv.before-rebuild\n')
    t.match(rebuild('thesis/.venv'), { status: 1, stderr: /left from an earlier rebuild/ })
  },
)

t.test('the packages of a personal environment go into that of the new Python', async (t) => {
  const { home, shell, rebuild } = account(t)
  shell(OLD_VENV, '.virtualenvs/python3.8', GONE, 'mine-1.0')
  const { path, python } = JSON.parse(rebuild('.virtualenvs/python3.8', '--json').stdout)
  t.equal(path, join(home, `.virtualenvs/python${python}`))
  t.equal(await runJob(t, 'shell', home, write(home, 'a.sh', 'mine')), 'hello\n')
  t.ok(existsSync(join(home, '.virtualenvs/python3.8/pyvenv.cfg')))
  shell(OLD_VENV, 'z/.venv', GONE)
  const running = await startIde(t, 'jupyterlab', { home })
  await until(() => running.log().includes('z/.venv does not work'))
  t.notMatch(running.log(), 'python3.8 does not work')
})

t.test('a rebuild refuses other folders and Pythons', async (t) => {
  const { shell, rebuild } = account(t)
  t.match(rebuild('.'), { status: 1, stderr: /is no virtual environment/ })
  shell(OLD_VENV, '.venv', GONE)
  t.match(rebuild('.venv', '--python', '/nonexistent'), {
    status: 1,
    stderr: /cannot create virtual/,
  })
})

t.test("root cannot rebuild a user's environment", needs('accounts'), async (t) => {
  const { home, shell } = account(t)
  shell(OLD_VENV, '.venv', GONE)
  const { stderr } = await run('ide', 'rebuild-environment', join(home, '.venv'))
  t.match(stderr, 'belongs to another account')
})

t.test('packages come from where they came from, and the last environment wins', async (t) => {
  const from = (origin: object) => ({ 'direct_url.json': JSON.stringify(origin) })
  const venv = (packages: object) => ({
    lib: { 'python3.8': { 'site-packages': { ...packages } } },
  })
  const folder = t.testdir({
    old: venv({
      'Both_Of.them-1.0.dist-info': {},
      'egg-2.0-py3.8.egg-info': {},
      'git-1.dist-info': from({
        url: 'https://example.org/g',
        vcs_info: { vcs: 'git', commit_id: 'abc' },
        subdirectory: 'py',
      }),
      'my-link.egg-link': '/work/link/src\n../',
      'own-0.1.dist-info': from({ url: 'file:///work/own', dir_info: { editable: true } }),
      'setuptools-44.0.dist-info': {},
      'torch-2.1.0+cpu.dist-info': {},
      torch: {},
    }),
    new: venv({ 'both_of_them-2.0.dist-info': {} }),
  })
  const packages = await readPackages([join(folder, 'old'), join(folder, 'new')])
  t.strictSame(packages.map((each) => toRequirement(each, false)).toSorted(), [
    '--editable=/work/link/',
    '--editable=file:///work/own',
    'both-of-them==2.0',
    'egg==2.0',
    'git @ git+https://example.org/g@abc#subdirectory=py',
    'setuptools',
    'torch==2.1.0+cpu',
  ])
})
