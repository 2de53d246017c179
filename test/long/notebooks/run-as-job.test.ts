import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import t from 'tap'
import type { JobJson } from '../../../src/api/jobs/job-json.ts'
import type { ScheduleJson } from '../../../src/api/jobs/schedule-json.ts'
import { parameterNotebook } from '../../fixtures/jobs/parameter-notebook.ts'
import { until } from '../../fixtures/until.ts'
import { NotebookPage } from './notebook-page.ts'
import { startNotebookUser } from './notebook-user.ts'

const { user, browser, home, shell, write } = await startNotebookUser(t)

t.afterEach(async (t) => {
  if (!t.passing()) await browser.showFailure(t.name)
})

async function newTabAfter(act: () => Promise<void>): Promise<Page> {
  const [tab] = await Promise.all([browser.context.waitForEvent('page'), act()])
  return tab
}

async function chooseInMenu(page: Page, item: string): Promise<void> {
  await page.getByRole('menuitem', { name: 'Atelier' }).click()
  await page.getByText(item).click()
}

/** Returns the path and the session with which `act` opens the dialog "Publish". */
async function publishedBy(act: () => Promise<void>): Promise<object> {
  const tab = await newTabAfter(act)
  await tab.waitForURL(({ pathname }) => pathname === '/publications')
  const query = new URL(tab.url()).searchParams
  await tab.close()
  return { path: query.get('path'), from: query.get('from') }
}

async function scheduledScript(): Promise<string | null | undefined> {
  const { body } = await user.request<{ items: ScheduleJson[] }>('GET', '/api/v1/schedules')
  return body.items[0]?.request.script
}

t.test('a notebook becomes a schedule in JupyterLab, which follows its moves', async (t) => {
  await write('study/weekly.ipynb', parameterNotebook('year = 2026', 'print("sum", year + 1)'))
  const session = await user.start('jupyterlab')
  const notebook = new NotebookPage(await browser.context.newPage())
  const { page } = notebook
  await notebook.open(user, session, 'study/weekly.ipynb')
  await notebook.run(0)
  const tab = await newTabAfter(async () => {
    await chooseInMenu(page, 'Schedule…')
    await page.getByRole('dialog').getByRole('button', { name: 'Save' }).click()
  })
  await tab.getByText('year = 2026').waitFor()
  await tab.getByLabel('Parameters').fill('yaer=2030')
  await tab.getByText('The document has no parameter “yaer”. It has: year.').waitFor()
  await tab.getByRole('button', { name: 'Create schedule' }).click()
  await browser.screenshot(tab, 'schedule-from-jupyter')
  await tab.getByLabel('Parameters').fill('year=2030')
  await tab.getByLabel('Also produce').selectOption({ label: 'HTML without code' })
  await tab.getByRole('textbox', { name: 'Folder for results' }).fill('~/study/out')
  await tab.getByLabel('Results to keep').fill('3')
  await tab.getByRole('button', { name: 'Create schedule' }).click()
  await tab.getByRole('row', { name: 'weekly.ipynb' }).waitFor()

  await page.bringToFront()
  await page.getByRole('tab', { name: 'weekly.ipynb' }).click({ button: 'right' })
  await page.getByText('Rename Notebook…').click()
  await page.getByRole('dialog').getByRole('textbox').fill('sales.ipynb')
  await page.getByRole('dialog').getByRole('button', { name: 'Rename' }).click()
  await page.getByRole('button', { name: 'Update schedules' }).click()
  await until(async () => (await scheduledScript()) === join(home, 'study/sales.ipynb'))
  await page.locator('.jp-Notebook .cm-content').first().fill('year = 2027')
  const published = await publishedBy(async () => {
    await page.locator('.jp-BreadCrumbs-home').click()
    await page.locator('.jp-DirListing-item', { hasText: 'study' }).click({ button: 'right' })
    await page.getByRole('menuitem', { name: 'Publish…' }).click()
    await page.getByRole('dialog').getByRole('button', { name: 'Save' }).click()
  })
  t.strictSame(published, { path: join(home, 'study'), from: session.id }, 'a folder is published')
  t.match(await shell('cat study/sales.ipynb'), 'year = 2027', 'with its changes')
  await page.close()

  await tab.goto(`${user.address}/files`)
  await tab.getByRole('button', { name: /actions for study/i }).click()
  await tab.getByRole('menuitem', { name: 'Rename' }).click()
  await tab.getByRole('dialog').getByLabel('Name').fill('thesis')
  await tab.keyboard.press('Enter')
  await tab.getByText('Schedules use the old path').waitFor()
  await browser.screenshot(tab, 'schedules-after-move')
  await tab.getByRole('button', { name: 'Update schedules' }).click()
  await tab.getByText('The schedules were updated').waitFor()

  await tab.goto(`${user.address}/schedules`)
  await tab.getByRole('button', { name: 'Run now: weekly.ipynb' }).click()
  await tab.getByRole('link', { name: 'Open HTML' }).click()
  await tab.frameLocator('iframe').frameLocator('iframe').getByText('sum 2031').waitFor()
  await browser.screenshot(tab, 'notebook-html')
  t.match(decodeURIComponent(tab.url()), `${home}/thesis/out/sales.`)
  t.notOk(existsSync(join(home, 'study')))

  await shell('mv thesis/out thesis/results')
  await tab.goBack()
  await tab.reload()
  await tab.getByText(`The result is not in ${home}/thesis/out.`).waitFor()
  const moves = [{ from: `${home}/thesis/out`, to: `${home}/thesis/results` }]
  await user.request('POST', '/api/v1/schedule-paths/move', { moves })
  await tab.reload()
  await tab.getByRole('link', { name: 'Open HTML' }).waitFor()

  await shell('mv thesis elsewhere')
  await tab.goto(user.address)
  await tab.getByText('Its file is missing').waitFor()
  await tab.close()
})

t.test('Notebook opens the same dialog, which also knows the parameters of reports', async (t) => {
  await write('n.ipynb', parameterNotebook('n = 1'))
  await write('a.Rmd', '---\nparams:\n  since: !r Sys.Date()\n  region: {value: North}\n---\n')
  const notebook = new NotebookPage(await browser.context.newPage())
  await notebook.open(user, await user.start('jupyter-notebook'), 'n.ipynb')
  await notebook.run(0)
  const tab = await newTabAfter(async () => {
    await chooseInMenu(notebook.page, 'Run as Job…')
    await notebook.page.getByRole('dialog').getByRole('button', { name: 'Save' }).click()
  })
  await tab.getByText('n = 1').waitFor()
  await tab.getByRole('textbox', { name: 'Script or notebook' }).fill('~/a.Rmd')
  for (const text of ['since = Sys.Date()', 'region = North']) await tab.getByText(text).waitFor()
  const published = await publishedBy(() => chooseInMenu(notebook.page, 'Publish…'))
  t.match(published, { path: join(home, 'n.ipynb') }, 'the open file is published')
  await Promise.all([tab.close(), notebook.page.close()])
})

t.test("VS Code runs the open file as a job, with the session's Python", async (t) => {
  const name = 'R&D #1 100%.py'
  await write(name, 'import sys; print("runs in", sys.prefix)')
  await write('.vscode/settings.json', '{ "files.autoSave": "off" }')
  await shell('python3 -m venv --without-pip .virtualenvs/chosen')
  const python = join(home, '.virtualenvs/chosen/bin/python')
  const { body } = await user.request<{ items: { id: string }[] }>(
    'GET',
    '/api/v1/versions?rescan=true',
  )
  const id = body.items.find((version) => version.id.startsWith(python))?.id
  const session = await user.start('vscode', 'Active', { python: id })
  const page = await browser.context.newPage()
  await page.goto(user.address + session.url)
  await page.getByText(/Memory: \d+/).waitFor()
  await page.getByRole('treeitem', { name }).click()
  await page.getByText('runs in').waitFor()
  await page.locator('.editor-actions').getByLabel('More Actions').first().click()
  await page.getByRole('menuitem', { name: 'Run as Job…' }).hover()
  const tab = await newTabAfter(() => page.keyboard.press('Enter'))
  await tab.getByRole('button', { name: 'Run job' }).click()
  await tab.getByText(`runs in ${home}/.virtualenvs/chosen`).waitFor()
  const job = await user.request<JobJson>('GET', `/api/v1${new URL(tab.url()).pathname}`)
  t.match(job.body, { script: join(home, name), python: id })

  await page.getByText('runs in').click()
  await page.keyboard.type('changed')
  const published = await publishedBy(async () => {
    await page.getByRole('treeitem', { name }).click({ button: 'right' })
    await page.getByRole('menuitem', { name: 'Publish…' }).hover()
    await page.keyboard.press('Enter')
    await page.getByRole('dialog').getByRole('button', { name: 'Save' }).click()
  })
  t.strictSame(published, { path: join(home, name), from: session.id }, 'the file is published')
  t.match(await shell('cat R*.py'), 'changed', 'with its changes')
  const fromPalette = await publishedBy(async () => {
    await page.keyboard.press('F1')
    await page.keyboard.type('Atelier: Publish')
    await page.locator('.quick-input-list').getByText('Atelier: Publish…').click()
  })
  t.strictSame(fromPalette, published, 'also from the command palette')
})

t.test('Enter in the value of a secret saves it', async (t) => {
  const { page } = browser
  await page.goto(`${user.address}/settings`)
  await page.getByRole('button', { name: 'Add secret' }).click()
  await page.getByRole('dialog').getByLabel('Name').fill('WORD')
  await page.getByRole('dialog').getByLabel('Value').first().fill('abc')
  const [request] = await Promise.all([
    page.waitForRequest('**/secrets/WORD'),
    page.keyboard.press('Enter'),
  ])
  t.match(request.postDataJSON(), { valueBase64: btoa('abc') })
})
