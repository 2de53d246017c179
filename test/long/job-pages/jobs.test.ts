import { join } from 'node:path'
import t from 'tap'
import { submit } from '../../fixtures/jobs/jobs.ts'
import { until } from '../../fixtures/until.ts'
import { makeHomeFiles } from '../../browser/home-files.ts'
import { manyJobs } from '../../browser/job-scenes.ts'
import { mockResponses } from '../../browser/scenes.ts'
import { goTo, sharedBrowser } from '../../browser/shared-browser.ts'

t.test('a user runs scripts as jobs', async (t) => {
  const { page, context, user, address, screenshot, configure, errors } = await sharedBrowser(t)
  await configure('[limits."*"]\njobs = 1\njobs_waiting = 20\n')
  const dialog = page.getByRole('dialog')
  const row = (name: string) => page.getByRole('row', { name, exact: true })
  const files = await makeHomeFiles(t, user)

  await t.test('finds a script with the keyboard, runs it and follows its output', async (t) => {
    await page.goto(address)
    await page.getByRole('link', { name: /^Jobs/ }).click()
    await page
      .getByRole('heading', { name: 'Jobs', level: 1 })
      .or(page.getByRole('heading', { name: 'Run your first job' }))
      .first()
      .waitFor()
    await page.keyboard.press('n')
    const filter = dialog.getByRole('combobox', { name: 'Filter this folder' })
    await filter.waitFor()
    await page.locator(':focus').and(filter).waitFor()
    await dialog.getByRole('option').first().waitFor()
    await page.keyboard.type(files.name)
    await page.keyboard.press('Enter')
    await dialog.getByRole('option', { name: /^hello\.sh/ }).waitFor()
    t.equal(
      await dialog.getByRole('option', { name: /\.(sh|txt)/ }).count(),
      2,
      'the dialog lists only files that can run',
    )
    await screenshot(page, 'jobs-files')
    await page.keyboard.press('Backspace')
    await dialog.getByRole('option', { name: new RegExp(`^${files.name}`) }).waitFor()
    await page.keyboard.type(files.name)
    await page.keyboard.press('Enter')
    await dialog.getByRole('option', { name: /^hello\.sh/ }).waitFor()
    await page.keyboard.press('Enter')
    const script = dialog.getByRole('textbox', { name: 'Script or notebook' })
    t.equal(await script.inputValue(), join(files.folder, 'hello.sh'))
    await dialog.getByRole('textbox', { name: 'Arguments' }).fill('world "and you"')
    await dialog.getByText('2 arguments:').waitFor()
    await screenshot(page, 'jobs-new')
    await dialog.getByRole('button', { name: 'Run job' }).click()
    await page.waitForURL(/\/jobs\/[^/?]+$/)
    await page.getByText('hello and you').waitFor()
    await page.getByText('Finished').first().waitFor()
    await screenshot(page, 'jobs-followed')
  })

  await t.test('sees why a job waits, even before submitting it', async (t) => {
    await goTo(page, '/jobs')
    await row('hello.sh').getByText('Finished', { exact: true }).waitFor()
    await submit(user, { script: join(files.folder, 'wait.sh') })
    await row('wait.sh').getByText('Running').waitFor()
    await row('wait.sh').getByRole('timer').waitFor()
    await page.getByRole('button', { name: 'New job' }).click()
    await dialog.getByText('You have 1 of 1 job running. This job will wait').waitFor()
    t.match(
      await dialog.getByRole('navigation', { name: 'Parent folders' }).textContent(),
      files.name,
      'the dialog opens in the last folder',
    )
    await dialog.getByRole('option', { name: /^hello\.sh/ }).click()
    await screenshot(page, 'jobs-will-wait')
    await dialog.getByRole('button', { name: 'Queue job' }).click()
    await page.waitForURL(/\/jobs\/[^/?]+$/)
    await goTo(page, '/jobs?state=pending')
    await row('hello.sh').getByText('The limit of 1 running job is reached').waitFor()
    await screenshot(page, 'jobs-pending')
  })

  await t.test('stops a job so that the next one runs, and is notified of its end', async (t) => {
    await goTo(page, '/jobs')
    await page.getByRole('button', { name: 'Stop wait.sh' }).click()
    const news = page.getByText('hello.sh has finished')
    // The notification stays while the pointer is on it.
    await news.hover()
    await page.getByRole('button', { name: 'New job' }).press('Enter')
    await dialog.getByRole('button', { name: 'Cancel' }).waitFor()
    t.equal(await news.isVisible(), false, 'it does not cover a dialog')
    await page.keyboard.press('Escape')
    await row('wait.sh')
      .getByText(/^(Killed|Stopped)$/)
      .first()
      .waitFor()
    await screenshot(page, 'jobs-told')
  })

  await t.test('runs a job again, unchanged or with changes', async (t) => {
    await goTo(page, '/jobs?q=hello')
    await page.getByRole('button', { name: 'Run again hello.sh' }).last().click()
    await page.waitForURL(/\/jobs\/[^/?]+$/)
    await page.getByText('hello and you').waitFor()
    await goTo(page, '/jobs?q=hello')
    await page.getByRole('button', { name: 'More actions for hello.sh' }).last().click()
    await page.getByRole('menuitem', { name: 'Run with changes…' }).click()
    await page.getByRole('dialog', { name: 'Run again with changes' }).waitFor()
    t.equal(
      await dialog.getByRole('textbox', { name: 'Arguments' }).inputValue(),
      'world "and you"',
    )
    await screenshot(page, 'jobs-again')
    await page.keyboard.press('Escape')
    await until(() => new URL(page.url()).search === '?q=hello')
    t.pass('the filter has not changed')
  })

  await t.test('stops several jobs at once and searches the list', async (t) => {
    const script = join(files.folder, 'wait.sh')
    for (const name of ['first', 'second', 'third']) await submit(user, { script, name })
    await goTo(page, '/jobs?state=running')
    await row('first').getByText('Running').waitFor()
    await row('third').waitFor()
    await page.getByRole('checkbox', { name: 'Select all shown' }).check()
    await page.getByRole('button', { name: 'Stop 3 jobs…', exact: true }).click()
    await screenshot(page, 'jobs-bulk')
    await dialog.getByRole('button', { name: 'Stop 3 jobs' }).click()
    await page.getByRole('heading', { name: 'No job matches' }).waitFor()
    await page.getByRole('textbox', { name: 'Search jobs' }).fill('SECOND')
    await page.getByLabel('State').selectOption('')
    await row('second').waitFor()
    t.equal(await page.getByRole('row').count(), 2, 'the matching row and the header row')
    await until(() => new URL(page.url()).search === '?q=SECOND')
  })

  await t.test('loads a long list of jobs page by page', async (t) => {
    const long = await context.newPage()
    await mockResponses(long, { sessions: [], schedules: [], choices: {}, jobs: manyJobs(180) })
    await long.goto(`${address}/jobs?state=ended`)
    await long.getByText('50+ jobs').waitFor()
    await long.getByRole('button', { name: 'Show more' }).click()
    await until(async () => (await long.getByRole('row').count()) > 80)
    t.equal(
      await long.getByRole('button', { name: 'Show more' }).count(),
      0,
      'there are no more jobs',
    )
    await long.setViewportSize({ width: 640, height: 400 })
    await screenshot(long, 'jobs-at-200-percent')
    await long.close()
  })

  t.same(errors(), [])
})
