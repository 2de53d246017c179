import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import t from 'tap'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { JobScripts, submit } from '../../fixtures/jobs/jobs.ts'
import { readOutput } from '../../browser/read-output.ts'
import { goTo, sharedBrowser } from '../../browser/shared-browser.ts'

t.test('a user stops a job and runs it again', async (t) => {
  const { page, user, address, screenshot } = await sharedBrowser(t)
  const scripts = await JobScripts.in(await dataDirectory(t))
  const script = await scripts.held('held.sh')
  const job = await submit(user, { script })

  await page.goto(`${address}/jobs/${job.id}`)
  await page.getByText('Running', { exact: true }).waitFor()
  await page.getByText('No output yet.').waitFor()
  await page.getByRole('button', { name: 'Stop…' }).click()
  const question = page.getByRole('dialog', { name: 'Stop held.sh?' })
  await question.waitFor()
  await screenshot(page, 'job-stop-question')
  await question.getByRole('button', { name: 'Stop job' }).click()
  await page.getByText('Stopped by its owner.').waitFor()
  await page.getByText('Stopped', { exact: true }).waitFor()
  await page.getByText('143: stopped on request').waitFor()
  await page.getByText('Submitted text').click()
  await page
    .getByRole('region', { name: /^Text of / })
    .getByText('held.sh.go')
    .waitFor()
  await screenshot(page, 'job-stopped')

  await page.getByRole('button', { name: 'Run again' }).click()
  await page.waitForURL((url) => /\/jobs\/./.test(url.pathname) && !url.pathname.endsWith(job.id))
  await page.getByText('Running', { exact: true }).waitFor()
  await scripts.release(script)
  await page.getByText('Finished').first().waitFor()
  t.equal(await scripts.runs(script), 2)

  await goTo(page, '/jobs/nonesuch')
  await page.getByRole('heading', { name: 'Job not found' }).waitFor()
})

t.test('a failed job shows its last error line, and a notebook job opens its result', async (t) => {
  const { page, user, address } = await sharedBrowser(t)
  const scripts = await JobScripts.in(await dataDirectory(t))
  const script = await scripts.write('bad.sh', 'echo fine; echo "no column x" >&2; exit 2')
  await submit(user, { script })
  await page.goto(`${address}/jobs?state=failed`)
  const row = page.getByRole('row', { name: 'bad.sh' })
  await row.getByText('no column x').waitFor()

  // There is no Jupyter here that could execute it.
  const notebook = join(scripts.directory, 'a b.ipynb')
  await writeFile(notebook, '')
  const { id } = await submit(user, { script: notebook })
  const source = 'print("executed")'
  const cell = { cell_type: 'code', execution_count: 1, metadata: {}, outputs: [], source }
  const result = { cells: [cell], metadata: {}, nbformat: 4, nbformat_minor: 5 }
  await writeFile(join(scripts.directory, `a b.${id}.ipynb`), JSON.stringify(result))
  await page.goto(`${address}/jobs/${id}`)
  await page.getByRole('link', { name: 'Open result' }).click()
  await page.getByText(source).waitFor()
})

t.test('a user reads the output of a running job', (t) =>
  readOutput(t, {
    lines: 20_000,
    needle: 12_345,
    wanted: 15_000,
    elevenTimes: 'line 1777',
    looks: 'brief',
  }),
)
