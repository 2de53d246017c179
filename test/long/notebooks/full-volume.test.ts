import { chmod } from 'node:fs/promises'
import { join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import { until } from '../../fixtures/until.ts'
import { runAll, storedCells, untilStored, untilUnsaved, waitFor } from './kept-output.ts'
import { NotebookPage } from './notebook-page.ts'
import { startNotebookUser } from './notebook-user.ts'

t.test('output for a full volume waits with a warning until the home can take it', async (t) => {
  const { user, browser, home, shell, writeNotebook } = await startNotebookUser(t)
  const volume = join(home, 'volume')
  await shell('mkdir volume')
  await execa('mount', ['-t', 'tmpfs', '-o', 'size=64k,mode=777', 'tmpfs', volume])
  t.teardown(() => execa('umount', ['--lazy', volume]))
  // The backup of the notebook has room, and the result has not.
  const code = `print('begun')\n${waitFor('go')}\nprint('result', 'x' * 70_000)`
  await writeNotebook('volume/n.ipynb', [code])
  const session = await user.start('jupyter-notebook')
  const notebook = new NotebookPage(await browser.context.newPage())
  await notebook.open(user, session, 'volume/n.ipynb')
  await runAll(notebook, 'begun')
  await notebook.page.close()
  const before = await untilStored(home, 'volume/n.ipynb', 'begun')

  const data = join(home, '.local/share/atelier/jupyter')
  await chmod(data, 0o500)
  await shell('touch volume/go')
  await browser.page.goto(user.address)
  const warning = browser.page.getByText('The output of a notebook cannot be saved.')
  await until(() => warning.isVisible())
  await browser.screenshot(browser.page, 'notebook-unsaved-output')

  await chmod(data, 0o700)
  await untilUnsaved(home, 'volume/n.ipynb', 'result')
  t.strictSame(storedCells(home, 'volume/n.ipynb'), before)
  t.equal(await shell('ls -A volume'), '.ipynb_checkpoints\ngo\nn.ipynb')
  await until(async () => (await user.session(session.id)).reason === null)
})
