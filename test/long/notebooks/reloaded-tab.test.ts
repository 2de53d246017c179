import t from 'tap'
import { becomesVisible } from '../../browser/vscode-terminal.ts'
import { until } from '../../fixtures/until.ts'
import { prompts, runAll, untilStored, waitFor } from './kept-output.ts'
import { NotebookPage } from './notebook-page.ts'
import { startNotebookUser } from './notebook-user.ts'

t.test('a notebook whose output the server records', async (t) => {
  const { user, browser, home, write, writeNotebook } = await startNotebookUser(t)
  const notebook = new NotebookPage(browser.page)
  const { page } = notebook
  await page.setViewportSize({ width: 1400, height: 1200 })
  await writeNotebook('n.ipynb', [
    'a = 1\nb = 2\nprint(a + b)',
    `print('begun')\n${waitFor('die')}\nos.kill(os.getpid(), 9)`,
    "print('never')",
  ])
  await notebook.open(user, await user.start('jupyterlab'), 'n.ipynb')

  await t.test('stops at a breakpoint of the debugger, and continues', async (t) => {
    const button = page.locator('.jp-DebuggerBugButton:visible')
    const gutter = notebook.cell(0).locator('div.cm-breakpoint-gutter')
    // The button does nothing until the page knows that the kernel has a debugger.
    await until(async () => {
      await button.click()
      return becomesVisible(gutter, 15_000)
    })
    await gutter.click({ position: { x: 5, y: 32 } })
    await page.locator('.jp-DebuggerBreakpoint').first().waitFor({ state: 'attached' })
    await notebook.start(0)
    await notebook.cell(0).locator('.jp-DebuggerEditor-highlight').waitFor()
    t.equal(await notebook.output(0).innerText(), '')
    await page.keyboard.press('F9')
    await notebook.output(0).getByText('3').waitFor()
    await button.click()
    await gutter.waitFor({ state: 'detached' })
  })

  await t.test('says after a reload that the kernel has died', async (t) => {
    await runAll(notebook, 'begun')
    page.on('dialog', (dialog) => void dialog.accept())
    await page.reload({ waitUntil: 'commit' })
    await notebook.cell(1).getByText('[*]:').waitFor()
    await write('die', '')
    const [first, , last] = await untilStored(home, 'n.ipynb', 'begun\n\nThe kernel died')
    t.strictSame([first?.text, last?.text], ['3\n', ''])
    await notebook.output(1).getByText('The kernel died').waitFor()
    await until(async () => !(await prompts(page)).includes('[*]:'))
  })
})
