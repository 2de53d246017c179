import { chmod, mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import t from 'tap'
import { checkPage } from '../../browser/scene-check.ts'
import { signIn } from '../../fixtures/api.ts'
import { startTestAtelier } from '../../fixtures/atelier.ts'
import { openBrowser } from '../../fixtures/browser.ts'

/** More than the page loads at first. */
const MANY = 250

t.test('people select, move and copy files', async (t) => {
  const atelier = await startTestAtelier(t)
  const user = await signIn(atelier.signInLink)
  const browser = await openBrowser(t)
  const { page, screenshot } = browser
  await browser.signIn(user)
  const home = (await user.request<{ path: string }>('GET', '/api/v1/files?limit=1')).body.path
  const folder = await mkdtemp(join(home, 'file-actions-'))
  t.teardown(() => rm(folder, { recursive: true, force: true }))
  await mkdir(join(folder, 'archive'))
  for (const each of [folder, join(folder, 'archive')]) await chmod(each, 0o777)
  for (let n = 0; n < MANY; n++) await writeFile(join(folder, `run-${n}.csv`), 'new')
  await writeFile(join(folder, 'archive/run-1.csv'), 'old')
  await writeFile(join(folder, 'notes.txt'), 'notes')
  await page.goto(`${atelier.address}/files?path=${encodeURIComponent(folder)}`)
  const link = (name: string) => page.getByRole('link', { name, exact: true })
  const dialog = page.getByRole('dialog')

  await t.test('rows stay in their place when a selection begins', async (t) => {
    for (const width of [1280, 320]) {
      await page.setViewportSize({ width, height: 800 })
      const before = await link('notes.txt').boundingBox()
      await page.getByLabel('Select notes.txt').check()
      await page.getByText('1 selected').waitFor()
      t.strictSame(await link('notes.txt').boundingBox(), before, `at ${width} px`)
      await page.getByRole('button', { name: 'Clear the selection' }).click()
    }
  })

  await t.test('on a phone, a folder cannot go into itself, and a file is copied', async (t) => {
    await page.getByRole('button', { name: 'Actions for archive' }).click()
    await page.getByRole('menuitem', { name: 'Move…' }).click()
    await dialog.getByRole('combobox').fill(join(folder, 'archive'))
    t.ok(
      await dialog.getByRole('button', { name: 'Move here' }).isDisabled(),
      'not before it is open',
    )
    await page.keyboard.press('Enter')
    await dialog.getByText('No folders here').waitFor()
    await dialog.getByRole('button', { name: 'Move here' }).click()
    await dialog.getByText('cannot go into itself').waitFor()
    await screenshot(page, 'files-move-phone')
    await page.keyboard.press('Escape')
    await page.getByLabel('Select all').click()
    const all = page.getByText(`${MANY + 2} selected`)
    await checkPage(t, { screenshot, page, name: 'files-selected', complete: () => all.waitFor() })
    await page.setViewportSize({ width: 320, height: 800 })
    await page.getByLabel('Select all').click()
    await page.getByLabel('Select notes.txt').check()
    await page.getByRole('button', { name: 'Copy…' }).click()
    await dialog.getByRole('button', { name: 'Copy here' }).click()
    await link('notes (2).txt').waitFor()
    t.equal(await readFile(join(folder, 'notes (2).txt'), 'utf8'), 'notes')
  })

  await t.test('by keyboard, all files that match the filter are moved', async (t) => {
    await page.setViewportSize({ width: 1280, height: 800 })
    await page.getByLabel('Filter this folder').fill('run')
    await page.getByText(`${MANY} entries`).waitFor()
    await link('run-0.csv').focus()
    await page.keyboard.press('Control+a')
    await page.getByText(`${MANY} selected`).waitFor()
    await page.keyboard.press('m')
    await dialog.getByRole('option', { name: 'archive' }).waitFor()
    await dialog.locator('[role=combobox]:focus').waitFor()
    await page.keyboard.press('Enter')
    await dialog.getByText('No folders here').waitFor()
    await dialog.getByRole('button', { name: 'Move here' }).press('Enter')
    await dialog.getByText('already has run-1.csv.').waitFor()
    await dialog.locator(':focus', { hasText: 'Keep both' }).waitFor()
    await screenshot(page, 'files-move-conflict')
    await page.keyboard.press('Enter')
    await page.getByText(`Moved ${MANY} files and folders`).waitFor()
    t.strictSame((await readdir(folder)).toSorted(), ['archive', 'notes (2).txt', 'notes.txt'])
    t.equal(await readFile(join(folder, 'archive/run-1.csv'), 'utf8'), 'old')
    t.equal(await readFile(join(folder, 'archive/run-1 (2).csv'), 'utf8'), 'new')
  })
})
