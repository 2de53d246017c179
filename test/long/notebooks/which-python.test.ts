import { join } from 'node:path'
import t from 'tap'
import type { JobJson } from '../../../src/api/jobs/job-json.ts'
import type { ScheduleJson } from '../../../src/api/jobs/schedule-json.ts'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { submit, untilJob } from '../../fixtures/jobs/jobs.ts'
import { withBuiltInDatabase } from '../../fixtures/postgres/built-in-database.ts'
import { until } from '../../fixtures/until.ts'
import { uv } from '../../ides/fixtures/home-jobs.ts'
import { NotebookPage } from './notebook-page.ts'
import { startNotebookUser } from './notebook-user.ts'

/** The conda environment of install-conda.sh. */
const GEO = join(TEST_CACHE, 'geo')

const { atelier, user, browser, home, write, writeNotebook, shell } = await startNotebookUser(t)
const { page, screenshot } = browser
const script = join(home, 'work/where.sh')
await write('work/where.sh', 'python -c "import sys; print(sys.prefix)"')
await write('.conda/environments.txt', `${GEO}\n`)

async function printed({ id }: JobJson): Promise<string> {
  await untilJob(user, id, { state: 'Finished' })
  return (await (await user.fetch(`/api/v1/jobs/${id}/output`)).text()).trim()
}

async function createSchedule(name: string): Promise<ScheduleJson> {
  const wanted = { name, cron: '0 3 1 1 *', request: { script } }
  return (await user.request<ScheduleJson>('POST', '/api/v1/schedules', wanted)).body
}

async function run({ id }: ScheduleJson): Promise<string> {
  return printed((await user.request<JobJson>('POST', `/api/v1/schedules/${id}/run`)).body)
}

const nightly = await createSchedule('nightly')
const personal = nightly.pythonEnvironment ?? ''

await t.test("a new user's first job has python, and its page names it", async (t) => {
  t.match(personal, `${home}/.virtualenvs/python3`)
  const job = await submit(user, { script })
  t.equal(await printed(job), personal)
  await page.goto(`${user.address}/jobs/${job.id}`)
  const python = page.getByRole('definition').filter({ hasText: `${personal}/bin/python3` })
  t.match(await python.innerText(), /^3\.\d+\.\d+ at /)
  await page.getByText(/^\d\.\d+\.\d+ at \/\S+\/R$/).waitFor()
  await screenshot(page, 'job-programs')
})

await t.test('the dialog adds ipykernel, and the list names what the session runs', async (t) => {
  await shell(`${uv} venv --python ${GEO}/bin/python newer/.venv`)
  await page.goto(user.address)
  await page.getByRole('button', { name: 'New session' }).first().click()
  const dialog = page.getByRole('dialog', { name: 'New session' })
  await dialog.getByRole('radio', { name: 'JupyterLab', exact: true }).focus()
  await page.keyboard.press('Space')
  const offer = dialog.getByText(/\(venv newer\) cannot run notebooks, because it has no ipy/)
  await offer.waitFor({ state: 'attached' })
  // The list is folded on a machine with several Pythons.
  if (await offer.isHidden()) await dialog.getByText('more Pythons need ipykernel').click()
  const automatic = dialog.getByRole('option', { name: /^Python.*, automatic$/, selected: true })
  t.match(await automatic.textContent(), /^Python 3\.\d+\.\d+ \(your environment\)/)
  await dialog.getByRole('textbox', { name: 'Folder' }).fill(join(home, 'newer'))
  t.match(await automatic.textContent(), /^Python 3\.13\S* \(venv newer\)/)
  const add = dialog.getByRole('button', { name: /^Add ipykernel to .*newer/ })
  await add.click()
  t.match(await dialog.getByRole('alert').innerText(), /pip could not add ipykernel.*ERROR/)
  await screenshot(page, 'add-ipykernel')

  await shell(`echo "  ${TEST_CACHE}/wheels-3.13\ncompile = false" >>.config/pip/pip.conf`)
  await add.click()
  await add.waitFor({ state: 'detached' })
  const python = `${home}/newer/.venv/bin/python3`
  t.equal(await dialog.getByRole('combobox', { name: 'Python' }).inputValue(), python)
  await page.keyboard.press('Escape')

  const session = await user.start('jupyterlab', 'Active', { python, folder: join(home, 'work') })
  const row = page.getByRole('row').filter({ hasText: python })
  await row.locator('summary').click()
  t.match(await row.innerText(), /Python 3\.13\.\d+ · [^]*R \d\.\d+\.\d+ · \//)
  await screenshot(page, 'session-programs')

  await shell(`${uv} venv --python ${GEO}/bin/python bare/.venv`)
  await writeNotebook('bare/n.ipynb', ['1'])
  const notebook = new NotebookPage(page)
  await notebook.open(user, session, 'bare/n.ipynb')
  await notebook.start(0)
  await notebook.output(0).getByText(`${home}/bare/.venv cannot run notebooks`).waitFor()
  await screenshot(page, 'offer-kernel')
})

await t.test("the session's choice changes neither jobs nor schedules", async (t) => {
  t.equal(await printed(await submit(user, { script })), personal)
  t.equal(await run(nightly), personal)
})

await t.test('a schedule keeps its environment until its owner gives it up', async (t) => {
  await shell(`${uv} venv --python /usr/bin/python3 work/.venv`)
  const project = join(home, 'work/.venv')
  const warning = `This schedule keeps ${personal}, but a new job would use ${project}. To switch, run: atelier schedule edit ${nightly.id} --python default`
  const kept = `atelier: Warning: ${warning}\n${personal}`
  t.equal(await run(nightly), kept)
  await page.goto(`${user.address}/schedules`)
  const row = page.getByRole('row', { name: 'nightly' })
  await row.getByText(`Python · ${personal}`).waitFor()
  await row.getByText(warning).waitFor()
  const edit = async (keeps: boolean) => {
    await page.getByRole('button', { name: 'More actions for nightly' }).click()
    await page.getByRole('menuitem', { name: 'Edit…' }).click()
    await page.getByLabel(`Keep the Python environment ${personal}`).setChecked(keeps)
    await screenshot(page, 'schedule-keep')
    await page.getByRole('button', { name: 'Save' }).click()
    await page.getByRole('dialog').waitFor({ state: 'detached' })
  }
  await edit(true)
  t.equal(await run(nightly), kept)
  await edit(false)
  await row.getByText(`Python · ${project}`).waitFor()
  await screenshot(page, 'schedule-environment')
  t.equal(await run(nightly), project)
  await shell('rm -r work/.venv')
  t.match(
    await run(nightly),
    `environment of this schedule does not exist on this server: ${project}`,
  )
})

await t.test('a schedule of an earlier release runs what its folder remembered', async (t) => {
  const old = await createSchedule('old')
  await withBuiltInDatabase(atelier.directory, (client) =>
    client.query(`update atelier.schedules set request = request - 'keptEnvironment'`),
  )
  await write('.config/atelier/environments', `${home}\t${GEO}\n`)
  t.equal(await run(old), GEO)
  t.equal(await printed(await submit(user, { script })), personal, 'other jobs do not')
})

await t.test('a notebook job names the Python of its kernel', async (t) => {
  await writeNotebook('newer/n.ipynb', ['1'])
  const job = await submit(user, { script: join(home, 'newer/n.ipynb') })
  const path = `/api/v1/jobs/${job.id}/programs`
  const used = await until(
    async () => (await user.request<{ items: object[] }>('GET', path)).body.items[0],
  )
  t.match(used, {
    language: 'python',
    version: /^3\.13\./,
    path: `${home}/newer/.venv/bin/python3`,
  })
})
