import { chmod, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import t from 'tap'
import { signIn } from '../../fixtures/api.ts'
import { dataDirectory, startTestAtelier } from '../../fixtures/atelier.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { startGallery } from '../../fixtures/sessions/stand-in-gallery.ts'
import { until } from '../../fixtures/until.ts'

const NOTEBOOK = {
  cells: [
    {
      cell_type: 'code',
      id: 'a',
      metadata: {},
      source: 'cell',
      outputs: [],
      execution_count: null,
    },
  ],
  metadata: {},
  nbformat: 4,
  nbformat_minor: 5,
}
const FILES = {
  'notes.txt': 'notes',
  'shared.txt': 'shared',
  'study.ipynb': JSON.stringify(NOTEBOOK),
}

t.test('text that is typed in VS Code after a stop survives "Start again"', async (t) => {
  const folder = await dataDirectory(t)
  await chmod(folder, 0o777)
  for (const [name, text] of Object.entries(FILES)) {
    await writeFile(join(folder, name), text)
    await chmod(join(folder, name), 0o666)
  }
  const atelier = await startTestAtelier(t, [`ides.vscode_gallery=${(await startGallery(t)).url}`])
  const user = await signIn(atelier.signInLink)
  const session = await user.start('vscode', 'Active', { folder })
  const browser = await openBrowser(t)
  const { page, screenshot } = browser
  await browser.signIn(user)
  const notice = { text: 'Maintenance on Friday [now](command:atelier.home)', severity: 'warning' }
  const published = await user.request<{ id: string }>('POST', '/api/v1/notices', notice)
  await page.goto(atelier.address + session.url)
  const tab = (name: string) => page.locator('.tabs-container .tab', { hasText: name })
  const line = (text: string) => page.locator('.view-line:visible', { hasText: text })
  // Atelier's extension runs.
  await page.locator('.statusbar').getByText('Atelier').waitFor()
  const toast = page.locator('.notification-toast', { hasText: 'Warning: Maintenance on Friday' })
  await toast.getByRole('button', { name: 'Close' }).waitFor()
  t.equal(await toast.getByRole('link').count(), 0, 'a text cannot offer a command')
  await screenshot(page, 'vscode-notice')
  await user.request('DELETE', `/api/v1/notices/${published.body.id}`)
  await toast.waitFor({ state: 'detached' })
  for (const name of Object.keys(FILES)) {
    await page.locator('.explorer-folders-view').getByText(name).dblclick()
    await line(name === 'study.ipynb' ? 'cell' : name.replace('.txt', '')).waitFor()
  }
  await page.keyboard.press('Control+Alt+n')
  await page.getByText('Start typing to dismiss').waitFor()
  await page.keyboard.type('scratch')
  await line('scratch').waitFor()

  await user.request('DELETE', `/api/v1/sessions/${session.id}`)
  await user.untilState(session.id, 'Stopped')
  const start = page.getByRole('button', { name: 'Start again' })
  await start.waitFor()
  await screenshot(page, 'vscode-ended')
  for (const [name, text] of [
    ['Untitled-1', 'scratch'],
    ['notes.txt', 'notes'],
    ['shared.txt', 'shared'],
    ['study.ipynb', 'cell'],
  ] as const) {
    await tab(name).click()
    await line(text).click()
    await page.keyboard.press('End')
    await page.keyboard.type('_late')
    await line(`${text}_late`).waitFor()
  }
  await writeFile(join(folder, 'shared.txt'), 'from a job')
  const reloaded = page.waitForEvent('load')
  await start.click()
  await reloaded

  await page.getByText('shared.txt has changed on the server').first().waitFor()
  await until(async () => (await readFile(join(folder, 'notes.txt'), 'utf8')) === 'notes_late')
  await until(async () =>
    (await readFile(join(folder, 'study.ipynb'), 'utf8')).includes('cell_late'),
  )
  await tab('scratch_late').waitFor()
  await tab('shared_late').waitFor()
  await screenshot(page, 'vscode-restarted')
  t.equal(await readFile(join(folder, 'shared.txt'), 'utf8'), 'from a job')

  await user.request('POST', `/api/v1/sessions/${session.id}/stop`)
  await start.waitFor()
  await user.request('POST', `/api/v1/sessions/${session.id}/restart`)
  // A start from elsewhere also ends the offer.
  await page.waitForEvent('load')
  await tab('scratch_late').waitFor()
  t.equal(await start.count(), 0)
})
