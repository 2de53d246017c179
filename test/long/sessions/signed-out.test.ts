import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { execa } from 'execa'
import type { Locator, Page } from 'playwright-core'
import t from 'tap'
import { RStudioPage } from '../../fixtures/sessions/rstudio-page.ts'
import { until } from '../../fixtures/until.ts'
import { notebookText } from '../notebooks/notebook-user.ts'
import { rstudioUser } from '../rstudio/rstudio-user.ts'

const MAIN = fileURLToPath(new URL('../../../dist/src/main.js', import.meta.url))

t.test('an open IDE continues after a new sign-in', async (t) => {
  const { account, atelier, context, user, write } = await rstudioUser(t)
  await write({ 'a.ipynb': notebookText(['x = 41', 'x + 1']), 'a.R': '', 'a.txt': 'first' })
  const untilSaved = (name: string) =>
    until(async () => (await readFile(join(account.home, name), 'utf8')).includes('typed'))
  const signIn = async (page: Page) => {
    const settings = [`data.directory="${atelier.directory}"`, `launcher.user="${account.name}"`]
    const args = [MAIN, 'sign-in', '--json', ...settings.flatMap((each) => ['--set', each])]
    await page.goto(JSON.parse((await execa(process.execPath, args)).stdout).url)
    await page.getByRole('button', { name: 'New session' }).first().waitFor()
    await page.close()
  }
  const signOut = async () => {
    const headers = { origin: user.address }
    await context.request.post(`${user.address}/api/v1/sign-out`, { headers, data: {} })
  }
  const follow = async (offer: Locator) => {
    await offer.waitFor()
    const [tab] = await Promise.all([context.waitForEvent('page'), offer.click()])
    await tab.waitForURL(/sign-in/)
    await signIn(tab)
  }
  // The browser needs a sign-in of its own, because the test ends it.
  await context.clearCookies()
  await signIn(await context.newPage())

  await t.test('JupyterLab saves, and keeps its kernel', async (t) => {
    const { url } = await user.start('jupyterlab')
    const page = await context.newPage()
    await page.goto(`${user.address}${url}lab/tree/a.ipynb`)
    const cells = page.locator('.jp-CodeCell .cm-content')
    await page.getByText('| Idle').waitFor()
    await cells.first().press('Shift+Enter')
    await page.getByText('[1]:').waitFor()
    await signOut()
    await cells.nth(1).click()
    await page.keyboard.type(' # typed')
    await page.keyboard.press('Control+s')
    await follow(page.getByRole('link', { name: 'Sign in again' }))
    await untilSaved('a.ipynb')
    await cells.nth(1).press('Shift+Enter')
    await page.locator('.jp-OutputArea-output').getByText('42').waitFor()
    t.equal(await page.locator('.jp-Dialog').count(), 0)
    await page.close()
  })

  await t.test('RStudio saves, and keeps its variables', async (t) => {
    const session = await user.start('rstudio')
    const rstudio = await RStudioPage.open(await context.newPage(), user, session)
    await rstudio.value('x <- 41; file.edit("a.R")')
    await rstudio.editor.waitFor()
    await signOut()
    await rstudio.append('# typed')
    await rstudio.page.keyboard.press('Control+s')
    await follow(rstudio.page.getByRole('button', { name: 'Sign in again' }))
    await untilSaved('a.R')
    t.equal(await rstudio.value('x + 1'), '42')
    await rstudio.page.close()
  })

  await t.test('VS Code saves', async () => {
    const { url } = await user.start('vscode', 'Active', { folder: account.home })
    const page = await context.newPage()
    await page.goto(user.address + url)
    await page.getByRole('treeitem', { name: 'a.txt' }).click()
    await page.locator('.view-line').getByText('first').click()
    await page
      .getByRole('button', { name: /Atelier/ })
      .first()
      .waitFor()
    await page.keyboard.type('typed')
    await signOut()
    await page.keyboard.press('Control+s')
    await follow(page.getByRole('button', { name: 'Sign in again' }))
    await untilSaved('a.txt')
  })
})
