// Follows docs/first-steps/first-session.md word by word. With ATELIER_TEST_SCREENSHOTS, it replaces the page's pictures.
import t from 'tap'
import { blocksOf, pageNamed } from '../../docs/fixtures/pages.ts'
import { startTestAtelier } from '../../fixtures/atelier.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { axeViolations, overflowOf } from '../../fixtures/clients/axe.ts'
import { makeAccount } from '../../fixtures/identity/accounts.ts'
import { manualPicture, TAKES_PICTURES } from '../../fixtures/manual-picture.ts'
import { nextCell, openNotebook, run } from '../../fixtures/sessions/notebook-cells.ts'
import { until } from '../../fixtures/until.ts'

const [code = '', commands = ''] = blocksOf(pageNamed('first-session.md')).map(({ text }) => text)
const { name } = await makeAccount(t, TAKES_PICTURES ? { name: 'ada' } : {})
const atelier = await startTestAtelier(t, [`launcher.user="${name}"`])
const { context, ownErrors, screenshot, page: firstTab } = await openBrowser(t)
let page = firstTab
const button = (name: string) => page.getByRole('button', { name, exact: true }).first()
const link = (name: string) => page.getByRole('link', { name, exact: true }).first()
const menu = (name: string) =>
  page.locator('.lm-MenuBar-itemLabel, .lm-Menu-itemLabel').getByText(name, { exact: true })

const picture = (name: string, height: number) => manualPicture(name, { page, height })

t.test('a new user starts a session and runs code', async (t) => {
  await page.goto(atelier.signInLink)
  await button('New session').click()
  await page.getByRole('radio', { name: 'JupyterLab', exact: true }).press('Space')
  await page.getByRole('textbox', { name: 'Name (optional)' }).fill('thesis')
  await page
    .getByText(/Python 3/)
    .first()
    .waitFor({ state: 'attached' })
  await picture('new-session', 800)
  await button('Start session').click()
  await openNotebook(page)
  await run(page, code.trim(), '42')
  await picture('jupyterlab', 260)
  t.match(page.url(), /\/s\/\w+\/lab/)
})

t.test('the notebook and its variables are there after the tab was closed', async (t) => {
  await page.keyboard.press('Control+s')
  await page.getByRole('dialog').getByRole('textbox').fill('answer.ipynb')
  await button('Rename and Save').click()
  const workspaces = page.url().replace(/\/lab\b.*/, '/lab/api/workspaces')
  await until(async () => {
    const layouts = await (await context.request.get(workspaces)).text()
    return /"widgets": ?\[[^\]]*"notebook:[^"]*answer/.test(layouts)
  })
  await page.locator('.lm-TabBar-tab.jp-mod-dirty').waitFor({ state: 'detached' })
  const closed = page
  page = await context.newPage()
  await closed.close()
  await page.goto(atelier.address)
  await page
    .getByRole('row', { name: 'thesis', exact: true })
    .getByText(/MB|MiB/)
    .first()
    .waitFor()
  await picture('home', 310)
  await button('More actions for thesis').click()
  await page.getByRole('menuitem', { name: 'Web apps…' }).click()
  await page.getByText('No web app is running in this session.').waitFor()
  await page.keyboard.press('Escape')
  await link('Open thesis').click()
  page = await until(() => context.pages().find((tab) => tab.url().includes('/s/')))
  await page.locator('.jp-CodeCell .cm-content').first().click()
  await nextCell(page)
  await run(page, 'answer + 1', '43')
  t.equal(await page.locator('.jp-OutputArea-output').count(), 2)
})

t.test('a job from the terminal shows its output on its page', async (t) => {
  for (const name of ['File', 'New', 'Terminal']) await menu(name).click()
  await page.locator('.xterm-rows').getByText('$').first().waitFor()
  await page.locator('.jp-Terminal').click()
  await page.keyboard.type(commands)
  for (const name of ['Atelier', 'My Sessions']) await menu(name).click()
  page = await until(() => context.pages().findLast((tab) => new URL(tab.url()).pathname === '/'))
  await page.getByRole('navigation', { name: 'Your work' }).getByText('Jobs').click()
  await link('hello.py').click()
  await page.getByText('Hello from a job').waitFor()
  await page.getByText('Finished').first().waitFor()
  await picture('job', 520)
  t.match(page.url(), /\/jobs\/\w+$/)
})

t.test('the session stops, and offers to start again', async (t) => {
  await page.goto(atelier.address)
  await button('Stop thesis').click()
  await page.getByRole('dialog').getByRole('button', { name: 'Stop', exact: true }).click()
  const row = page.getByRole('row', { name: 'thesis', exact: true })
  await row.getByText('Start again').waitFor()
  t.match(await row.textContent(), 'Stopped')
})

t.test(
  'the menu opens the manual at this page, whose search works without the internet',
  async (t) => {
    await page.goto(`${atelier.address}/schedules`)
    await page.getByRole('button', { name: /: menu$/ }).click()
    const opened = context.waitForEvent('page')
    await page.getByRole('menuitem', { name: 'Manual' }).click()
    const manual = await opened
    await manual.waitForURL('**/manual/users/jobs.html#schedules')
    const elsewhere: string[] = []
    manual.on(
      'request',
      (request) =>
        void (request.url().startsWith(atelier.address) || elsewhere.push(request.url())),
    )
    await manual.getByRole('combobox').fill('root squash')
    const found = manual.getByRole('option', { name: /^Homes on NFS/ }).first()
    await found.waitFor()
    await screenshot(manual, 'manual-search')
    await found.click()
    await manual.getByRole('heading', { name: 'Homes on NFS' }).waitFor()
    await manual.getByRole('combobox').fill('recover deleted file')
    await manual
      .getByRole('option', { name: /^What went wrong/ })
      .first()
      .waitFor()
    t.strictSame(elsewhere, [])
    const missing = await context.request.get(`${atelier.address}/manual/users/nothing.html`)
    t.equal(missing.status(), 404)
    t.match(await missing.text(), '<h1>Page not found</h1>')
    for (const [colorScheme, width] of [
      ['light', 1280],
      ['dark', 360],
    ] as const) {
      await manual.emulateMedia({ colorScheme })
      await manual.setViewportSize({ width, height: 800 })
      await manual.goto(`${atelier.address}/manual/reference/supported.html`)
      await manual.getByRole('combobox').waitFor()
      await screenshot(manual, `manual-${colorScheme}`)
      t.strictSame([await axeViolations(manual), await overflowOf(manual)], [[], 0], colorScheme)
    }
    t.strictSame(ownErrors, [])
  },
)
