import { execFileSync } from 'node:child_process'
import { chmodSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import t from 'tap'
import { jobCommand } from '../../src/jobs/command/job-command.ts'
import { jobRequest } from '../../src/jobs/requests/job-request.ts'
import { expectedPrograms } from '../../src/jobs/requests/expected-programs.ts'
import { environmentRecorder } from '../../src/jobs/schedules/kept-environment.ts'
import type { ChosenVersions } from '../../src/environments/language-version.ts'
import { Versions } from '../../src/environments/versions.ts'
import { vscodeScript } from '../../src/ides/vscode/vscode-script.ts'
import { silent } from '../fixtures/silent-log.ts'
import { write } from '../ides/fixtures/home-jobs.ts'
import { asUser, makeHome } from '../ides/fixtures/running-ide.ts'

// Scripts stand in for the versions of R. test/long/rstudio/ runs real ones.

const home = makeHome(t, "it's my home")
let runs = 0

function put(path: string, text = ''): string {
  execFileSync('mkdir', ['-p', dirname(join(home, path))], asUser)
  return write(home, path, text)
}

function makeR(version: string, prefix = `r/${version}`): string {
  for (const name of ['R', 'Rscript']) {
    const script = `#!/bin/sh\nif [ "$1" = RHOME ]; then echo /${version}; else echo R version ${version}$LOADED; fi\n`
    chmodSync(put(`${prefix}/bin/${name}`, script), 0o755)
  }
  return join(home, prefix, 'bin/R')
}

const lock = (folder: string, version: string) =>
  put(
    `${folder}/renv.lock`,
    `\uFEFF{\r\n  "R": {\r\n    "Version": "${version}"\r\n  },\r\n "Packages": {"a": {"Version": "1.0"}}}`,
  )

const [inPath = '', old = '', newer = ''] = ['8.0.0', '8.1.2', '8.10.1'].map((version) =>
  makeR(version),
)
makeR('8.3.0', 'module')
put('modules/init/sh', 'module() { PATH="$HOME/module/bin:$PATH"; export LOADED=" $2"; }')
const rPlaces = { paths: ['~/r/*'], modules: ['R/8.30', 'R/8.3.0-gfbf'] }

function shell(args: readonly string[], cwd = home, more = {}, input = ''): string {
  const own = dirname(put(`run-${++runs}/made`))
  const env = {
    PATH: `${dirname(inPath)}:/usr/bin:/bin`,
    HOME: home,
    MODULESHOME: join(home, 'modules'),
    ATELIER_DIRECTORY: own,
    ...more,
  }
  return execFileSync('/bin/sh', ['-c', 'exec /bin/sh "$@" 2>&1', 'sh', ...args], {
    cwd,
    env,
    input,
    encoding: 'utf8',
    ...asUser,
  })
}

const requestIn = (folder: string) => jobRequest({ script: put(`${folder}/a.R`) })

function job(folder: string, more = {}, variables = {}): string {
  const context = { home, versions: {}, commands: {}, rPaths: rPlaces }
  const command = jobCommand({ id: 'a', ...requestIn(folder), ...more }, context)
  return shell(command.args, command.workingDirectory, variables, command.stdin).trim()
}

function session(folder: string, versions: ChosenVersions = {}): string {
  const context = {
    sessionId: 'i',
    prefix: '/s/i',
    home,
    secret: 's',
    folder: dirname(put(`${folder}/made`)),
    versions,
    rPaths: rPlaces,
  }
  return (
    shell(['-c', vscodeScript(['Rscript'], context)], home, { ATELIER_SOCKET: 's' })
      .trim()
      .split('\n')
      .at(-1) ?? ''
  )
}

const runAs = async (_user: string, script: string) => shell(['-c', script])
const versions = new Versions({
  places: { python: { paths: [], modules: [] }, r: rPlaces },
  runAs,
  log: silent,
})
const deps = { runAs, versions, ides: { rPaths: rPlaces } }

t.test('the nearest renv.lock chooses the minor version for sessions and jobs', async (t) => {
  lock('study', '8.1.0')
  lock('study/later', '8.10.0')
  t.strictSame(
    [job('study/scripts'), session('study'), job('study/later'), job('other')],
    ['8.1.2', '8.1.2', '8.10.1', '8.0.0'].map((version) => `R version ${version}`),
  )
})

t.test('a job gets the R of its project also if it cannot write the commands for it', async (t) => {
  put('full/bin/R/in-the-way')
  const own = join(home, 'full')
  // A host with sbatch first prints a warning.
  t.match(job('study', {}, { ATELIER_DIRECTORY: own }), /^R version 8\.1\.2$/m)
})

t.test("the R of the job's Python environment does not hide that of renv.lock", async (t) => {
  const prefix = dirname(dirname(makeR('9.9.9', 'geo')))
  const program = put('geo/bin/python', '#!/bin/sh\n')
  chmodSync(program, 0o755)
  const python = {
    id: program,
    language: 'python',
    version: '3.12',
    label: 'geo',
    source: 'venv',
    program,
    prefix,
  }
  const context = { home, versions: { python } as ChosenVersions, commands: {}, rPaths: rPlaces }
  const { args, workingDirectory, stdin } = jobCommand({ id: 'a', ...requestIn('both') }, context)
  t.match(shell(args, workingDirectory, {}, stdin), /^R version 9\.9\.9$/m)
  lock('both', '8.1.0')
  t.match(shell(args, workingDirectory, {}, stdin), /^R version 8\.1\.2$/m)
})

t.test('renv.lock finds a module by the version in its name', async (t) => {
  lock('cluster', '8.3.1')
  t.strictSame([job('cluster'), session('cluster')], Array(2).fill('R version 8.3.0 R/8.3.0-gfbf'))
})

t.test('a job that allows it says that the R of renv.lock is missing', async (t) => {
  const file = lock('ancient', '7.9.0')
  t.equal(
    job('ancient', {}, { ATELIER_ALLOW_FALLBACK: 'yes' }),
    `atelier: Warning: ${file} names R 7.9, which this server does not have.\nR version 8.0.0`,
  )
})

t.test(
  'a folder remembers the R that was chosen for its session, unless it is the home',
  async (t) => {
    const choose = (r: string) => versions.choose('ada', 'vscode', { python: null, r })
    for (const [folder, r] of [
      ['kept', old],
      ['second', old],
      ['kept', newer],
      ['.', old],
    ] as const)
      session(folder, await choose(r))
    t.strictSame(
      [session('kept'), job('kept/below'), job('second'), job('other')],
      ['8.10.1', '8.10.1', '8.1.2', '8.0.0'].map((version) => `R version ${version}`),
    )
    t.equal(
      readFileSync(join(home, '.config/atelier/project-r'), 'utf8').trim().split('\n').length,
      2,
    )
  },
)

t.test('a schedule keeps its R when renv.lock changes or appears', async (t) => {
  const keep = environmentRecorder(deps)
  t.equal((await keep('ada', requestIn('study'))).r, old)
  t.equal((await keep('ada', requestIn('cluster'))).r, 'module:R/8.3.0-gfbf')
  const request = await keep('ada', requestIn('plain'))
  lock('plain', '8.1.0')
  t.match(
    job('plain', { ...request, schedule: 's' }),
    /^atelier: Warning: This schedule keeps the default R, .*\nR version 8\.0\.0$/,
  )
})

t.test('the dialogs and the command line know the R of a project', async (t) => {
  t.strictSame((await expectedPrograms(deps, 'ada', requestIn('study'))).items, [
    { language: 'r', version: '8.1.2', path: old },
  ])
  const fresh = new Versions({
    places: { python: { paths: [], modules: [] }, r: rPlaces },
    runAs,
    log: silent,
  })
  const all = await fresh.list('ada')
  const foldersOf = (id: string) =>
    all.find((each) => each.id === id)?.automaticIn?.map((folder) => folder.replace(home, '~'))
  t.strictSame([inPath, newer, 'module:R/8.3.0-gfbf'].map(foldersOf), [
    ['/'],
    ['~/kept', '~/study/later'],
    ['~/cluster'],
  ])
})
