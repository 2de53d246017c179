import { chmod, mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { existsSync } from 'node:fs'
import { basename, join } from 'node:path'
import t, { type Test } from 'tap'
import { fillDisk, mountSmallDisk } from '../../api/files/fixtures.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { needs } from '../../fixtures/needs.ts'
import { until } from '../../fixtures/until.ts'
import { checkPage } from '../../browser/scene-check.ts'
import { sharedBrowser, type SharedBrowser } from '../../browser/shared-browser.ts'

const NOTEBOOK = {
  cells: [
    {
      cell_type: 'markdown',
      source: ['# Weather\n', 'A **small** study. <img src=x onerror=alert(1)>'],
    },
    {
      cell_type: 'code',
      execution_count: 3,
      source: 'print(1)',
      outputs: [
        { output_type: 'stream', name: 'stdout', text: ['1\n'] },
        {
          output_type: 'display_data',
          data: { 'text/html': '<script>alert(1)</script>', 'text/plain': 'plain' },
        },
        { output_type: 'error', traceback: ['\u001b[31mValueError\u001b[0m: no'] },
      ],
    },
  ],
  nbformat: 4,
}
const PICTURE =
  '<svg xmlns="http://www.w3.org/2000/svg" width="200" height="80"><script>alert(1)</script><circle cx="40" cy="40" r="30" fill="teal"/></svg>'

interface Opened extends SharedBrowser {
  readonly folder: string
  /** Opens the folder, or a file in it. */
  readonly open: (name?: string) => Promise<void>
}

/** Opens a new folder in the home directory of the account that runs the jobs. */
async function openFolder(t: Test): Promise<Opened> {
  const shared = await sharedBrowser(t)
  const home = (await shared.user.request<{ path: string }>('GET', '/api/v1/files?limit=1')).body
    .path
  const folder = await mkdtemp(join(home, 'browser-files-'))
  await chmod(folder, 0o777)
  t.teardown(() => rm(folder, { recursive: true, force: true }))
  await mkdir(join(folder, 'project'))
  await chmod(join(folder, 'project'), 0o777)
  await writeFile(join(folder, 'fit.R'), 'summary(lm(dist ~ speed, cars))\n')
  await writeFile(join(folder, 'cities.csv'), 'city;people\n"Graz; Styria";290000\nLinz;210000\n')
  await writeFile(join(folder, 'study.ipynb'), JSON.stringify(NOTEBOOK))
  await writeFile(join(folder, 'plot.svg'), PICTURE)
  await writeFile(join(folder, 'page.html'), '<script>alert(1)</script>')
  await writeFile(join(folder, '<i>name.txt'), 'text')
  const { page, address } = shared
  return {
    ...shared,
    folder,
    async open(name) {
      const path = encodeURIComponent(name === undefined ? folder : join(folder, name))
      await page.goto(`${address}/files${name === undefined ? '' : '/view'}?path=${path}`)
    },
  }
}

t.test('people browse, upload, rename and remove files, also by keyboard', async (t) => {
  const { page, user, folder, open, screenshot, errors } = await openFolder(t)
  await open()
  await page.getByRole('link', { name: '<i>name.txt' }).waitFor()
  const heading = page.getByRole('heading', { name: 'Files' })
  await checkPage(t, { screenshot, page, name: 'files', complete: () => heading.waitFor() })

  await page.getByLabel('Files to upload').setInputFiles([
    { name: 'new.txt', mimeType: 'text/plain', buffer: Buffer.from('new') },
    { name: 'fit.R', mimeType: 'text/plain', buffer: Buffer.from('newer') },
  ])
  await page.getByText('This file exists already.').waitFor()
  await screenshot(page, 'files-upload')
  await page.getByRole('button', { name: 'Replace fit.R' }).click()
  await page.getByText('Uploaded 2 files').waitFor()
  t.equal(await readFile(join(folder, 'fit.R'), 'utf8'), 'newer')
  const bin = await user.request<{ items: { from: string }[] }>('GET', '/api/v1/files/bin')
  t.ok(
    bin.body.items.some(({ from }) => from === join(folder, 'fit.R')),
    'the old file is in the bin',
  )
  t.equal(await readFile(join(folder, 'new.txt'), 'utf8'), 'new')
  await page.getByRole('button', { name: 'Close the list of uploads' }).click()

  await page.getByRole('link', { name: 'project' }).focus()
  await page.keyboard.press('End')
  await page.keyboard.press('F2')
  await page.getByRole('textbox', { name: 'Name' }).fill('renamed.ipynb')
  await page.keyboard.press('Enter')
  const renamed = page.getByRole('link', { name: 'renamed.ipynb' })
  await renamed.waitFor()
  await renamed.focus()
  await page.keyboard.press('Delete')
  await page.getByText('renamed.ipynb is in the bin.').waitFor()
  t.notOk(existsSync(join(folder, 'renamed.ipynb')))
  await screenshot(page, 'files-removed')
  await page.getByRole('button', { name: 'Undo' }).click()
  await renamed.waitFor()
  t.ok(existsSync(join(folder, 'renamed.ipynb')))

  await renamed.focus()
  await page.keyboard.press('Delete')
  await page.getByRole('button', { name: 'Bin' }).click()
  const restore = page.getByRole('button', { name: 'Restore renamed.ipynb' }).first()
  await restore.waitFor()
  await screenshot(page, 'files-bin')
  await restore.click()
  await until(() => existsSync(join(folder, 'renamed.ipynb')))
  await page.getByText('renamed.ipynb is in the bin.').waitFor({ state: 'detached' })
  await page.keyboard.press('Escape')

  await page.getByRole('link', { name: 'project' }).focus()
  await page.keyboard.press('Enter')
  await page.getByText('This folder is empty.').waitFor()
  await page
    .getByRole('navigation', { name: 'Folders' })
    .getByRole('link', { name: basename(folder) })
    .click()
  await renamed.waitFor()
  const others = errors().filter((each) => !each.includes('409 (Conflict)'))
  t.strictSame(others, [], 'only the refused upload is an error')
})

t.test('a folder from the desktop is uploaded when a user drops it on the page', async (t) => {
  const { page, context, folder, open, screenshot } = await openFolder(t)
  const desktop = await dataDirectory(t)
  const dropped = join(desktop, 'räw data')
  await mkdir(join(dropped, 'deep/empty'), { recursive: true })
  // Browsers return the entries of a folder in portions of 100.
  const names = Array.from({ length: 230 }, (_, n) => `${n}.csv`)
  for (const name of names) await writeFile(join(dropped, 'deep', name), name)
  await writeFile(join(desktop, 'notes.txt'), 'single')
  await open()
  await page.getByRole('link', { name: 'project' }).waitFor()
  const devTools = await context.newCDPSession(page)
  const drag = async (type: 'dragEnter' | 'dragOver' | 'drop') =>
    devTools.send('Input.dispatchDragEvent', {
      type,
      x: 640,
      // Below the list of files.
      y: 780,
      data: { items: [], files: [dropped, join(desktop, 'notes.txt')], dragOperationsMask: 1 },
    })
  await drag('dragEnter')
  await drag('dragOver')
  await screenshot(page, 'files-drag')
  await drag('drop')
  await page.getByText(`Uploaded ${names.length + 1} files`).waitFor()
  const uploaded = join(folder, 'räw data/deep')
  t.strictSame(new Set(await readdir(uploaded)), new Set([...names, 'empty']))
  t.equal(await readFile(join(uploaded, '229.csv'), 'utf8'), '229.csv')
  t.equal(await readFile(join(folder, 'notes.txt'), 'utf8'), 'single')
  await page.getByRole('link', { name: 'räw data' }).waitFor()
  await screenshot(page, 'files-dropped')
})

t.test(
  'on a full disk, an upload says why it fails, and files can be deleted for good',
  needs('mounts'),
  async (t) => {
    const { page, folder, open, screenshot } = await openFolder(t)
    const small = join(folder, 'small')
    mountSmallDisk(t, small)
    fillDisk(join(small, 'large.dat'))
    await open('small')
    await page.goto(page.url().replace('/files/view', '/files'))
    await page.getByRole('link', { name: 'large.dat' }).waitFor()
    const file = { name: 'new.txt', mimeType: 'text/plain', buffer: Buffer.from('new') }
    await page.getByLabel('Files to upload').setInputFiles([file, { ...file, name: 'second.txt' }])
    await page.getByText(/The disk of .*new\.txt is full\. Free some space/).waitFor()
    await page.getByText('2 uploads failed.').waitFor()
    await page.getByText('Uploaded 0 of 2 files').waitFor()
    await screenshot(page, 'files-disk-full')
    t.strictSame(await readdir(small), ['large.dat'])

    await page.getByRole('link', { name: 'large.dat' }).focus()
    await page.keyboard.press('Delete')
    const dialog = page.getByRole('dialog', { name: 'Delete without the bin' })
    await dialog.getByText('Delete large.dat for good? This cannot be undone.').waitFor()
    await screenshot(page, 'files-without-bin')
    await dialog.getByRole('button', { name: 'Delete for good' }).click()
    await until(() => !existsSync(join(small, 'large.dat')))
    await page.getByRole('button', { name: 'Try all again' }).click()
    await page.getByText('Uploaded 2 files').waitFor()
    t.equal(await readFile(join(small, 'new.txt'), 'utf8'), 'new')
  },
)

t.test('a folder becomes the working folder of a job', async (t) => {
  const { page, folder, open } = await openFolder(t)
  await open()
  await page.getByRole('button', { name: 'Actions for project' }).click()
  await page.getByRole('menuitem', { name: 'Open in JupyterLab' }).waitFor()
  await page.getByRole('menuitem', { name: 'Run a job here…' }).click()
  const dialog = page.getByRole('dialog', { name: 'New job' })
  await dialog.waitFor()
  const values = () =>
    dialog
      .locator('input')
      .evaluateAll((all) => all.map((each) => Reflect.get(each, 'value') as string))
  await until(async () => (await values()).includes(join(folder, 'project')))
  t.pass('the dialog has the folder')
})

t.test('files are shown, and nothing in them runs', async (t) => {
  const { page, address, folder, open, screenshot } = await openFolder(t)
  page.on('dialog', (dialog) => {
    t.fail('a script ran')
    void dialog.dismiss()
  })
  await open('cities.csv')
  await page.getByRole('cell', { name: 'Graz; Styria' }).waitFor()
  await screenshot(page, 'files-table')
  await open('study.ipynb')
  await page.getByRole('heading', { name: 'Weather' }).waitFor()
  await page.getByText('ValueError: no').waitFor()
  t.equal(await page.locator('main img').count(), 0)
  const complete = () => page.getByRole('heading', { name: 'Weather' }).waitFor()
  await checkPage(t, { screenshot, page, name: 'files-notebook', complete })
  await open('page.html')
  await page.getByLabel('Show as').selectOption('text')
  await page.getByText('<script>alert(1)</script>').waitFor()
  await open('plot.svg')
  const picture = page.getByRole('img', { name: 'plot.svg' })
  await until(() => picture.evaluate((image) => Reflect.get(image, 'naturalWidth') === 200))
  await screenshot(page, 'files-picture')
  const path = encodeURIComponent(join(folder, 'plot.svg'))
  const answer = await page.request.get(`${address}/api/v1/files/content?path=${path}`)
  t.match(answer.headers(), {
    'content-disposition': /^attachment/,
    'content-security-policy': /^sandbox/,
    'x-content-type-options': 'nosniff',
  })
})
