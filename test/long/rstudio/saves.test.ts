import { readFile, utimes } from 'node:fs/promises'
import { join } from 'node:path'
import t from 'tap'
import type { FileVersions } from '../../../src/ides/jupyter/file-versions.ts'
import { until } from '../../fixtures/until.ts'
import { rstudioUser } from './rstudio-user.ts'

t.test('saves in RStudio', async (t) => {
  const { account, user, start, write, screenshot } = await rstudioUser(t)
  const path = join(account.home, 'fit.R')
  const content = () => readFile(path, 'utf8')
  const versions = async () => {
    const { body } = await user.request<FileVersions>('GET', `/api/v1/files/versions?path=${path}`)
    return Promise.all(body.items.map((version) => readFile(version.path, 'utf8')))
  }
  await write({ 'fit.R': 'x <- 1\n' })
  await utimes(path, 1e9, 1e9)
  const { rstudio, page } = await start()
  await rstudio.enter('file.edit("fit.R")')
  await rstudio.editor.getByText('x').first().waitFor()

  await t.test('a save does not replace what another program has written', async (t) => {
    await rstudio.append('# mine')
    await until(async () => (await rstudio.editor.innerText()).includes('# mine'))
    await write({ 'fit.R': 'x <- 1\n# theirs' })
    await page.keyboard.press('Control+s')
    await page.getByText('The file has changed since you opened it').first().waitFor()
    await screenshot(page, 'rstudio-changed-file')
    t.equal(await content(), 'x <- 1\n# theirs')
  })

  await t.test('the user can replace it, and it becomes an earlier version', async (t) => {
    await page.getByRole('button', { name: 'OK' }).click()
    await page.getByRole('button', { name: 'No', exact: true }).click()
    await rstudio.editor.click()
    await page.keyboard.press('Control+s')
    await until(async () => (await content()).includes('# mine'))
    t.strictSame(await until(async () => (await versions())[0]), 'x <- 1\n# theirs')
  })

  await t.test('the next save needs no question', async () => {
    await rstudio.append('# again')
    await page.keyboard.press('Control+s')
    await until(async () => (await content()).includes('# again'))
  })
})
