import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import type { SessionResponse } from '../../fixtures/api.ts'
import { until } from '../../fixtures/until.ts'
import {
  dialogAtSave,
  keepsOutput,
  prompts,
  recoveryDialog,
  runAll,
  storedCells,
  untilFinished,
  untilStored,
  untilUnsaved,
  unsavedVersions,
  waitFor,
} from './kept-output.ts'
import { NotebookPage } from './notebook-page.ts'
import { startNotebookUser } from './notebook-user.ts'

const EPOCHS = Array.from({ length: 14 }, (_, at) => `epoch ${at + 1}\n`).join('')

t.test('output that arrives while no tab is open', async (t) => {
  const { atelier, user, browser, home, shell, write, writeNotebook } = await startNotebookUser(t)
  const open = async (session: SessionResponse, path: string) => {
    const notebook = new NotebookPage(await browser.context.newPage())
    await notebook.page.setViewportSize({ width: 1280, height: 1600 })
    await notebook.open(user, session, path)
    return notebook
  }
  const lab = await user.start('jupyterlab')

  await t.test(
    'is in the file and in the reopened notebook, also if the node is killed',
    async (t) => {
      await writeNotebook('train.ipynb', [
        `print('epoch 1')\n${waitFor('go')}\nfor n in range(2, 15): print('epoch', n, flush=True)\n6 * 7`,
        "shown = display('old', display_id=True)\nfor n in range(101): print(f'\\r{n} %', end='', flush=True)",
        "from IPython.display import clear_output\nprint('gone'); clear_output(wait=True); print('queued')\nshown.update('new')",
        '1 / 0',
        "print('after the error')",
      ])
      const first = await open(lab, 'train.ipynb')
      await runAll(first, 'epoch 1')
      await first.page.close()
      await atelier.kill('node')
      await write('go', '')
      await untilFinished(home, 'train.ipynb', 'ZeroDivisionError')
      t.strictSame(
        storedCells(home, 'train.ipynb').map(({ text, count }) => [count, text]),
        [
          [1, `${EPOCHS}42`],
          [2, "'new'100 %"],
          [3, 'queued\n'],
          [4, 'ZeroDivisionError'],
          [null, ''],
        ],
      )

      await until(async () => (await user.fetch(`${lab.url}api/status`).catch(() => undefined))?.ok)
      const second = await open(lab, 'train.ipynb')
      await second.cell(4).getByText('[ ]:').waitFor()
      t.strictSame(
        (await second.output(0).innerText()).match(/epoch \d+\n|42/g)?.join(''),
        `${EPOCHS}42`,
      )
      t.strictSame(await prompts(second.page), ['[1]:', '[2]:', '[3]:', '[4]:', '[ ]:'])
      await browser.screenshot(second.page, 'notebook-kept-output')
      t.equal(await dialogAtSave(second), undefined)
      await second.page.close()
    },
  )

  await t.test('is kept for tests of sessions on other hosts', (t) =>
    keepsOutput(t, browser.context, user, lab),
  )

  const classic = await user.start('jupyter-notebook')

  await t.test('continues in a new tab, with an unsaved cell and a later input()', async (t) => {
    const cells = [
      { cell_type: 'code', source: 'x = 1', metadata: {}, outputs: [], execution_count: null },
    ]
    const metadata = { kernelspec: { name: 'python3', display_name: 'Python 3' } }
    // This format has no ids of cells.
    await write('ask.ipynb', JSON.stringify({ nbformat: 4, nbformat_minor: 4, metadata, cells }))
    const code = `print('first')\n${waitFor('ask')}\nprint('hello', input('name?'))`
    const first = await open(classic, 'ask.ipynb')
    await first.cell(0).locator('.cm-content').click()
    await first.page.keyboard.insertText('0')
    await first.run(0)
    await first.page.keyboard.press('b')
    await first.cell(1).locator('.cm-content').click()
    await first.page.keyboard.insertText(code)
    await first.page.keyboard.press('Control+Enter')
    await first.output(1).getByText('first').waitFor()
    await first.page.close()

    // A page does not learn the state of a busy kernel, for which `open` waits.
    const second = new NotebookPage(await browser.context.newPage())
    await second.page.goto(`${user.address}${classic.url}notebooks/ask.ipynb`)
    await recoveryDialog(second.page).getByText('Open unsaved version').click()
    await second.cell(1).getByText('[*]:').waitFor()
    await write('ask', '')
    await second.page.locator('.jp-Stdin-input').fill('Ada')
    await browser.screenshot(second.page, 'notebook-kept-input')
    await second.page.keyboard.press('Enter')
    await second.cell(1).getByText('[2]:').waitFor()
    const expected = [
      { source: 'x = 10', text: '', count: 1 },
      { source: code, text: 'first\nname? Ada\nhello Ada\n', count: 2 },
    ]
    t.strictSame(storedCells(home, 'ask.ipynb'), [{ source: 'x = 1', text: '', count: null }])
    t.equal(await dialogAtSave(second), undefined)
    t.strictSame(storedCells(home, 'ask.ipynb'), expected)
    t.strictSame(unsavedVersions(home, 'ask.ipynb'), [])
    await second.page.close()
  })

  await t.test('is in the unsaved version of a new notebook', async (t) => {
    // The file has no cell. The page adds an empty one.
    await writeNotebook('Untitled.ipynb', [])
    const notebook = await open(lab, 'Untitled.ipynb')
    const source = `print('begun'); exec(${JSON.stringify(waitFor('first'))}); print('ended')`
    await notebook.cell(0).locator('.cm-content').fill(source)
    await runAll(notebook, 'begun')
    await notebook.page.close()
    await write('first', '')
    t.strictSame(await untilUnsaved(home, 'Untitled.ipynb', 'ended'), [
      { source, text: 'begun\nended\n', count: 1 },
    ])
    t.strictSame(storedCells(home, 'Untitled.ipynb'), [])
  })

  await t.test('goes into an unsaved version if git has changed the notebook', async (t) => {
    const git = 'git -c user.name=a -c user.email=a@example.org'
    await writeNotebook('repo/n.ipynb', [`print('begun')\n${waitFor('go')}\nprint('result')`])
    await shell(`cd repo && git init -q && git add . && ${git} commit -qm first`)
    const committed = readFileSync(join(home, 'repo/n.ipynb'), 'utf8')
    const first = await open(classic, 'repo/n.ipynb')
    await runAll(first, 'begun')
    await first.page.close()
    await untilStored(home, 'repo/n.ipynb', 'begun')
    await shell('cd repo && git checkout -q . && touch go')
    const [copy] = await untilUnsaved(home, 'repo/n.ipynb', 'result')
    t.equal(copy?.text, 'begun\nresult\n')
    t.equal(readFileSync(join(home, 'repo/n.ipynb'), 'utf8'), committed)

    const second = await open(classic, 'repo/n.ipynb')
    await recoveryDialog(second.page).getByText('Discard unsaved version').click()
    await until(() => unsavedVersions(home, 'repo/n.ipynb').length === 0)
    t.equal(await second.output(0).innerText(), '')
    t.equal(await dialogAtSave(second), undefined)
    await second.page.close()
  })

  await t.test('follows a renamed notebook, also with R and after its error', async (t) => {
    const sources = [
      'cat("begun\\n"); flush.console(); while (!file.exists("r")) Sys.sleep(0.05); cat("result\\n")',
      'stop("no")',
      'cat("never")',
    ]
    await writeNotebook('r.ipynb', sources)
    await shell(`sed -i 's/"python3"/"ir"/' r.ipynb`)
    const first = await open(classic, 'r.ipynb')
    await runAll(first, 'begun')
    await first.page.close()
    await user.request('PATCH', `${classic.url}api/contents/r.ipynb`, { path: 'renamed.ipynb' })
    await write('r', '')
    const cells = await untilFinished(home, 'renamed.ipynb', 'ERROR')
    t.strictSame(
      cells.map(({ text }) => text),
      ['begun\nresult\n', 'ERROR', ''],
    )
    await until(async () => {
      const query = 'path=renamed.ipynb&hash=&page=test&since=0&reason=routine'
      const { body } = await user.request<{ running: string[] }>(
        'GET',
        `${classic.url}api/atelier/runs?${query}`,
      )
      return body.running.length === 0
    })
  })
})

t.test('with ides.keep_notebook_output = false, only pages write notebooks', async (t) => {
  const { user, browser, home, write, writeNotebook } = await startNotebookUser(t, [
    'ides.keep_notebook_output=false',
  ])
  await writeNotebook('n.ipynb', [`print('begun')\n${waitFor('go')}\nprint('result')`])
  const session = await user.start('jupyter-notebook')
  const notebook = new NotebookPage(browser.page)
  await notebook.open(user, session, 'n.ipynb')
  await runAll(notebook, 'begun')
  await notebook.page.close()
  await write('go', '')
  // The server would write all output before it exits.
  await user.request('DELETE', `/api/v1/sessions/${session.id}`)
  await user.untilState(session.id, 'Stopped')
  t.strictSame(
    storedCells(home, 'n.ipynb').map(({ text }) => text),
    [''],
  )
})
