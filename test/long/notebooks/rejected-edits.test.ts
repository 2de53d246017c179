import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { tcpRelay } from '../../fixtures/network/tcp-relay.ts'
import { until } from '../../fixtures/until.ts'
import {
  dialogAtSave,
  runAll,
  untilFinished,
  untilUnsaved,
  unsavedVersions,
  waitFor,
} from './kept-output.ts'
import { NotebookPage } from './notebook-page.ts'
import { startNotebookUser } from './notebook-user.ts'

interface JupyterSession {
  readonly path: string
  readonly kernel: { readonly execution_state: string }
}

const SAVED = `print(rate)\nprint('begun')\n${waitFor('go')}\nprint('result')`
const RESULT = [
  { source: 'rate = 10', text: '', count: 1 },
  { source: SAVED, text: '10\nbegun\nresult\n', count: 2 },
]

t.test('a user edits a cell, runs all cells, and then', async (t) => {
  const { user, browser, home, write, writeNotebook } = await startNotebookUser(t)
  const { hostname, port } = new URL(user.address)
  const network = await tcpRelay(t, { to: { host: hostname, port: Number(port) } })
  const session = await user.start('jupyterlab')
  const notebook = new NotebookPage(browser.page)
  const { page } = notebook
  const answer = (name: string) =>
    page.getByRole('dialog').getByText(name, { exact: true }).last().click()
  const choose = async (menu: string, item: string) => {
    await page.getByRole('menuitem', { name: menu, exact: true }).click()
    await page.locator('.lm-Menu').getByText(item, { exact: true }).click()
  }
  const reload = async () => {
    await choose('File', 'Reload Notebook from Disk')
    await answer('Reload')
    await notebook.cell(0).getByText('10').waitFor({ state: 'detached' })
  }

  /** Begins with a notebook of this name in its own folder. Returns a check that the file is as it was. */
  const editAndRun = async (name: string) => {
    const path = `${name}/${name}.ipynb`
    await writeNotebook(path, ['rate = 1', SAVED])
    await notebook.open(user.at(`http://${hostname}:${network.port}`), session, path)
    await notebook.cell(0).locator('.cm-content').click()
    await notebook.save()
    const saved = readFileSync(join(home, path), 'utf8')
    await page.keyboard.insertText('0')
    await runAll(notebook, 'begun')
    return () => readFileSync(join(home, path), 'utf8') === saved
  }
  const resultIn = async (folder: string, name: string) => {
    await write(`${folder}/go`, '')
    return untilFinished(home, `${folder}/${name}.ipynb`, 'result')
  }

  /** Lets the cell end, makes the server write what is due, and returns whether no unsaved version exists. */
  const leavesNothing = async (name: string) => {
    await write(`${name}/go`, '')
    const path = `${name}/${name}.ipynb`
    await until(async () => {
      const { body } = await user.request<JupyterSession[]>('GET', `${session.url}api/sessions`)
      return body.find((each) => each.path === path)?.kernel.execution_state === 'idle'
    })
    await user.request(
      'GET',
      `${session.url}api/atelier/runs?path=${path}&hash=&page=test&since=0&reason=leave`,
    )
    return unsavedVersions(home, path).length === 0
  }

  await t.test('closes the notebook with "Discard"', async (t) => {
    const isUntouched = await editAndRun('discard')
    await choose('File', 'Close Tab')
    await answer('Discard')
    t.ok(await leavesNothing('discard'))
    t.ok(isUntouched())
  })

  await t.test('reloads it from disk while a cell runs', async (t) => {
    const isUntouched = await editAndRun('reload')
    await reload()
    await page.getByText('Its output goes into an unsaved version').first().waitFor()
    await write('reload/go', '')
    t.strictSame(await untilUnsaved(home, 'reload/reload.ipynb', 'result'), RESULT)
    t.ok(isUntouched())
    t.equal(await dialogAtSave(notebook), undefined)
    await choose('File', 'Close Tab')
    // JupyterLab stores its layout later. Until then, a new page would open this notebook and offer its unsaved version.
    await until(async () => {
      const layout = await user.fetch(`${session.url}lab/api/workspaces/${session.id}`)
      return !(await layout.text()).includes('"notebook:reload/')
    })
  })

  await t.test('saves it, and reloads it while a cell runs', async (t) => {
    await editAndRun('saved')
    await dialogAtSave(notebook)
    await page.keyboard.insertText(' # rejected')
    await choose('File', 'Reload Notebook from Disk')
    await answer('Reload')
    await notebook.cell(0).getByText('rejected').waitFor({ state: 'detached' })
    t.strictSame(await resultIn('saved', 'saved'), RESULT)
    await notebook.output(1).getByText('result').waitFor()
    t.equal(await dialogAtSave(notebook), undefined)
    await choose('File', 'Close Tab')
  })

  await t.test('reloads it after the laptop has slept', async (t) => {
    const isUntouched = await editAndRun('sleep')
    network.cut()
    await write('sleep/go', '')
    t.strictSame(await untilUnsaved(home, 'sleep/sleep.ipynb', 'result'), RESULT)
    network.heal()
    await notebook.output(1).getByText('result').waitFor()
    await reload()
    t.ok(isUntouched())
    t.strictSame(unsavedVersions(home, 'sleep/sleep.ipynb'), [])
    await choose('File', 'Close Tab')
  })

  await t.test('saves it under another name', async (t) => {
    const isUntouched = await editAndRun('old')
    await choose('File', 'Save Notebook As…')
    await page.getByRole('dialog').getByRole('textbox').fill('old/new.ipynb')
    await answer('Save')
    await answer('Discard')
    const renamed = page.getByRole('tabpanel', { name: 'new.ipynb' })
    await renamed.getByText('[*]:').waitFor()
    t.strictSame(await resultIn('old', 'new'), RESULT)
    await renamed.locator('.jp-OutputArea').getByText('result').waitFor()
    await browser.screenshot(page, 'notebook-saved-as')
    t.ok(isUntouched())
    t.strictSame(
      readdirSync(join(home, 'old')).filter((name) => name.endsWith('.ipynb')),
      ['new.ipynb', 'old.ipynb'],
    )
    await choose('File', 'Close Tab')
  })

  await t.test('clears the output of a finished cell, and the laptop sleeps', async (t) => {
    await editAndRun('clear')
    await write('clear/go', '')
    await notebook.cell(1).getByText('[2]:').waitFor()
    await notebook.cell(1).locator('.cm-content').click()
    const sent = page.waitForResponse(
      (response) =>
        response.url().includes('atelier/draft') &&
        response.request().postDataBuffer()?.includes('"withdrawn":["') === true,
    )
    await choose('Edit', 'Clear Cell Output')
    await sent
    network.cut()
    const [first, second] = await untilUnsaved(home, 'clear/clear.ipynb', '')
    t.strictSame([first, second?.text], [RESULT[0], ''])
    network.heal()
  })
})
