import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { until } from '../../fixtures/until.ts'
import { makeFolder, notebook, runJob, write } from '../../ides/fixtures/home-jobs.ts'
import { openKernel, runInTerminal } from '../../ides/fixtures/kernel-socket.ts'
import { makeHome, startIde } from '../../ides/fixtures/running-ide.ts'
import { makeWheel } from '../../ides/fixtures/wheel.ts'

/** The wheels of install-project-tools.sh. */
const WHEELS = join(TEST_CACHE, 'project-tools')
const PYPROJECT = '[project]\nname="po"\nversion="0.1"\nrequires-python=">=3.11"\ndependencies=[]\n'
const WHERE = 'import sys; print(sys.prefix)'

const home = makeHome(t, 'home')
const running = await startIde(t, 'jupyterlab', { home })
const [name = ''] = readdirSync(join(home, '.virtualenvs'))
const personal = join(home, '.virtualenvs', name)
const packages = () => readdirSync(join(personal, 'lib', name, 'site-packages'))
await until(() => !existsSync(join(personal, '.preparing')))

// The tools are in the personal environment, where `pip install poetry` puts them.
const install = `uv pip install --quiet --no-index --find-links ${WHEELS} poetry pipenv pdm hatch`
t.match(await runInTerminal(running, `${install}; echo "status $?"`), 'status 0')
const before = packages().filter((each) => each !== '__pycache__')

/** For each tool, the file of a project and the command that creates its environment and removes all other packages. */
const TOOLS = [
  ['poetry', 'pyproject.toml', `${PYPROJECT}[tool.poetry]\npackage-mode=false\n`, 'poetry sync'],
  ['pipenv', 'Pipfile', '[packages]\n', 'pipenv install && pipenv clean'],
  [
    'pdm',
    'pyproject.toml',
    `${PYPROJECT}[tool.pdm]\ndistribution=false\n`,
    'pdm config check_update false && pdm config venv.in_project false && pdm install && pdm sync --clean',
  ],
  [
    'hatch',
    'pyproject.toml',
    `${PYPROJECT}[tool.hatch.envs.default]\nskip-install=true\n`,
    'hatch env create',
  ],
  // uv would take the machine's newest Python, which needs its own ipykernel.
  ['uv', 'pyproject.toml', PYPROJECT, `uv sync --offline --python ${name}`],
] as const

for (const [tool, file, text, command] of TOOLS) {
  await t.test(`${tool} has its own environment, which notebooks and jobs find`, async (t) => {
    const folder = join(home, tool)
    makeFolder(folder)
    write(folder, file, text)
    const line = `cd ${tool} && ${command} && ${tool} run python -c '${WHERE}' >prefix; cat prefix`
    const shown = await runInTerminal(running, line)
    const prefix = /(\/\S+)\s+terminal done/.exec(shown)?.[1] ?? ''
    t.ok(prefix.startsWith(home) && prefix !== personal, shown)

    const kernel = await openKernel(running, 'python3', tool)
    t.teardown(() => kernel.close())
    t.equal(await kernel.run(WHERE), `${prefix}\n`)
    const wheel = makeWheel(t, 'first')
    t.match(await kernel.run(`%pip install --no-index ${wheel}`), 'Successfully installed first')
    await kernel.run(`!uv pip install --offline ${makeWheel(t, 'second')}`)
    const job = write(folder, 'a.sh', `first; second; ${tool} run python -c '${WHERE}' 2>/dev/null`)
    t.equal(await runJob(t, 'shell', home, job), `hello\nhello\n${prefix}\n`)
    t.strictSame(
      packages().filter((each) => each !== '__pycache__'),
      before,
    )
  })
}

await t.test("a notebook job runs in Poetry's environment", async (t) => {
  const file = write(home, 'poetry/a.ipynb', notebook(WHERE))
  t.match(await runJob(t, 'notebook', home, file), `${home}/.cache/pypoetry/virtualenvs/po-`)
})

await t.test('`poetry sync` from a notebook or job changes only its own project', async (t) => {
  const kernel = await openKernel(running, 'python3', 'uv')
  t.teardown(() => kernel.close())
  t.match(await kernel.run('!cd ../poetry && poetry sync --no-ansi'), '2 removals')
  t.match(await kernel.run('!first'), 'hello')
  const job = write(home, 'a.sh', 'cd poetry && poetry sync')
  t.notMatch(await runJob(t, 'shell', home, job), /removal|not found/)
  t.strictSame(
    packages().filter((each) => each !== '__pycache__'),
    before,
  )
})
