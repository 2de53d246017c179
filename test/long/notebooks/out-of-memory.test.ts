import t from 'tap'
import { openTerminal } from '../../browser/vscode-terminal.ts'
import { until } from '../../fixtures/until.ts'
import { storedCells } from './kept-output.ts'
import { NotebookPage } from './notebook-page.ts'
import { startNotebookUser } from './notebook-user.ts'

const HOG = 'print("fits", len(b"1" * (1100 << 20)))'
const KILLED = 'This session ran out of memory. It reached its limit of 1 GiB'

const { user, browser, home, writeNotebook } = await startNotebookUser(t, [
  'profiles.small.memory_mib=1024',
  'profiles.huge.memory_mib=4096',
  'profiles.large.memory_mib=2048',
])

t.afterEach(async (t) => {
  if (!t.passing()) await browser.showFailure(t.name)
})

const stop = (id: string) => user.request('DELETE', `/api/v1/sessions/${id}`)

for (const ide of ['jupyterlab', 'jupyter-notebook']) {
  t.test(`${ide} says why its kernel has died, and continues with more memory`, async (t) => {
    const path = `${ide}.ipynb`
    await writeNotebook(path, [HOG])
    const session = await user.start(ide, 'Active', { profile: 'small' })
    const notebook = new NotebookPage(await browser.context.newPage())
    const { page } = notebook
    await notebook.open(user, session, path)
    await page.getByText(/^Memory: \d+ MiB of 1 GiB$/).waitFor()
    await notebook.start(0)
    await page.getByText(KILLED).waitFor()
    await page.getByText('appears to have died').waitFor()
    await browser.screenshot(page, `${ide}-out-of-memory`)
    await page.getByRole('button', { name: 'Ok', exact: true }).click()
    await notebook.cell(0).locator('.cm-content').click()
    await page.keyboard.press('End')
    await page.keyboard.type(' # not saved')

    await page.getByRole('button', { name: 'More memory…' }).click()
    await page.getByRole('button', { name: 'Start again with 2 GiB' }).click()
    await page.getByText(/^Memory: .* of 2 GiB$/).waitFor()
    t.match(await notebook.run(0), 'fits')
    await notebook.save()
    t.equal(storedCells(home, path)[0]?.source, `${HOG} # not saved`)
    await page.close()
    await stop(session.id)
  })
}

t.test('VS Code says why a program was killed, and continues with more memory', async (t) => {
  const session = await user.start('vscode', 'Active', { profile: 'small' })
  const page = await browser.context.newPage()
  await page.goto(user.address + session.url)
  const terminal = await openTerminal(page)
  await page.getByText(/Memory: \d+ MiB of 1 GiB/).waitFor()
  await terminal.click({ force: true })
  await page.keyboard.type(`/usr/bin/python3 -c '${HOG}'\n`)
  await page.locator('.notification-toast').getByText(KILLED).waitFor()
  await browser.screenshot(page, 'vscode-out-of-memory')
  await page.getByRole('button', { name: 'More memory…' }).click()
  await page.getByRole('button', { name: 'Start again with 2 GiB' }).click()
  await page.getByText(/Memory: .* of 2 GiB/).waitFor()
  const now = await until(async () => {
    const found = await user.session(session.id)
    return found.state === 'Active' && found
  })
  t.match(now, { profile: 'large' })
  await page.close()
  await stop(session.id)
})
