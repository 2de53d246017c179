import * as fs from 'node:fs'
import { dirname, join } from 'node:path'
import t, { type Test } from 'tap'
import { adaptEvents } from '../../../src/ides/rstudio/front/events.ts'
import { SavedWorkspace } from '../../../src/ides/rstudio/front/saved-workspace.ts'
import { SessionState } from '../../../src/ides/rstudio/front/session-state.ts'

// The files are those that rsession 2024.04 writes. The long tests do the same with the real one.
const R = 'sessions/active/session-1'
const SAVE = `${R}/suspended-session-data`
const log = (line: string) => t.fail(line)
let clock = 1_000_000

/** Writes files one after the other, each a second later than the one before. */
function write(folder: string, files: Record<string, string>): void {
  for (const [name, text] of Object.entries(files)) {
    fs.mkdirSync(dirname(join(folder, name)), { recursive: true })
    fs.writeFileSync(join(folder, name), text)
    fs.utimesSync(join(folder, name), ++clock, clock)
  }
}

const read = (folder: string, name: string) => fs.readFileSync(join(folder, name), 'utf8')

function open(home: string, sessionId: string, folder = home) {
  const state = new SessionState({ home, sessionId, environment: {}, log })
  return Object.assign(state, { isNew: state.open(folder) })
}

/** Returns a home in which a released version has suspended the session `old`. */
function releasedHome(t: Test, more: Record<string, string> = {}) {
  const home = t.testdir()
  const standard = join(home, '.local/share/rstudio')
  write(standard, {
    [`${R}/properites/running`]: '0',
    [`${SAVE}/environment_vars`]:
      'ATELIER_DIRECTORY="/gone"\nRSTUDIO_HTTP_REFERER="http://h/s/old/"\n',
    [`${SAVE}/environment`]: 'variables',
    'sources/session-1/AB': 'unsaved',
    history_database: 'plot(cars)',
    ...more,
  })
  return { home, standard }
}

t.test('each session has a private state, and all share recent projects', async (t) => {
  const home = t.testdir()
  const [one, two] = [open(home, 'one'), open(home, 'two')]
  t.not(one.folder, two.folder)
  t.equal(fs.statSync(one.folder).mode & 0o777, 0o700)
  write(one.folder, { 'monitored/lists/project_mru': '~/a.Rproj' })
  t.equal(read(two.folder, 'monitored/lists/project_mru'), '~/a.Rproj')
  t.equal(read(two.folder, 'rstudio-server.json'), read(one.folder, 'rstudio-server.json'))
})

t.test('all sessions share the assistant and the formatter', async (t) => {
  const { home } = releasedHome(t, { 'air/0.9.0/bin/air': 'formatter' })
  const first = open(home, 'first')
  write(first.folder, { 'pai/bin/package.json': 'assistant' })
  fs.rmSync(first.folder, { recursive: true })
  // This session is from a release that did not share them.
  write(join(dirname(first.folder), 'earlier'), { 'air/own': 'its own' })
  const [next, earlier] = [open(home, 'next'), open(home, 'earlier')]
  t.equal(read(next.folder, 'air/0.9.0/bin/air'), 'formatter')
  for (const { folder } of [next, earlier])
    t.equal(read(folder, 'pai/bin/package.json'), 'assistant')
  t.equal(read(earlier.folder, 'air/own'), 'its own')
})

t.test('one session takes over the workspace that a released version saved', async (t) => {
  const { home, standard } = releasedHome(t)
  t.equal(open(home, 'elsewhere', join(home, 'project')).isNew, true, 'not one in a folder')
  const taker = open(home, 'old', join(home, 'project'))
  t.equal(taker.isNew, false)
  t.equal(read(taker.folder, `${SAVE}/environment`), 'variables')
  t.equal(read(taker.folder, 'sources/session-1/AB'), 'unsaved')
  t.equal(read(taker.folder, 'history_database'), 'plot(cars)')
  t.equal(fs.existsSync(join(standard, R)), false)
  t.equal(open(home, 'next').isNew, true)
})

for (const [whose, more] of [
  ['a session that still runs', { [`${R}/properites/running`]: '1' }],
  ['another RStudio', { [`${SAVE}/environment_vars`]: 'HOME="/home/a"\n' }],
] as const) {
  t.test(`the workspace of ${whose} stays where it is`, async (t) => {
    const { home, standard } = releasedHome(t, more)
    const { isNew, folder } = open(home, 'new')
    t.equal(isNew, true)
    t.equal(read(standard, `${SAVE}/environment`), 'variables')
    t.equal(fs.existsSync(join(folder, 'sources/session-1')), false)
  })
}

t.test('a run knows when a later one has claimed the state', async (t) => {
  const home = t.testdir()
  const [lost, later] = [open(home, 'one'), open(home, 'one')]
  t.strictSame([lost.isOwn(), later.isOwn()], [false, true])
})

const whole = (version: string) => ({
  [`${SAVE}/rversion`]: version,
  [`${SAVE}/options`]: `options ${version}`,
  [`${SAVE}/environment`]: `variables ${version}`,
})
const INCOMPLETE = {
  [`${SAVE}/rversion`]: '2',
  [`${SAVE}/options`]: '',
  [`${SAVE}/environmentTmp`]: 'vari',
}

/** Begins a run of a session as the front does. */
function beginRun(state: SessionState) {
  const workspace = new SavedWorkspace(state)
  const lost = workspace.recover()
  workspace.backUp()
  return { workspace, lost }
}

t.test('the previous save stays until the new one is complete', async (t) => {
  const state = open(t.testdir(), 'one')
  write(state.folder, whole('1'))
  const savedAt = clock * 1000
  write(state.folder, { [`${SAVE}/search_path`]: 'written after the variables' })
  const progress = beginRun(state).workspace.progress()
  t.equal(progress(), 0)
  write(state.folder, INCOMPLETE)
  t.equal(progress(), 5)

  const { lost, workspace } = beginRun(state)
  t.equal(lost?.restoredFrom, savedAt, 'after a kill, the next run reports the loss')
  t.equal(read(state.folder, `${SAVE}/options`), 'options 1')
  t.strictSame(fs.readdirSync(join(state.folder, SAVE)), [
    'environment',
    'options',
    'rversion',
    'search_path',
  ])

  write(state.folder, INCOMPLETE)
  t.equal(workspace.finish({ hasWork: true }), false, 'R has exited, because the disk is full')
  t.equal(read(state.folder, `${SAVE}/options`), 'options 1')
  t.equal(beginRun(state).lost?.restoredFrom, savedAt)
  t.equal(beginRun(state).lost, null, 'the loss is reported once')
})

t.test('a complete save counts, even if the front is killed after it', async (t) => {
  const state = open(t.testdir(), 'one')
  write(state.folder, whole('1'))
  beginRun(state)
  fs.rmSync(join(state.folder, SAVE, 'environment'))
  write(state.folder, whole('2'))
  const { lost, workspace } = beginRun(state)
  t.equal(lost, null)
  t.equal(read(state.folder, `${SAVE}/options`), 'options 2')
  t.equal(workspace.finish({ hasWork: false }), true)
  t.equal(workspace.finish({ hasWork: true }), false, 'R has ended without a save')
})

t.test('variables that are cut off do not replace the previous ones', async (t) => {
  const state = open(t.testdir(), 'one')
  write(state.folder, whole('1'))
  const { workspace } = beginRun(state)
  // R renames its new file over the old one.
  fs.rmSync(join(state.folder, SAVE, 'environment'))
  write(state.folder, { ...whole('2'), [`${SAVE}/environment`]: 'RDX3\nX\n and no end' })
  t.equal(workspace.finish({ hasWork: true }), false)
  t.equal(read(state.folder, `${SAVE}/environment`), 'variables 1')
})

t.test('an incomplete first save is removed', async (t) => {
  const state = open(t.testdir(), 'one')
  write(state.folder, INCOMPLETE)
  t.equal(beginRun(state).lost?.restoredFrom, null)
  t.equal(fs.existsSync(join(state.folder, SAVE)), false)
})

t.test("a save forgets the variables of earlier runs, but not the user's", async (t) => {
  const state = open(t.testdir(), 'one')
  write(state.folder, {
    [`${SAVE}/environment_vars`]: 'ATELIER_TOKEN="a"\nMINE="PATH=1"\nPATH="/old"\n',
  })
  new SavedWorkspace(state).forgetVariables(['PATH'])
  t.equal(read(state.folder, `${SAVE}/environment_vars`), 'MINE="PATH=1"\n')
})

t.test('events lead to apps through Atelier, and keep their ids and all other text', async (t) => {
  const warning = (version: string) => ({ message: `Quarto CLI version ${version} is installed` })
  const kept = [
    { id: 3, type: 'console_output', data: { text: 'http://127.0.0.1:80' } },
    { id: 4, type: 'viewer_navigate', data: { url: 'http://127.0.0.1:80.example.org/' } },
    { id: 5, type: 'show_warning_bar', data: warning('0.9') },
  ]
  const result = [
    { id: 1, type: 'shiny_viewer', data: { url: 'http://127.0.0.1:4321?a=b' } },
    { id: 2, type: 'show_warning_bar', data: warning('') },
    ...kept,
  ]
  t.strictSame(JSON.parse(adaptEvents(JSON.stringify({ result }))).result, [
    { id: 1, type: 'shiny_viewer', data: { url: 'p/4321/?a=b' } },
    { id: 2, type: 'console_output', data: { text: '', console: '' } },
    ...kept,
  ])
})
