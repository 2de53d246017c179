import t from 'tap'
import { tcpRelay } from '../../fixtures/network/tcp-relay.ts'
import { until } from '../../fixtures/until.ts'
import {
  dialogAtSave,
  prompts,
  runAll,
  storedCells,
  untilStored,
  untilUnsaved,
  unsavedVersions,
  waitFor,
} from './kept-output.ts'
import { NotebookPage } from './notebook-page.ts'
import { startNotebookUser } from './notebook-user.ts'

t.test('a tab on a laptop that sleeps', async (t) => {
  const { user, browser, home, write, writeNotebook } = await startNotebookUser(t)
  const { hostname, port } = new URL(user.address)
  const network = await tcpRelay(t, { to: { host: hostname, port: Number(port) } })
  const session = await user.start('jupyterlab')
  const notebook = new NotebookPage(browser.page)
  const { page } = notebook
  const stored = () => storedCells(home, 'n.ipynb')
  await writeNotebook('n.ipynb', [
    `print('begun')\n${waitFor('asleep')}\nprint('missed')`,
    `print('second')\n${waitFor('awake')}\nprint(input('name?'))`,
    '',
  ])
  await page.setViewportSize({ width: 1280, height: 1200 })
  await notebook.open(user.at(`http://${hostname}:${network.port}`), session, 'n.ipynb')
  const type = async (text: string) => {
    await notebook.cell(2).locator('.cm-content').click()
    await page.keyboard.press('Control+End')
    await page.keyboard.insertText(text)
  }

  await t.test(
    'gets the missed output once, keeps its edits, and saves without a question',
    async (t) => {
      await runAll(notebook, 'begun')
      await type('# unsaved')
      network.cut()
      await write('asleep', '')
      await untilStored(home, 'n.ipynb', 'missed')
      network.heal()
      await notebook.output(1).getByText('second').waitFor()
      await write('awake', '')
      await page.locator('.jp-Stdin-input').fill('Ada')
      await page.keyboard.press('Enter')
      await until(async () => (await prompts(page)).join('') === '[1]:[2]:[ ]:')
      t.equal(await dialogAtSave(notebook), undefined)
      t.strictSame(
        stored().map(({ text }) => text),
        ['begun\nmissed\n', 'second\nname? Ada\nAda\n', ''],
      )
      t.equal(stored()[2]?.source, '# unsaved')
    },
  )

  await t.test('does not lose a result that it has shown but not saved', async (t) => {
    await type('\n6 * 7')
    t.match(await notebook.run(2), '42')
    await page.waitForResponse(/atelier\/runs/)
    network.cut()
    const cells = await untilUnsaved(home, 'n.ipynb', '42')
    t.strictSame(cells[2], { source: '# unsaved\n6 * 7', text: '42', count: 3 })
    t.equal(stored()[2]?.source, '# unsaved')
    network.heal()
    t.equal(await dialogAtSave(notebook), undefined)
    t.strictSame(unsavedVersions(home, 'n.ipynb'), [], 'the save ends the unsaved version')
  })

  await t.test('gets the output also if the session was stopped meanwhile', async (t) => {
    await type(`\nprint('evening')\n${waitFor('night')}\nprint('morning')`)
    await page.keyboard.press('Control+Enter')
    await notebook.output(2).getByText('evening').waitFor()
    network.cut()
    await write('night', '')
    await until(async () => {
      const { body } = await user.request<{ execution_state: string }[]>(
        'GET',
        `${session.url}api/kernels`,
      )
      return body[0]?.execution_state === 'idle'
    })
    await user.request('DELETE', `/api/v1/sessions/${session.id}`)
    await user.untilState(session.id, 'Stopped')
    const [version = ''] = unsavedVersions(home, 'n.ipynb')
    t.equal(
      storedCells(home, version)[2]?.text,
      'evening\nmorning\n',
      'the server writes before it exits',
    )

    network.heal()
    await page.getByRole('button', { name: 'Start again' }).click()
    await notebook.output(2).getByText('morning').waitFor()
    await page.getByRole('dialog').waitFor({ state: 'detached' })
    await type('')
    t.equal(await dialogAtSave(notebook), undefined)
    t.equal(stored()[2]?.text, 'evening\nmorning\n')
    await notebook.cell(1).locator('.cm-content').click()
    await page.keyboard.press('Control+Enter')
    await page.locator('.jp-Stdin-input').waitFor()
  })

  await t.test('marks the cell that a stop cuts off, and keeps its saved result', async (t) => {
    await user.request('DELETE', `/api/v1/sessions/${session.id}`)
    await user.untilState(session.id, 'Stopped')
    t.equal(stored()[1]?.text, 'second\nname? Ada\nAda\n')
    const [, cutOff] = await untilUnsaved(home, 'n.ipynb', 'was stopped')
    t.match(cutOff?.text, /^second\n.*was stopped while this cell was running/s)
    await page.getByRole('button', { name: 'Start again' }).click()
    // The next dialog opens only after this one has closed, and stays until the session runs.
    await user.untilState(session.id, 'Active')
    await page.getByRole('dialog').waitFor({ state: 'detached' })
  })

  await t.test('still asks before it saves over a change by another program', async (t) => {
    await writeNotebook('n.ipynb', ['# from git'])
    t.match(await dialogAtSave(notebook), 'has changed on disk')
  })
})
