import {
  chmodSync,
  mkdirSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { dirname } from 'node:path'
import t, { type Test } from 'tap'
import { findReaderFiles } from '../../src/jobs/mail/reader-files.ts'
import { jobRequest } from '../../src/jobs/requests/job-request.ts'
import { withMovedPaths, withTeamLinks } from '../../src/jobs/schedules/moved-paths.ts'
import { HARMLESS_SCRIPT, OUTSIDE_SCRIPT } from '../../src/system/formats/outside-scripts.ts'
import { withValues } from '../../src/system/program-text.ts'
import { parameterProblem } from '../../src/jobs/requests/parameter-problem.ts'
import { parameterNotebook } from '../fixtures/jobs/parameter-notebook.ts'
import { type Files, twinProject } from '../fixtures/jobs/twin-project.ts'

const SOURCES = new URL('../../src', import.meta.url).pathname

/** Returns a project, and a function that runs after-results.sh for the next run of a schedule that keeps two. */
function scheduleIn(t: Test, files: Files) {
  const project = twinProject(t, files)
  const runtime = project.path('../runtime')
  mkdirSync(runtime)
  symlinkSync(`${SOURCES}/jobs`, `${runtime}/jobs`)
  let runs = 0
  const after = (outcome: string, name: string, unmailed = '') => {
    const values = {
      GIVEN_OUTSIDE_SCRIPT: OUTSIDE_SCRIPT,
      GIVEN_HARMLESS_SCRIPT: HARMLESS_SCRIPT,
      GIVEN_SCHEDULE: 's',
      GIVEN_KEEP: '2',
      GIVEN_RUN: `${String(++runs).padStart(2, '0')}-job${runs}`,
      GIVEN_UNMAILED: unmailed,
    }
    writeFileSync(`${runtime}/values`, withValues('', values))
    const words = ['sh', `${runtime}/jobs/scripts/after-results.sh`, outcome, project.path(name)]
    return project.byHand(words, '.', { ATELIER_RUNTIME: runtime })
  }
  return { project, after }
}

t.test('readers get only the files that this run has written', async (t) => {
  const project = twinProject(t, {
    'out/old 1.csv': 'yesterday',
    'out/same.csv': 'yesterday',
    'stale.xlsx': 'yesterday',
    'a.sh': `echo today >out/same.csv; cp -p 'out/old 1.csv' 'out/copy 2.csv'
ln -s ../a.sh out/link.csv; touch 'out/a\n1 1 a.sh\nb.csv'`,
  })
  // The clock of this file server is ahead.
  utimesSync(project.path('stale.xlsx'), 4e9, 4e9)
  const job = { notify: { files: ['out/*.csv', 'stale.xlsx', project.path('out/same.csv')] } }
  const find = (id: string) =>
    findReaderFiles(
      async (_user, script) => `${(await project.byHand(['sh', '-c', script])).stdout}\n`,
      { ...jobRequest({ script: project.path('a.sh'), ...job }), id, user: 'ada' },
      dirname(project.path('.')),
    )
  t.match(await project.asJob('a.sh', job), { exitCode: 0 })
  const { written, unwritten } = await find('job1')
  t.strictSame(
    written.map(({ path }) => path),
    ['out/copy 2.csv', 'out/same.csv'].map(project.path),
  )
  t.strictSame(unwritten, ['stale.xlsx'])
  t.strictSame((await find('without-record')).written, [])
})

t.test(
  'a schedule removes only its own unchanged results, and a failure removes no good one',
  async (t) => {
    const names = ['a', 'b', 'c', 'd', 'e', 'f', 'failed 1', 'failed 2', 'failed 3', 'other']
    const { project, after } = scheduleIn(t, Object.fromEntries(names.map((name) => [name, 'x'])))
    for (const name of 'ab') await after('complete', name)
    for (const name of names.slice(6, 9)) await after('incomplete', name)
    t.strictSame(project.list(), names.toSpliced(6, 1))
    project.write({ b: 'with my notes' })
    for (const name of 'cd') await after('complete', name)
    rmSync(project.path('c'))
    symlinkSync('other', project.path('c'))
    for (const name of 'ef') await after('complete', name)
    t.strictSame(project.list(), ['b', 'c', 'e', 'f', 'failed 2', 'failed 3', 'other'])
  },
)

t.test('a page warns of the scripts of figures that it lacks, and of no others', async (t) => {
  const tag = (url: string) => `<script type="text/javascript" src="${url}"></script>\n`
  const usual = tag('https://a.example/require.min.js') + tag('https://b.example/MathJax.js')
  const { after } = scheduleIn(t, {
    'usual.html': usual,
    'tag.html': usual + tag('https://c.example/plotly.js'),
    'required.html': `${usual}  require(["plotly"], draw)\n`,
  })
  t.equal((await after('complete', 'usual.html')).stderr, '')
  t.match((await after('complete', 'tag.html')).stderr, /Warning: tag.html .* from c.example\. /)
  t.match((await after('complete', 'required.html')).stderr, /from a.example\. /)
})

t.test('a schedule follows a move with all its paths, and only with whole names', async (t) => {
  const inFolder = (folder: string) =>
    jobRequest({
      script: `${folder}/a.ipynb`,
      workingDirectory: folder,
      keptEnvironment: `${folder}/.venv`,
      args: ['data=/p/data'],
      results: { folder: `${folder}/out`, keep: 2 },
      notify: { files: [`${folder}/*.csv`, 'b.csv'] },
    })
  t.strictSame(withMovedPaths(inFolder('/p'), [{ from: '/p', to: '/q/$&' }]), inFolder('/q/$&'))
  t.equal(withMovedPaths(inFolder('/p2'), [{ from: '/p', to: '/q' }]), undefined)
})

t.test(
  'a move in a team folder also counts for its link in the home, and the reverse',
  async (t) => {
    const movesAfter = (from: string, to: string) =>
      withTeamLinks([{ from, to }], { home: '/home/ann', teams: '/srv/teams' }).slice(1)
    const real = { from: '/srv/teams/lab/a.py', to: '/srv/teams/lab/b.py' }
    const linked = { from: '/home/ann/teams/lab/a.py', to: '/home/ann/teams/lab/b.py' }
    t.strictSame(movesAfter(real.from, real.to), [linked])
    t.strictSame(movesAfter(linked.from, linked.to), [real])
    t.strictSame(movesAfter(real.from, '/data/a.py'), [{ from: linked.from, to: '/data/a.py' }])
    t.strictSame(movesAfter('/home/ann/teams/lab', '/home/ann/lab'), [], 'only the link has moved')
  },
)

t.test('a schedule removes earlier results whose folder was renamed', async (t) => {
  const { project, after } = scheduleIn(t, { 'old/a': 'x', 'old/b': 'x', 'old/c': 'x' })
  for (const name of 'ab') await after('complete', `old/${name}`)
  renameSync(project.path('old'), project.path('new'))
  const { stderr } = await after('complete', 'new/c')
  t.strictSame(readdirSync(project.path('new')), ['b', 'c'])
  t.match(stderr, /^atelier: Note: Removed /, 'a note is never the reason of a failure')
})

t.test('the dialog refuses a parameter that the document lacks', async (t) => {
  const declared = [{ name: 'year', default: '2026' }]
  t.equal(parameterProblem(['year=a=b'], declared), undefined)
  t.match(parameterProblem(['yaer=1'], declared), 'no parameter “yaer”. It has: year.')
  t.equal(parameterProblem(['yaer=1'], undefined), undefined)
})

t.test('a page warns of figures that it does not contain', async (t) => {
  const pages = {
    'altair.html': '  "vega": "https://cdn.jsdelivr.net/npm/vega@6?noext",',
    'bokeh.html': '  const js_urls = ["https://cdn.bokeh.org/bokeh/release/bokeh-3.9.2.min.js"];',
    'itables.html':
      "  import { ITable, jQuery as $ } from 'https://www.unpkg.com/dt/dt_bundle.js';",
    'frame.html': '<iframe height="300" src="map.html"></iframe>',
  }
  const whole = '<img src="data:image/png;base64,AA=="><a href="https://example.org/a.js">a</a>'
  const { after } = scheduleIn(t, { ...pages, 'whole.html': whole })
  for (const name of Object.keys(pages))
    t.match((await after('complete', name)).stderr, `Warning: ${name} does not contain`)
  t.notMatch((await after('complete', 'whole.html')).stderr, 'Warning')
})

t.test("results outside the notebook's folder are private", async (t) => {
  const project = twinProject(t, { 'a.ipynb': parameterNotebook('', 'print(1)') })
  const modes = (...names: readonly string[]) =>
    names.map((name) => statSync(project.path(name)).mode & 0o777)
  const storeIn = (name: string) =>
    project.asJob('a.ipynb', { results: { folder: project.path(name), html: 'with-code' } })
  await project.readOnly(() => project.asJob('a.ipynb'))
  t.strictSame(modes('../a.job1.ipynb'), [0o600])
  await storeIn('../new')
  t.strictSame(modes('../new', '../new/a.job1.ipynb', '../new/a.job1.html'), [0o700, 0o600, 0o600])

  mkdirSync(project.path('../lab'))
  chmodSync(project.path('../lab'), 0o2770)
  await Promise.all([storeIn('../lab/new'), storeIn('out')])
  await project.byHand(['touch', 'usual'])
  t.strictSame(modes('../lab/new/a.job1.html', 'out/a.job1.html'), modes('usual', 'usual'))
})

t.test('a result stays until its mail is sent', async (t) => {
  const { project, after } = scheduleIn(t, { a: 'x', b: 'x', c: 'x', d: 'x', e: 'x' })
  for (const name of 'abcd') await after('complete', name, 'job1 job22')
  t.strictSame(project.list(), ['a', 'c', 'd', 'e'])
  await after('complete', 'e')
  t.strictSame(project.list(), ['d', 'e'])
})
