import { execFileSync } from 'node:child_process'
import { chmodSync, chownSync, existsSync, symlinkSync } from 'node:fs'
import { dirname, join } from 'node:path'
import t from 'tap'
import { programText } from '../../src/system/program-text.ts'
import { needs } from '../fixtures/needs.ts'
import { runJob, write } from '../ides/fixtures/home-jobs.ts'
import { asUser, makeHome } from '../ides/fixtures/running-ide.ts'

const home = makeHome(t)
const outside = makeHome(t, 'outside')
const LOST_PYTHON = programText(
  new URL('../../src/environments/python/lost-python.sh', import.meta.url),
)

function put(path: string, text = ''): string {
  execFileSync('mkdir', ['-p', dirname(path)], asUser)
  return write('/', path, text)
}

/** Creates a project of the user with an environment, whose Python notes that it has run. */
function makeProject(folder: string, mode = 0o755): string {
  put(`${folder}/.venv/pyvenv.cfg`, 'version = 3.1.0\n')
  chmodSync(put(`${folder}/.venv/bin/python`, '#!/bin/sh\n[ $# = 0 ] || touch "$0.ran"\n'), 0o755)
  put(`${folder}/a.sh`, 'command -v python')
  chmodSync(folder, mode)
  return folder
}

const jobIn = (folder: string) =>
  runJob(t, 'shell', home, `${folder}/a.sh`, { environment: { ATELIER_ALLOW_FALLBACK: 'yes' } })
const FIND = programText(
  new URL('../../src/environments/python/find-environment.sh', import.meta.url),
)
/** Returns whether a session in the folder gets its environment. */
const usesOwn = async (folder: string) => {
  const script = `home=$1\n${FIND}find_project_environment "$2"; echo "$environment"`
  return String(execFileSync('sh', ['-c', script, 'sh', home, folder], asUser)).includes('/.venv')
}
const trust = (text: string) => put(`${home}/.config/atelier/trusted-folders`, text)

t.test("the user's own projects need no trust", async (t) => {
  t.ok(await usesOwn(makeProject(`${home}/open`, 0o777)))
  t.ok(await usesOwn(makeProject(`${outside}/scratch`)))
})

t.test('the environment of a folder that others can change needs trust', async (t) => {
  const open = makeProject(`${outside}/open`, 0o777)
  t.notOk(await usesOwn(open))
  t.match(await jobIn(open), `${open}/.venv/bin/python`, "a job uses the user's own")
  const inner = makeProject(`${outside}/inner`)
  chmodSync(`${inner}/.venv`, 0o777)
  t.notOk(await usesOwn(inner))
  put(`${outside}/teams/.atelier-teams`)
  const team = makeProject(`${outside}/teams/lab/study`)
  t.notOk(await usesOwn(team), 'in a team folder, whatever its mode')
  symlinkSync(team, `${home}/linked`)
  t.notOk(await usesOwn(`${home}/linked`), 'a link does not make it a folder of the home')

  trust(`\n${outside}/teams/la\n`)
  t.notOk(await usesOwn(team))
  trust(`${outside}/teams/lab/`)
  t.ok(await usesOwn(team))
  trust('')
})

t.test('the trust in a deleted team does not pass to the next one with its name', async (t) => {
  const command = programText(new URL('../../src/environments/trust-command.sh', import.meta.url))
  put(`${outside}/teams/.atelier-teams`)
  const project = makeProject(`${outside}/teams/again/study`)
  const env = {
    ...process.env,
    HOME: home,
    ATELIER_DIRECTORY: dirname(put(`${outside}/session/untrusted`, project)),
  }
  trust(`${outside}/teams/again\n${project}\n`)
  for (const time of ['2030-01-01', '2030-01-02']) {
    put(`${outside}/teams/.deleted-again`, `${time}\nann:1\n`)
    t.notOk(await usesOwn(project))
    execFileSync('sh', ['-c', command, 'sh', 'add', project], { ...asUser, env })
    t.ok(await usesOwn(project))
  }
  for (const name of ['.atelier-teams', '.deleted-study']) put(`${outside}/teams/again/${name}`)
  trust(`${outside}/teams/again\n`)
  t.notOk(await usesOwn(project), 'whatever the new members plant')
  trust('')
})

t.test("a colleague's environment is used with trust only", needs('accounts'), async (t) => {
  const folder = makeProject(`${outside}/foreign`)
  chownSync(`${folder}/.venv`, 1, 1)
  t.notOk(await usesOwn(folder))
  t.match(await jobIn(folder), `The environment of ${folder} is not used`)
  trust(`${folder}\n`)
  t.ok(await usesOwn(folder))
  trust('')
})

t.test('an untrusted environment is neither listed as a kernel nor probed', (t) => {
  const folder = makeProject(`${outside}/probed`, 0o777)
  chmodSync(`${folder}/.venv`, 0o777)
  symlinkSync(folder, join(home, 'probed'))
  const script = `${LOST_PYTHON}home=$1 environment=; needs_rebuild "$2"; known_environments`
  const list = () =>
    String(execFileSync('sh', ['-c', script, 'sh', home, `${folder}/.venv`], asUser))
  t.notMatch(list(), 'probed')
  t.notOk(existsSync(`${folder}/.venv/bin/python.ran`))
  trust(folder)
  t.match(list(), 'probed')
  t.ok(existsSync(`${folder}/.venv/bin/python.ran`))
  t.end()
})
