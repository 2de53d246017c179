// Each page shows what people came for in a window of 1280 × 800, without scrolling.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Locator } from 'playwright-core'
import t, { type Test } from 'tap'
import { has } from '../../browser/admin-scenes.ts'
import { json } from '../../browser/answers.ts'
import { jobView, manyJobs, someSchedules } from '../../browser/job-scenes.ts'
import { type MockResponses, mockResponses, sessionView } from '../../browser/scenes.ts'
import { sharedBrowser } from '../../browser/shared-browser.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { submit, untilJob } from '../../fixtures/jobs/jobs.ts'
import { clusterChoice } from '../../fixtures/sessions/cluster-choice.ts'
import { IDE_NAMES, IDE_TITLES } from '../../../src/config/ide-names.ts'

const PROGRAMS = [
  { language: 'python', version: '3.12.1', path: '/home/alice/projects/thesis/.venv/bin/python3' },
  { language: 'r', version: '4.5.1', path: '/var/lib/atelier/ides/rstudio/r-4.5/bin/R' },
] as const

const IDES = IDE_NAMES.map((name) => ({
  name,
  title: IDE_TITLES[name],
  state: 'installed',
  version: '4.7.0',
  message: null,
}))

/** Opens a page. `fixed` has the bodies of further paths of the API. */
async function open(t: Test, path: string, responses: MockResponses = {}, fixed: object = {}) {
  const { page, address, screenshot } = await sharedBrowser(t)
  await mockResponses(page, responses)
  for (const [below, body] of Object.entries(fixed))
    await page.route(`**/api/v1/${below}`, (route) => json(route, 200, body))
  await page.goto(address + path)
  /** Returns how far down an element begins, and takes a picture. */
  const topOf = async (element: Locator) => {
    const { y = Infinity } = (await element.boundingBox()) ?? {}
    await screenshot(page, `first-screen-${t.name.split(':')[0]}`)
    return y
  }
  return { page, topOf }
}

t.test('home: a row has the folder, and no path of an interpreter', async (t) => {
  const sessions = (['rstudio', 'jupyterlab', 'vscode'] as const).map((ide) =>
    sessionView(ide, {
      ide,
      name: 'Thesis',
      folder: '/home/alice/projects/thesis',
      programs: [...PROGRAMS],
    }),
  )
  const { page, topOf } = await open(t, '/', { sessions }, { 'me/home': { path: '/home/alice' } })
  const row = page.getByRole('row', { name: 'Thesis' }).first()
  await topOf(row)
  t.match(await row.innerText(), /projects\/thesis\n/)
  t.notMatch(await row.innerText(), '/bin/')
})

t.test('new-session: the profile and the free GPUs are above the buttons', async (t) => {
  const nodeGpus = { total: 8, free: 3, mostFree: 2, custom: false }
  const clusters = [clusterChoice('Local', { isDefault: true, nodeGpus }), clusterChoice('Slurm')]
  const profile = {
    name: 'gpu',
    title: 'Deep learning',
    cpus: 16,
    memoryBytes: 2 ** 37,
    isDefault: true,
    cluster: null,
    options: { gpus: 2 },
  }
  const { page, topOf } = await open(
    t,
    '/',
    { sessions: [sessionView('a')] },
    { 'session-choices': { clusters }, profiles: { items: [profile] }, ides: { items: IDES } },
  )
  await page.getByRole('button', { name: 'New session' }).click()
  await page.getByRole('group', { name: 'Versions' }).waitFor()
  const buttons = await topOf(page.getByRole('button', { name: 'Start session' }))
  t.ok((await topOf(page.getByText('3 of 8 GPUs free'))) < buttons - 40)
  t.ok(
    ((await page.getByLabel('Resources').boundingBox())?.width ?? 0) > 450,
    'with all its limits',
  )
})

t.test('job: the output begins in the upper half', async (t) => {
  const { user } = await sharedBrowser(t)
  const { id } = await submit(user, { kind: 'shell', script: '/usr/bin/ldd', args: ['--help'] })
  await untilJob(user, id, { state: 'Finished' })
  const { page, topOf } = await open(t, `/jobs/${id}`)
  t.ok((await topOf(page.getByText('Usage: ldd'))) < 400)
})

t.test('long-job: the last line of a failed job is in the window', async (t) => {
  const { user } = await sharedBrowser(t)
  const script = join(await dataDirectory(t), 'long.sh')
  writeFileSync(script, 'seq 200; echo the last line; exit 1\n')
  const { id } = await submit(user, { kind: 'shell', script })
  await untilJob(user, id, { state: 'Finished' })
  const { page, topOf } = await open(t, `/jobs/${id}`)
  const output = page.getByRole('region', { name: 'Output' })
  t.ok((await topOf(output.getByText('the last line'))) < 780)
})

t.test('paths: a script in the home is shown from there', async (t) => {
  const jobs = [jobView('fit', { script: '/home/alice/projects/thesis/fit.R' })]
  const { page, topOf } = await open(t, '/jobs', { jobs }, { 'me/home': { path: '/home/alice' } })
  t.ok((await topOf(page.getByText('~/projects/thesis/fit.R'))) < 400)
})

t.test('jobs: a row names the exit code once', async (t) => {
  const reason = "It ended with exit code 3: Error: object 'fit' not found"
  const jobs = [jobView('model', { exitCode: 3, reason }), ...manyJobs(6)]
  const { page, topOf } = await open(t, '/jobs', { jobs })
  const row = page.getByRole('row', { name: 'model.R' })
  await topOf(row)
  t.strictSame((await row.innerText()).match(/exit code 3|not found/gi), [
    'exit code 3',
    'not found',
  ])
})

t.test("teacher: a student's job says that its output is private", async (t) => {
  const jobs = [jobView('homework', { user: 'bob' })]
  const { page, topOf } = await open(t, '/jobs/homework', { jobs, isUser: true })
  const note = page.getByText(/output (could not|of this job)/)
  await topOf(note)
  t.notMatch(await note.innerText(), 'Retrying')
})

t.test('dashboard: problems and running work come first', async (t) => {
  const { page, topOf } = await open(t, '/admin', has({ lost: true }))
  await page.getByText('Needs attention').waitFor()
  t.ok((await topOf(page.getByText('nightly report').first())) < 760)
  await page.getByRole('figure').first().waitFor()
  t.comment(`height: ${await page.evaluate<number>('document.body.scrollHeight')}`)
})

t.test('schedules: each time names its zone', async (t) => {
  const { page, topOf } = await open(t, '/schedules', {
    schedules: someSchedules(),
    jobs: manyJobs(6),
  })
  const row = page.getByRole('row', { name: 'nightly report' })
  await topOf(row)
  t.match(await row.innerText(), /Europe\/Berlin time[^]*your time/)
})

t.test('files: the entries begin below two rows of tools', async (t) => {
  const items = ['survey', 'materials'].map((name) => ({
    name,
    path: `/srv/teams/${name}`,
    state: 'ready',
  }))
  const { page, topOf } = await open(
    t,
    '/files?path=/usr/share',
    {},
    { 'teams?all=false': { mayCreate: true, items } },
  )
  t.ok((await topOf(page.getByRole('grid'))) < 280)
})

t.test('settings: the navigation is there', async (t) => {
  const { page, topOf } = await open(t, '/settings')
  await topOf(page.getByText('Appearance'))
  t.equal(await page.getByRole('navigation', { name: 'Your work' }).count(), 1)
})

t.test('audit: details without a value are left out', async (t) => {
  const { page, topOf } = await open(t, '/admin/audit')
  await topOf(page.getByText('/usr/bin/ldd').first())
  t.notMatch(await page.getByRole('table').innerText(), /\bnull\b/)
})
