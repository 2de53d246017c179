import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { chownSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { needs } from '../fixtures/needs.ts'
import { runJob, write } from '../ides/fixtures/home-jobs.ts'
import { asUser, makeHome } from '../ides/fixtures/running-ide.ts'

// These tests imitate the files of the tools. test/long/notebooks/project-tools.test.ts runs the real ones.

const home = makeHome(t, "it's my home")
const POETRY = `${home}/.cache/pypoetry/virtualenvs`

/** Creates a file and its folders, as the user. */
function put(path: string, text = ''): string {
  execFileSync('mkdir', ['-p', join(path, '..')], asUser)
  return write('/', path, text)
}

function makeEnvironment(path: string): string {
  put(`${path}/pyvenv.cfg`)
  put(`${path}/bin/pip`)
  symlinkSync('/usr/bin/python3', `${path}/bin/python`)
  return path
}

/** Returns the hash by which Poetry and Hatch know a project. */
const idOf = (folder: string) => createHash('sha256').update(folder).digest('base64url').slice(0, 8)

function makeProject(name: string, file = 'pyproject.toml') {
  const folder = join(home, name)
  put(join(folder, file))
  return { folder, id: idOf(folder) }
}

function run(folder: string, script: string, environment: Record<string, string> = {}) {
  return runJob(t, 'shell', home, put(`${folder}/scripts/a.sh`, script), { environment })
}

async function environmentOf(folder: string, variables?: Record<string, string>): Promise<string> {
  return (await run(folder, 'command -v python', variables)).replace('/bin/python\n', '')
}

const personal = await environmentOf(join(home, 'plain'))

t.test("a job finds Poetry's environment for its project, and for no other", async (t) => {
  const numbers = Array.from({ length: 1000 }, (_, at) => String(at))
  const rare = ['-', '_'].map((letter) =>
    numbers.find((at) => idOf(join(home, letter + at)).includes(letter)),
  )
  for (const name of ['b c', 'ü', '[d]*', `-${rare[0]}`, `_${rare[1]}`]) {
    const { folder, id } = makeProject(name)
    t.equal(await environmentOf(folder), personal, 'before it exists')
    const environment = makeEnvironment(`${POETRY}/some-name-${id}-py3.11`)
    t.equal(await environmentOf(folder), environment)
  }
})

t.test('the version from `poetry env use` counts, and `.venv` comes first', async (t) => {
  const { folder, id } = makeProject('versions')
  for (const version of ['3.11', '3.12', '3.13']) makeEnvironment(`${POETRY}/v-${id}-py${version}`)
  put(`${POETRY}/envs.toml`, `[v-${id}]\nminor = "3.12"\n\n[other-12345678]\nminor = "3.13"\n`)
  t.equal(await environmentOf(folder), `${POETRY}/v-${id}-py3.12`)
  const inside = makeEnvironment(`${folder}/.venv`)
  t.equal(await environmentOf(folder), inside)
})

t.test("Poetry's settings move its environments", async (t) => {
  const { folder, id } = makeProject('moved')
  const [cache, path, variable] = ['big disk/virtualenvs', 'envs', 'more'].map((place) =>
    makeEnvironment(`${home}/${place}/m-${id}-py3.11`),
  )
  const settings = { XDG_CONFIG_HOME: `${home}/settings` }
  put(`${home}/settings/pypoetry/config.toml`, `cache-dir = "~/big disk"\n[other]\npath = "/"\n`)
  t.equal(await environmentOf(folder, settings), cache)
  put(`${folder}/poetry.toml`, '[virtualenvs]\npath = "~/envs"')
  t.equal(await environmentOf(folder, settings), path)
  t.equal(await environmentOf(folder, { POETRY_VIRTUALENVS_PATH: `${home}/more` }), variable)
})

t.test('a job finds the environments of Pipenv, Hatch, PDM and uv', async (t) => {
  const pipenv = makeProject('pipenv', 'Pipfile')
  for (const [place, variables] of [
    ['.local/share/virtualenvs', {}],
    ['workon', { WORKON_HOME: '~/workon' }],
  ] as const) {
    put(`${makeEnvironment(`${home}/${place}/a-other`)}/.project`, home)
    put(`${makeEnvironment(`${home}/${place}/p-12345678`)}/.project`, pipenv.folder)
    t.equal(await environmentOf(pipenv.folder, variables), `${home}/${place}/p-12345678`)
  }

  const hatch = makeProject('hatch')
  const data = `${home}/.local/share/hatch/env/virtual/h/${hatch.id}`
  for (const name of ['docs', 'h', 'test']) makeEnvironment(`${data}/${name}`)
  t.equal(await environmentOf(hatch.folder), `${data}/h`)

  const pdm = makeProject('pdm')
  put(`${pdm.folder}/.pdm-python`, `${makeEnvironment(`${home}/of pdm`)}/bin/python`)
  t.equal(await environmentOf(pdm.folder), `${home}/of pdm`)

  const uv = makeProject('uv')
  put(`${uv.folder}/uv.lock`)
  const named = makeEnvironment(`${uv.folder}/env`)
  t.equal(await environmentOf(uv.folder, { UV_PROJECT_ENVIRONMENT: 'env' }), named)
})

t.test("a project cannot name another account's environment", needs('accounts'), async (t) => {
  const { folder } = makeProject('shared')
  put(`${folder}/.pdm-python`, `${makeEnvironment(`${home}/foreign`)}/bin/python`)
  chownSync(`${home}/foreign`, 0, 0)
  t.match(await environmentOf(folder), /^atelier: The environment .*foreign is not used/)
  t.match(await environmentOf(folder, { ATELIER_ALLOW_FALLBACK: 'yes' }), personal)
})

t.test('VIRTUAL_ENV names only an environment that the user has activated', async (t) => {
  const { folder } = makeProject('active')
  const show = 'echo "${VIRTUAL_ENV-none}"'
  const mine = { VIRTUAL_ENV: makeEnvironment(`${home}/mine`) }
  t.equal(await run(folder, show), 'none\n')
  t.equal(await run(folder, show, mine), `${mine.VIRTUAL_ENV}\n`)
  makeEnvironment(`${folder}/.venv`)
  t.equal(await run(folder, show), 'none\n')
  t.equal(await run(folder, show, mine), 'none\n', 'uv would install into the wrong environment')
})

t.test('CONDA_PREFIX names only the environment that runs', async (t) => {
  const { folder } = makeProject('conda')
  const login = { CONDA_PREFIX: makeEnvironment(`${home}/geo`) }
  t.equal(await run(folder, 'echo $CONDA_PREFIX', login), `${home}/geo\n`)
  makeEnvironment(`${folder}/.venv`)
  t.equal(await run(folder, 'echo $CONDA_PREFIX', login), '\n')
})

t.test('a project keeps the commands of the personal environment, behind its own', async (t) => {
  const { folder } = makeProject('commands')
  const own = makeEnvironment(`${folder}/.venv`)
  const commands = [`${personal}/bin/poetry`, `${personal}/bin/pytest`, `${own}/bin/pytest`]
  execFileSync('chmod', ['+x', ...commands.map((path) => put(path))])
  t.equal(await run(folder, 'command -v poetry pytest'), `${commands[0]}\n${commands[2]}\n`)
})
