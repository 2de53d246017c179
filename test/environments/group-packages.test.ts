import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import t from 'tap'
import { siteVariables } from '../../src/placement/limits.ts'
import { needs } from '../fixtures/needs.ts'
import { runJob, uv, write } from '../ides/fixtures/home-jobs.ts'
import { asUser, makeHome } from '../ides/fixtures/running-ide.ts'
import { makeWheel } from '../ides/fixtures/wheel.ts'

const [home, course] = [makeHome(t), join(makeHome(t), 'stat 201')]
const limits = { '@stat201': { packages: course }, '@typo': { packages: '/nowhere' } }
const run = (groups: string[], script: string, workingDirectory = home) =>
  runJob(t, 'shell', home, write(home, 'a.sh', script), {
    environment: siteVariables(limits, 'ada', groups),
    workingDirectory,
  })
const shell = (script: string) =>
  execFileSync('sh', ['-ec', script], {
    cwd: home,
    env: { HOME: home, PATH: '/usr/bin:/bin', course },
    stdio: 'pipe',
    ...asUser,
  })

t.test("Python has a group's packages behind the user's own, and not in projects", async (t) => {
  const wheel = makeWheel(t, 'lecture')
  shell(
    `${uv} venv "$course"; ${uv} venv thesis/.venv; ${uv} pip install --offline -p "$course" ${wheel}`,
  )
  const where = `python -c 'import lecture; print(lecture.__file__)'`
  t.match(await run(['stat201'], `lecture; ${where}`), `hello\n${course}/lib/`)
  t.match(await run([], where), 'ModuleNotFoundError', 'after leaving the group')
  t.match(await run(['stat201'], where, join(home, 'thesis')), 'ModuleNotFoundError')
  t.match(await run(['stat201', 'typo'], where), /stat 201[^]*lacks the packages of \/nowhere/)
  const own = `pip install -q --no-index --force-reinstall ${wheel}; ${where}`
  t.match(await run(['stat201'], own), `${home}/.virtualenvs/`)
  t.equal(String(shell('"$course/bin/lecture"')), 'hello\n', "the group's copy stays")
})

t.test("R has a group's library between the user's and the server's", needs('r'), async (t) => {
  const libraries = `Rscript -e 'writeLines(.libPaths())'`
  shell('mkdir -p "$course/R/1.0"')
  t.match(await run(['stat201'], libraries), 'has no packages for R')
  const library = `${course}/R/${String(shell(`Rscript -e 'cat(format(getRversion()[, 1:2]))'`))}`
  shell(`mkdir '${library}'`)
  const [own = '', ...ofServer] = String(shell(libraries)).split('\n')
  t.match(own, `${home}/R/`)
  t.equal(await run(['stat201'], libraries), [own, library, ...ofServer].join('\n'))
})
