// Does the first task of the pages in docs/users. With ATELIER_TEST_SCREENSHOTS, it replaces their pictures.
import { mkdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { openTerminal } from '../../browser/vscode-terminal.ts'
import { blocksOf, pageNamed } from '../../docs/fixtures/pages.ts'
import { dataDirectory, startTestAtelier } from '../../fixtures/atelier.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { makeAccount, runAs } from '../../fixtures/identity/accounts.ts'
import { BY_PASSWORD, makePamService } from '../../fixtures/identity/pam-service.ts'
import { signInByPassword } from '../../fixtures/identity/sign-in.ts'
import { manualPicture, TAKES_PICTURES } from '../../fixtures/manual-picture.ts'
import { until } from '../../fixtures/until.ts'
import { NotebookPage } from '../notebooks/notebook-page.ts'

const SURVEY =
  'site,date,species,count\nNorth,2026-05-04,Robin,12\nNorth,2026-05-11,Wren,7\nSouth,2026-05-04,Robin,9\n'
const SCRIPT = `import csv

with open("survey.csv") as file:
    rows = list(csv.DictReader(file))

print(sum(int(row["count"]) for row in rows), "birds")
`
const CELLS = [
  'import csv',
  'rows = list(csv.DictReader(open("survey.csv")))',
  'sites = {row["site"] for row in rows}',
]
const NOTEBOOK = JSON.stringify({
  nbformat: 4,
  nbformat_minor: 5,
  metadata: { kernelspec: { name: 'python3', display_name: 'Python', language: 'python' } },
  cells: CELLS.map((source, at) => ({
    id: `c${at}`,
    cell_type: 'code',
    source,
    metadata: {},
    outputs: [],
    execution_count: null,
  })),
})

const account = await makeAccount(t, TAKES_PICTURES ? { name: 'ada' } : {})
const colleague = await makeAccount(t, TAKES_PICTURES ? { name: 'bob' } : {})
const atelier = await startTestAtelier(t, [
  'auth.method="pam"',
  `launcher.pam_service="${makePamService(t, ...BY_PASSWORD)}"`,
  `teams.directory="${join(await dataDirectory(t), 'teams')}"`,
])
const user = await signInByPassword(atelier.address, account)
const { page, context, signIn, ownErrors } = await openBrowser(t)
await signIn(user)
const study = join(account.home, 'study')
const shell = (command: string) => runAs(account, ['sh', '-c', `cd ${account.home} && ${command}`])
const button = (name: string) => page.getByRole('button', { name, exact: true }).first()
const tab = (name: string) => page.getByRole('navigation', { name: 'Your work' }).getByText(name)
const dialog = page.getByRole('dialog')
await shell('mkdir -p study/raw study/results && head -c 48M /dev/zero >study/raw/recordings.wav')

await t.test('a user uploads files, and sees a table', async (t) => {
  await page.goto(atelier.address)
  await tab('Files').click()
  await page.getByText('study', { exact: true }).click()
  await page.getByText('results', { exact: true }).waitFor()
  const files = { 'survey.csv': SURVEY, 'count.py': SCRIPT, 'train.ipynb': NOTEBOOK }
  await page.getByLabel('Files to upload').setInputFiles(
    Object.entries(files).map(([name, text]) => ({
      name,
      mimeType: 'text/plain',
      buffer: Buffer.from(text),
    })),
  )
  await until(async () => (await shell('ls study | wc -l')).output.trim() === '5')
  t.equal(readFileSync(join(study, 'survey.csv'), 'utf8'), SURVEY)
  await page.reload()
  await page.getByText('survey.csv').waitFor()
  await manualPicture('files', { page, height: 560 })
  await page.getByText('survey.csv').click()
  await page.getByRole('cell', { name: 'Wren' }).waitFor()
  await manualPicture('file-table', { page, height: 460 })
})

await t.test('a user finds what takes the space', async (t) => {
  await page.goto(atelier.address)
  await button('What takes the space').click()
  const largest = page.getByLabel('Caches and largest entries')
  await largest.getByText('recordings.wav').waitFor()
  await manualPicture('disk-space', dialog)
  t.match(await largest.textContent(), '48 MiB')
})

await t.test('a user creates a team, whose folder the page Files names', async (t) => {
  await page.goto(`${atelier.address}/files`)
  await button('Team folders…').click()
  await dialog.getByLabel('New team folder').fill('survey')
  await button('Create').click()
  await dialog.getByLabel('New member', { exact: true }).fill(colleague.name)
  await button('Add').click()
  await dialog.getByLabel(`Role of ${colleague.name}`).waitFor()
  await dialog.getByText('The permissions are applied.').waitFor()
  await manualPicture('team', dialog)
  await page.keyboard.press('Escape')
  t.match(
    await page.getByRole('navigation', { name: 'Team folders' }).textContent(),
    /^Your teams:survey/,
  )
})

await t.test(
  'Settings says nothing about Python before it knows, and takes a secret',
  async (t) => {
    await page.route(/\/api\/v1\/versions/, () => undefined)
    await page.goto(`${atelier.address}/settings`)
    await page.getByLabel('Python', { exact: true }).waitFor()
    t.equal(await page.getByText(/was found on the server/).count(), 0)
    await page.unroute(/\/api\/v1\/versions/)
    await button('Add secret').click()
    await dialog.getByLabel('Name').fill('DB_PASSWORD')
    await dialog.getByLabel('Value').fill('correct horse')
    await manualPicture('secret', dialog)
    await button('Save secret').click()
    await button('Replace DB_PASSWORD').waitFor()
  },
)

await t.test('a new schedule shows its time at once, and its job runs', async (t) => {
  await page.goto(atelier.address)
  await tab('Schedules').click()
  await button('New schedule').click()
  await dialog.getByRole('option', { name: /^study/ }).click()
  const time = await dialog.getByLabel('At', { exact: true }).boundingBox()
  t.ok(time !== null && time.y > 0 && time.y < 400, 'the time is in view')
  await dialog.getByRole('option', { name: 'count.py' }).click()
  await manualPicture('new-schedule', dialog)
  await button('Create schedule').click()
  await page
    .getByRole('button', { name: /^Run now/ })
    .first()
    .click()
  const job = await until(async () => {
    const { body } = await user.request<{ items: { exitCode: number | null }[] }>(
      'GET',
      '/api/v1/jobs',
    )
    return body.items.find(({ exitCode }) => exitCode !== null)
  })
  t.equal(job.exitCode, 0)
})

await t.test(
  'the dialog refuses a mistyped folder, and terminals name one that is gone',
  async (t) => {
    await page.goto(atelier.address)
    await button('New session').click()
    await dialog.getByRole('radio', { name: 'JupyterLab', exact: true }).press('Space')
    await dialog.getByRole('textbox', { name: 'Folder (optional)' }).fill('~/studdy')
    await button('Start session').click()
    await dialog.getByText('This folder does not exist').waitFor()
    t.match((await user.request('GET', '/api/v1/sessions')).body, { items: { length: 0 } })
    await dialog.getByRole('textbox', { name: 'Folder (optional)' }).fill('~/study')
    await button('Start session').click()
    await page.waitForURL(/\/s\/\w+\/lab/, { waitUntil: 'commit' })

    const gone = `${study}-gone`
    mkdirSync(gone, { mode: 0o755 })
    const { id, url } = await user.start('jupyterlab', 'Active', { folder: gone })
    await user.request('POST', `/api/v1/sessions/${id}/stop`, { force: true })
    await user.untilState(id, 'Stopped')
    rmSync(gone, { recursive: true })
    await user.request('POST', `/api/v1/sessions/${id}/restart`)
    await user.untilState(id, 'Active')
    await page.goto(atelier.address + url)
    await page.locator('.jp-LauncherCard').getByText('Terminal').click()
    await page.locator('.xterm-rows').getByText('study-gone does not exist').waitFor()
  },
)

await t.test('a user finds a deleted cell among the versions', async (t) => {
  const session = await user.start('jupyterlab')
  const notebook = new NotebookPage(await context.newPage())
  await notebook.open(user, session, 'study/train.ipynb')
  await notebook.cell(2).click()
  for (const key of ['Escape', 'd', 'd']) await notebook.page.keyboard.press(key)
  await notebook.cell(2).waitFor({ state: 'detached' })
  await notebook.save()
  await notebook.page.getByRole('menuitem', { name: 'Atelier' }).click()
  await notebook.page.getByText('Versions of This File…').click()
  await notebook.page.getByText('Afterwards: cell 3 removed').click()
  const versions = notebook.page.locator('.jp-Dialog-content')
  await versions.getByText(`- ${CELLS[2]}`).waitFor()
  await manualPicture('versions', versions)
  t.equal(await versions.getByRole('button', { name: /^Open as copy/ }).count(), 1)
  await notebook.page.close()
})

await t.test('a user works on a project in VS Code, with jobs and a web app', async (t) => {
  const session = await user.start('vscode', 'Active', { name: 'thesis', folder: study })
  const code = await context.newPage()
  await code.goto(atelier.address + session.url)
  await code.getByRole('treeitem', { name: 'count.py' }).click()
  await code.locator('.view-lines').getByText('birds').waitFor()
  const terminal = await openTerminal(code)
  const enter = async (command: string, output: string | RegExp) => {
    await code.locator('.terminal-wrapper.active').click()
    await code.keyboard.type(`${command}\n`)
    await terminal.getByText(output).first().waitFor()
  }
  await enter('python count.py', '28 birds')
  await manualPicture('vs-code', { page: code, height: 800 })

  await enter(`echo 'import sys; print("got", *sys.argv[1:])' >train.py; echo $((6*7))`, /^42/)
  const [submit = '', list = '', logs = ''] =
    blocksOf(pageNamed('api.md'))[0]?.text.split('\n') ?? []
  await enter(submit, 'Pending')
  await enter(
    `until ${list} | grep -q 'train.py.*Finished'; do sleep 1; done; ${logs}`,
    'got --epochs 3',
  )

  await enter('python -m http.server 0 --bind 127.0.0.1', 'Serving HTTP')
  await code.keyboard.press('F1')
  await code.keyboard.type('Atelier')
  const commands = code.locator('.quick-input-list')
  for (const name of ['My Sessions', 'Keep This Session for 8 Hours', 'Run as Job…', 'Schedule…']) {
    await commands.getByText(`Atelier: ${name}`).waitFor()
  }
  await code.close()

  await page.goto(atelier.address)
  const openMenu = () =>
    page
      .getByRole('row', { name: 'thesis', exact: true })
      .locator('[aria-haspopup=menu]')
      .last()
      .click()
  await openMenu()
  await page.getByRole('menuitem', { name: 'Web apps…' }).click()
  const app = dialog.getByLabel('Web apps', { exact: true }).getByRole('link').first()
  await app.waitFor()
  await manualPicture('web-apps', dialog)
  const opened = context.waitForEvent('page')
  await app.click()
  await (await opened).getByText('survey.csv').waitFor()

  await page.goto(atelier.address)
  await openMenu()
  await page.getByRole('menuitem', { name: 'Connect from your computer…' }).click()
  await page.getByText('thesis.atelier').first().waitFor()
  await manualPicture('ssh', { page, height: 800 })
  t.match(
    ownErrors.join('\n'),
    /^\/api\/v1\/sessions: .* 404 .*$/,
    'only the mistyped folder is an error',
  )
})
