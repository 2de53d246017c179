import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import t from 'tap'
import { becomesVisible, openTerminal } from '../../browser/vscode-terminal.ts'
import type { SessionResponse } from '../../fixtures/api.ts'
import { until } from '../../fixtures/until.ts'
import { startNotebookUser } from '../notebooks/notebook-user.ts'
import { meteredLine } from './metered-line.ts'

const { atelier, browser, home, ...started } = await startNotebookUser(t)
const { page, screenshot } = browser
const line = await meteredLine(t, atelier.address)
const user = started.user.at(line.address)

t.afterEach(async (t) => {
  if (!t.passing()) await browser.showFailure(t.name)
})

/** Opens a session, and waits for Atelier's extension, which runs in a worker. */
async function open({ url }: SessionResponse): Promise<void> {
  await page.goto(line.address + url)
  await page.locator('.explorer-folders-view').waitFor()
  await page.locator('.statusbar').getByText('Atelier').waitFor()
}

await t.test('the first VS Code loads the files that the start page lists', async (t) => {
  await writeFile(join(home, 'notes.md'), '# A heading\n')
  const { body: list } = await user.request<string[]>('GET', '/ide-files/start/vscode')
  const session = await user.start('vscode')
  line.take()
  await open(session)
  const { bytes, paths } = line.take()
  t.ok(list.length > 0, `${bytes} bytes in ${paths.length} requests`)
  t.strictSame(
    list.filter((path) => !paths.includes(path)),
    [],
  )
})

await t.test('colours, webviews and terminals work', async (t) => {
  await page.locator('.explorer-folders-view').getByText('notes.md').dblclick()
  await page.locator('.view-line span:not(.mtk1)[class^="mtk"]', { hasText: 'heading' }).waitFor()
  // VS Code drops the click if its extensions start too slowly.
  await until(async () => {
    await page
      .getByRole('button', { name: /^Open Preview to the Side/ })
      .first()
      .click()
    return becomesVisible(page.locator('iframe.webview'), 30_000)
  })
  const preview = page.frameLocator('iframe.webview').frameLocator('#active-frame')
  await preview.getByRole('heading', { name: 'A heading' }).waitFor()
  t.match(await page.locator('iframe.webview').getAttribute('src'), /\/s\/|^stable-/)
  const terminal = await openTerminal(page)
  await page.keyboard.type('echo "options <${NODE_OPTIONS-none}>"\n')
  await terminal.getByText('options <none>').waitFor()
  await screenshot(page, 'static-vscode')
})

await t.test('a further VS Code loads little', async (t) => {
  await page.goto('about:blank')
  const session = await user.start('vscode')
  line.take()
  await open(session)
  const { bytes, socketBytes, paths } = line.take()
  t.ok(bytes < 5e5, `${bytes} bytes in ${paths.length} requests, ${socketBytes} in WebSockets`)
})
