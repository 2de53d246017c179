import { readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import type { FileVersions } from '../../../src/ides/jupyter/file-versions.ts'
import { until } from '../../fixtures/until.ts'
import { storedCells } from './kept-output.ts'
import { NotebookPage } from './notebook-page.ts'
import { startNotebookUser } from './notebook-user.ts'

const { user, browser, home, shell, writeNotebook } = await startNotebookUser(t)
const session = await user.start('jupyterlab')

t.afterEach(async (t) => {
  if (!t.passing()) await browser.showFailure(t.name)
})

async function versionsOf(name: string) {
  const path = `/api/v1/files/versions?path=${join(home, name)}`
  return (await user.request<FileVersions>('GET', path)).body.items
}

async function saveText(name: string, content: string): Promise<number> {
  const model = { type: 'file', format: 'text', content }
  return (await user.request('PUT', `${session.url}api/contents/${name}`, model)).status
}

t.test('JupyterLab shows the version with a deleted cell, and opens it as a copy', async (t) => {
  await writeNotebook('n.ipynb', ['load()', 'fit("<b>days of work</b>")'])
  const notebook = new NotebookPage(await browser.context.newPage())
  const { page } = notebook
  await notebook.open(user, session, 'n.ipynb')
  await notebook.cell(1).click()
  for (const key of ['Escape', 'd', 'd']) await page.keyboard.press(key)
  await notebook.cell(1).waitFor({ state: 'detached' })
  await notebook.save()
  await until(async () => (await versionsOf('n.ipynb')).length > 0)

  await page.getByRole('menuitem', { name: 'Atelier' }).click()
  await page.getByText('Versions of This File…').click()
  await page.getByText('Afterwards: cell 2 removed.').click()
  await page.getByText('- fit("<b>days of work</b>")').waitFor()
  await browser.screenshot(page, 'jupyterlab-versions')
  await page
    .getByRole('button', { name: /^Open as copy/ })
    .last()
    .click()
  await page.getByRole('tab', { name: 'n-earlier.ipynb' }).waitFor()
  t.equal(storedCells(home, 'n-earlier.ipynb').length, 2)
  t.equal(storedCells(home, 'n.ipynb').length, 1)
  await page.close()
})

t.test('the page Files finds versions after renames and a deletion, and clears them', async (t) => {
  for (const text of ['first', 'second']) await saveText('a.py', text)
  await user.request('PATCH', `${session.url}api/contents/a.py`, { path: 'b.py' })
  await until(async () => (await versionsOf('b.py')).length === 1)
  await user.request('POST', '/api/v1/files/rename', { path: join(home, 'b.py'), name: 'c.py' })
  await shell('rm c.py')

  const { page } = browser
  await page.goto(`${user.address}/files`)
  await page.getByRole('button', { name: 'Versions' }).click()
  await page.getByText('The file was moved or deleted.').waitFor()
  await browser.screenshot(page, 'versioned-files')
  await page.getByRole('link', { name: /c\.py/ }).click()
  await page.getByRole('button', { name: /^Open as copy/ }).click()
  await page.getByRole('heading', { name: 'c-earlier.py' }).waitFor()
  t.equal(readFileSync(join(home, 'c-earlier.py'), 'utf8'), 'first')

  await page.goto(`${user.address}/files/versions`)
  await page.getByRole('switch', { name: 'Keep earlier versions' }).click()
  await page.getByRole('switch', { checked: false }).waitFor({ state: 'attached' })
  await page.getByRole('button', { name: 'Clear earlier versions…' }).click()
  await page.getByRole('button', { name: 'Delete for good' }).click()
  await page.getByText('No file has versions.').waitFor()
  for (const text of ['while off', 'then on']) await saveText('d.py', text)
  await user.request('PUT', '/api/v1/files/history', { isOff: false })
  await saveText('d.py', 'last')
  const kept = await until(async () => (await versionsOf('d.py')).at(-1))
  t.equal(readFileSync(kept.path, 'utf8'), 'then on')
})

t.test('on a full disk, a save gets the space of the history', async (t) => {
  // The file and the history must be on the same disk.
  const volume = join(home, '.local/share/atelier/jupyter/history')
  await user.request('DELETE', '/api/v1/files/history')
  await shell(`mkdir ${volume} && ln -s ${volume} volume`)
  await execa('mount', ['-t', 'tmpfs', '-o', 'size=8m,mode=777', 'tmpfs', volume])
  t.teardown(() => execa('umount', ['--lazy', volume]))
  const text = (letter: string) => letter.repeat(400_000)
  for (const letter of 'abcd') await saveText('volume/e.txt', text(letter))
  await until(async () => (await versionsOf('volume/e.txt')).length === 3)
  await shell('cat /dev/zero >volume/filler || :')
  t.not(await saveText('volume/large.txt', 'x'.repeat(5_000_000)), 201)
  t.equal((await versionsOf('volume/e.txt')).length, 3, 'but not if that cannot help')
  t.equal(await saveText('volume/e.txt', text('e')), 200)
  t.ok(readFileSync(join(volume, 'e.txt'), 'utf8') === text('e'))
  rmSync(join(volume, 'filler'))
})
