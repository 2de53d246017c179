import { writeFile } from 'node:fs/promises'
import t from 'tap'
import { goTo, sharedBrowser } from '../../browser/shared-browser.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { JobScripts, submit, untilJob } from '../../fixtures/jobs/jobs.ts'

t.test('a user submits a sweep, repeats its failed job, and sees a step start', async (t) => {
  const { page, user, address, screenshot } = await sharedBrowser(t)
  const scripts = await JobScripts.in(await dataDirectory(t))
  const script = await scripts.write('fit.sh', '[ "$1" != 2 ] || [ -e $0.fixed ]')
  await page.goto(`${address}/jobs?script=${script}`)
  await page.getByText('Sweep, earlier jobs and retries').click()
  const lists = page.getByRole('textbox', { name: /^Sweep/ })
  await lists.fill('seed=1..x..3,')
  await page.getByRole('button', { name: 'Run job' }).click()
  await page.getByText('has an empty value').waitFor()
  await lists.fill('seed=1..3\nlabel=a')
  await page.getByText('Sweep of 3 jobs').waitFor()
  await screenshot(page, 'sweep-dialog')
  await page.getByRole('button', { name: 'Run job' }).click()
  await page.getByRole('main').getByText('2 of 3 succeeded, 1 failed').waitFor()
  await page.getByRole('row', { name: /Job 2/ }).getByText('exit code 1').waitFor()
  await screenshot(page, 'sweep')

  const step = await submit(user, {
    script: await scripts.write('collect.sh', ''),
    after: [page.url().split('/').at(-1)],
  })
  await goTo(page, '/jobs')
  await page.getByRole('row', { name: 'collect.sh' }).getByText('did not succeed').waitFor()
  const row = page.getByRole('row', { name: 'fit.sh' })
  await row.getByText('2 of 3 succeeded').waitFor()
  await screenshot(page, 'sweep-in-list')
  await writeFile(`${script}.fixed`, '')
  await row.getByRole('button', { name: 'Repeat failed…' }).click()
  await page.getByRole('dialog').getByRole('button', { name: 'Repeat', exact: true }).click()
  await row.getByText('3 of 3 succeeded').waitFor()
  await page.locator('.job-news', { hasText: '3 of 3 succeeded' }).waitFor()
  t.equal(await page.getByText('fit.sh has finished').count(), 1, 'one notification for all jobs')
  await untilJob(user, step.id, { exitCode: 0 })
  t.equal(await scripts.runs(script), 4)
  await goTo(page, `/jobs/${step.id}`)
  await page.getByRole('link', { name: 'fit.sh' }).click()
  await page.getByRole('table', { name: 'Jobs of the sweep' }).waitFor()
})

t.test('the dialog suggests the memory of the last run', async (t) => {
  const { page, user, address, configure } = await sharedBrowser(t)
  const scripts = await JobScripts.in(await dataDirectory(t))
  const script = await scripts.write(
    'large.sh',
    `python3 -c 'import time; held = b"x" * 500 * 2**20; time.sleep(11)'`,
  )
  await untilJob(user, (await submit(user, { script })).id, { exitCode: 0 })
  await page.goto(`${address}/jobs?script=${script}`)
  await page.getByRole('button', { name: 'Choose small' }).waitFor()
  await configure('[limits."*"]\ncustom_resources = true')
  await page.reload()
  await page.getByLabel('Resources').selectOption('')
  await page.getByRole('button', { name: 'Request 0.75 GiB' }).click()
  t.equal(await page.getByLabel('Memory in GiB').inputValue(), '0.75')
})
