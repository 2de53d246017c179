import { join } from 'node:path'
import t from 'tap'
import { submit, untilJob } from '../../fixtures/jobs/jobs.ts'
import { strictly } from '../../fixtures/strictly.ts'
import { WAIT_LIMIT_MS } from '../../fixtures/until.ts'
import { notebook } from '../../ides/fixtures/home-jobs.ts'
import { startNotebookUser } from '../notebooks/notebook-user.ts'

t.test('the pages warn of a substituted kernel, and the dialog asks for one', async (t) => {
  const { user, browser, home, write } = await startNotebookUser(t)
  const { page } = browser
  const kernelspec = { name: 'thesis', display_name: 'Thesis', language: 'python' }
  await write('fit.ipynb', notebook('print(6 * 7)', { kernelspec }))
  const script = join(home, 'fit.ipynb')
  const { id } = await submit(user, { script, environment: { ATELIER_ALLOW_FALLBACK: 'yes' } })
  await page.goto(`${user.address}/jobs/${id}`)
  await page.getByRole('status').getByText('kernel thesis is not available').waitFor()
  await browser.screenshot(page, 'job-warning')
  await page.goto(`${user.address}/jobs`)
  await page
    .getByRole('row', { name: 'fit.ipynb' })
    .getByText('kernel thesis is not available')
    .waitFor()

  await page.getByRole('button', { name: 'New job' }).click()
  const dialog = page.getByRole('dialog')
  await dialog.getByRole('textbox', { name: 'Script or notebook' }).fill(script)
  await dialog.getByRole('button', { name: 'Run job' }).click()
  await dialog.getByText('Choose a kernel.').waitFor()
  await browser.screenshot(page, 'job-kernel')
  await dialog.getByLabel('Kernel', { exact: true }).selectOption({ label: 'python3' })
  await dialog.getByRole('button', { name: 'Run job' }).click()
  await page.waitForURL(/\/jobs\/\w+$/)
  const { kernel, warnings } = await untilJob(
    user,
    page.url().split('/').at(-1) ?? '',
    { exitCode: 0 },
    WAIT_LIMIT_MS,
  )
  t.strictSame([kernel, warnings], ['python3', undefined])

  await write('inline.py', '# /// script\n# dependencies = ["rich"]\n# ///\n')
  await page.goto(`${user.address}/jobs`)
  await page.getByRole('button', { name: 'New job' }).click()
  await dialog.getByRole('textbox', { name: 'Script or notebook' }).fill(join(home, 'inline.py'))
  await dialog.getByRole('button', { name: 'Run job' }).click()
  await dialog.getByRole('alert').getByText('Python ignores the packages').waitFor()
  await dialog.getByRole('checkbox', { name: 'Run anyway' }).check()
  await browser.screenshot(page, 'job-fallback')
  await dialog.getByRole('button', { name: 'Run job' }).click()
  await page.waitForURL(/\/jobs\/\w+$/)
  const inline = page.url().split('/').at(-1) ?? ''
  const ended = await untilJob(user, inline, { exitCode: 0 }, WAIT_LIMIT_MS)
  t.match(ended.warnings, strictly([/ignores the/]))
})
