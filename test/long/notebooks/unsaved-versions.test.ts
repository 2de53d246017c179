import { readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import t from 'tap'
import type { SessionResponse } from '../../fixtures/api.ts'
import { until } from '../../fixtures/until.ts'
import {
  dialogAtSave,
  recoveryDialog,
  runAll,
  storedCells,
  unsavedVersions,
  untilFinished,
  untilUnsaved,
  waitFor,
} from './kept-output.ts'
import { NotebookPage } from './notebook-page.ts'
import { notebookText, startNotebookUser } from './notebook-user.ts'

const TRAINING = 'a week of training\n'

const { atelier, user, browser, home, shell, write, writeNotebook } = await startNotebookUser(t)
const { screenshot } = browser
const lab = await user.start('jupyterlab')
const classic = await user.start('jupyter-notebook')
const bytesOf = (path: string) => readFileSync(join(home, path), 'utf8')
const sourcesOf = (path: string) => storedCells(home, path).map(({ source }) => source)

t.afterEach(async (t) => {
  if (!t.passing()) await browser.showFailure(t.name)
})

async function open(session: SessionResponse, path: string): Promise<NotebookPage> {
  const notebook = new NotebookPage(await browser.context.newPage())
  await notebook.open(user, session, path)
  return notebook
}

/** Writes a notebook whose last cell has a saved result. Returns its text. */
async function writeWithResult(path: string, sources: readonly string[]): Promise<string> {
  const result = JSON.stringify([{ output_type: 'stream', name: 'stdout', text: TRAINING }])
  const text = notebookText(sources).replace(/"outputs":\[\](?!.*"outputs")/, `"outputs":${result}`)
  await write(path, text)
  return text
}

/** Chooses "Leave" in the browser's question about unsaved changes. */
async function leave(page: Page): Promise<void> {
  page.on('dialog', (dialog) => void dialog.accept())
  await page.goto('about:blank')
  await page.close()
}

await t.test(
  '"Run All" that fails in the first cell keeps the results of skipped cells',
  async (t) => {
    await writeWithResult('fails.ipynb', [`print('begun')\n${waitFor('fail')}\n1 / 0`, 'train()'])
    const notebook = await open(classic, 'fails.ipynb')
    await runAll(notebook, 'begun')
    await leave(notebook.page)
    const later = new NotebookPage(await browser.context.newPage())
    await later.page.goto(`${user.address}${classic.url}notebooks/fails.ipynb`)
    await later.cell(1).getByText('[*]:').waitFor()
    await write('fail', '')
    const cells = await untilFinished(home, 'fails.ipynb', 'ZeroDivisionError')
    t.equal(cells[1]?.text, TRAINING)
    t.strictSame(unsavedVersions(home, 'fails.ipynb'), [])
    await later.cell(1).getByText('[*]:').waitFor({ state: 'detached' })
    t.match(await later.output(1).innerText(), TRAINING.trim(), 'also in a page that has watched')
    await later.page.close()
  },
)

await t.test('a saved cell that fails in a new kernel keeps its result', async (t) => {
  const saved = await writeWithResult('slip.ipynb', ['print(score)'])
  const notebook = await open(classic, 'slip.ipynb')
  t.match(await notebook.run(0), 'NameError')
  await leave(notebook.page)
  await untilUnsaved(home, 'slip.ipynb', 'NameError')
  t.equal(bytesOf('slip.ipynb'), saved)
  const later = await open(classic, 'slip.ipynb')
  t.notMatch(await recoveryDialog(later.page).innerText(), 'The file is newer')
  await recoveryDialog(later.page).getByText('Discard unsaved version').click()
  await until(() => unsavedVersions(home, 'slip.ipynb').length === 0)
  t.equal(await dialogAtSave(later), undefined)
  t.equal(storedCells(home, 'slip.ipynb')[0]?.text, TRAINING)
  await later.page.close()
})

await t.test('a password that was typed, run and undone is in no file', async (t) => {
  const saved = await writeWithResult('secret.ipynb', ['print(6 * 7)', 'train()'])
  const notebook = await open(classic, 'secret.ipynb')
  await notebook.cell(0).locator('.cm-content').click()
  await notebook.page.keyboard.insertText('; password = "s3cret"')
  await notebook.run(0)
  await notebook.cell(0).locator('.cm-content').click()
  await notebook.page.keyboard.press('Control+z')
  await notebook.cell(0).getByText('s3cret').waitFor({ state: 'detached' })
  await leave(notebook.page)
  await untilUnsaved(home, 'secret.ipynb', '42')
  t.equal(bytesOf('secret.ipynb'), saved)
  t.equal(await shell('grep -rl s3cret *.ipynb .ipynb_checkpoints .local/share/atelier || :'), '')
})

await t.test(
  'the dialog says that git has changed the file, and "Restore" asks for a renamed folder',
  async (t) => {
    await writeNotebook('before/pull.ipynb', ['rate = 1'])
    const notebook = await open(classic, 'before/pull.ipynb')
    await notebook.cell(0).locator('.cm-content').fill('rate = 2')
    await leave(notebook.page)
    await until(() => unsavedVersions(home, 'before/pull.ipynb').length > 0)
    await writeNotebook('before/pull.ipynb', ['rate = 1', 'newer_work()'])
    const { page } = await open(classic, 'before/pull.ipynb')
    t.match(await recoveryDialog(page).innerText(), /The file is newer.*- newer_work/s)
    await screenshot(page, 'notebook-recovery-newer')
    await leave(page)

    await shell('mv before after')
    await browser.page.goto(user.address)
    await browser.page.getByRole('button', { name: 'Restore: ~/before/pull.ipynb' }).click()
    const dialog = browser.page.getByRole('dialog', { name: 'Restore into another folder' })
    await dialog.getByRole('option', { name: 'after' }).click()
    await dialog.getByRole('option', { name: 'after' }).waitFor({ state: 'detached' })
    await screenshot(browser.page, 'notebook-restore-folder')
    await dialog.getByRole('button', { name: 'Restore here' }).click()
    await dialog.waitFor({ state: 'detached' })
    const sources = readdirSync(join(home, 'after')).flatMap((name) => sourcesOf(`after/${name}`))
    t.strictSame(sources.toSorted(), ['newer_work()', 'rate = 1', 'rate = 2'])
    await browser.page.goto('about:blank')
  },
)

await t.test(
  'two merged cells that ran leave the file as it is, and the user keeps both',
  async (t) => {
    const saved = await writeWithResult('merge.ipynb', [
      'a = 6',
      `print('begun')\n${waitFor('merged')}\nprint(a * 7)`,
      'train()',
    ])
    const notebook = await open(classic, 'merge.ipynb')
    await notebook.cell(0).locator('.cm-content').click()
    await notebook.page.keyboard.press('Escape')
    await notebook.page.locator('.jp-Notebook.jp-mod-commandMode').waitFor()
    await notebook.page.keyboard.press('Shift+M')
    await notebook.cell(2).waitFor({ state: 'detached' })
    await notebook.start(0)
    await notebook.output(0).getByText('begun').waitFor()
    await leave(notebook.page)

    const page = await browser.context.newPage()
    await page.setViewportSize({ width: 390, height: 760 })
    const themes =
      '.jupyter/lab/user-settings/@jupyterlab/apputils-extension/themes.jupyterlab-settings'
    await write(themes, '{"theme":"JupyterLab Dark"}')
    await page.goto(`${user.address}${classic.url}notebooks/merge.ipynb`)
    await recoveryDialog(page).waitFor()
    await screenshot(page, 'notebook-recovery-phone')
    await shell(`rm ${themes}`)
    await recoveryDialog(page).getByText('Keep both').click()
    await until(() => sourcesOf('merge-unsaved.ipynb').length === 2)
    await write('merged', '')
    const cells = await untilFinished(home, 'merge-unsaved.ipynb', '42')
    t.strictSame(
      cells.map(({ text }) => text),
      ['begun\n42\n', TRAINING],
    )
    t.equal(bytesOf('merge.ipynb'), saved)
    t.strictSame(unsavedVersions(home, 'merge.ipynb'), [])
    for (const each of browser.context.pages().slice(1)) await each.close()
  },
)

await t.test(
  'a split cell stays whole in the file, and another session offers the split',
  async (t) => {
    const path = 'study/split <b>.ipynb'
    const saved = await writeWithResult(path, [
      'saved_line = 1\nprint("second" + " half")',
      'train()',
    ])
    const notebook = await open(classic, path)
    await notebook.cell(0).locator('.cm-line').first().click()
    await notebook.page.keyboard.press('End')
    await notebook.page.keyboard.press('Control+Shift+Minus')
    await notebook.cell(2).waitFor()
    await notebook.run(1)
    await leave(notebook.page)
    const split = await untilUnsaved(home, path, 'second half')
    t.strictSame(
      split.map(({ text }) => text),
      ['', 'second half\n', TRAINING],
    )
    await user.request('DELETE', `/api/v1/sessions/${classic.id}`)
    await user.untilState(classic.id, 'Stopped')
    t.equal(bytesOf(path), saved)
    t.equal(
      statSync(join(home, unsavedVersions(home, path)[0] ?? '')).mode & 0o77,
      0,
      'it is private',
    )

    const { page } = browser
    await shell('rm secret.ipynb')
    await page.goto(user.address)
    const section = page.getByRole('region', { name: 'Notebooks with an unsaved version' })
    await section.getByText('The notebook was moved or deleted.').waitFor()
    await screenshot(page, 'notebook-unsaved-home')
    await page.emulateMedia({ colorScheme: 'dark' })
    await page.setViewportSize({ width: 390, height: 1500 })
    await screenshot(page, 'notebook-unsaved-home-phone')
    await page.setViewportSize({ width: 1280, height: 800 })
    await section.getByRole('button', { name: 'Restore: ~/secret.ipynb' }).click()
    await section.getByText('secret.ipynb').waitFor({ state: 'detached' })
    t.equal(storedCells(home, 'secret.ipynb')[0]?.text, '42\n')
    await section.getByRole('link', { name: `View: ~/${path}` }).click()
    await page.getByText('second half', { exact: true }).waitFor()
    await page.goBack()

    const address = await section
      .getByRole('link', { name: `Open: ~/${path}` })
      .getAttribute('href')
    await page.goto(`${user.address}${address}`)
    const dialog = recoveryDialog(page)
    t.match(
      await dialog.innerText(),
      /split <b>\.ipynb.*Cell 1: changed.*- print.*Cell 2: added.*second half/s,
    )
    await screenshot(page, 'notebook-recovery')
    await page.keyboard.press('Escape')
    await dialog.waitFor({ state: 'detached' })
    await page.reload({ waitUntil: 'commit' })
    await dialog.getByRole('button', { name: 'Open unsaved version' }).press('Enter')
    const recovered = new NotebookPage(page)
    await recovered.output(1).getByText('second half').waitFor()
    t.equal(bytesOf(path), saved, 'only a save changes the file')
    t.equal(await dialogAtSave(recovered), undefined)
    t.strictSame(storedCells(home, path), split)
    t.strictSame(unsavedVersions(home, path), [])
  },
)

await t.test(
  'the home page starts a session for an unsaved version, and moves one to the bin',
  async (t) => {
    await writeNotebook('later.ipynb', ['old()'])
    const notebook = await open(lab, 'later.ipynb')
    await notebook.cell(0).locator('.cm-content').fill('never_run()')
    await leave(notebook.page)
    await until(() => unsavedVersions(home, 'later.ipynb').length > 0)
    await browser.page.goto('about:blank')
    await user.request('DELETE', `/api/v1/sessions/${lab.id}`)
    await user.untilState(lab.id, 'Stopped')
    const { page } = browser
    // The node remembers a search without unsaved versions for a minute.
    await until(async () =>
      JSON.stringify((await user.request('GET', '/api/v1/projects')).body).includes('later.ipynb'),
    )
    await page.goto(user.address)
    await page.getByRole('button', { name: 'Open: ~/later.ipynb' }).click()
    t.match(await recoveryDialog(page).innerText(), '+ never_run()')
    await page.keyboard.press('Escape')

    const homePage = await browser.context.newPage()
    await homePage.goto(user.address)
    await homePage.getByRole('button', { name: 'Move to bin: ~/later.ipynb' }).click()
    await homePage.getByText('Notebooks with an unsaved version').waitFor({ state: 'detached' })
    t.strictSame([unsavedVersions(home, 'later.ipynb'), sourcesOf('later.ipynb')], [[], ['old()']])
    await homePage.close()
  },
)

await t.test('"Server Connection Error" closes when the node is back', async (t) => {
  const { page } = browser
  const dialog = page.getByRole('dialog').filter({ hasText: 'Server Connection Error' })
  // The node restarts faster than the page polls, so the browser stays offline until the page has noticed.
  await browser.context.setOffline(true)
  await atelier.kill('node')
  await dialog.waitFor()
  await browser.context.setOffline(false)
  await dialog.waitFor({ state: 'detached' })
  t.equal(await page.getByRole('dialog').count(), 0)
})
