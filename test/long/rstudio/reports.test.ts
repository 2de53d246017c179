import { chmod, mkdtemp, readdir, readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import type { JobJson } from '../../../src/api/jobs/job-json.ts'
import { ownR } from '../../../src/ides/rstudio/own-r.ts'
import { NEWEST_R } from '../../../src/ides/rstudio/usable-r.ts'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { submit, untilJob } from '../../fixtures/jobs/jobs.ts'
import type { RStudioPage } from '../../fixtures/sessions/rstudio-page.ts'
import { until } from '../../fixtures/until.ts'
import { IDES_WITH_R, rstudioUser } from './rstudio-user.ts'

const chunk = (...lines: readonly string[]) => ['', '```{r}', ...lines, '```', ''].join('\n')
const PAPER = `---\ntitle: Paper\nformat: docx\nexecute:\n  echo: false\n---\nSee @fig-cars.\n\n{{< include _part.qmd >}}\n${chunk('#| label: fig-cars', '#| fig-cap: Cars', 'secret_code <- 1; plot(cars)')}`
const PARAMETERS = 'params:\n  year: 2020\n  code: none'
const SHOW = chunk('cat("next", params$year + 1, params$code)')
const SALES = `---\ntitle: Sales\n${PARAMETERS}\n---\n${SHOW}${chunk('library(ggplot2)', 'ggplot(cars, aes(speed, dist)) + geom_point()')}`

async function render(rstudio: RStudioPage, name: string, text: string): Promise<void> {
  await rstudio.enter(`file.edit("${name}")`)
  await rstudio.editor.getByText(text).first().waitFor()
  await rstudio.editor.click()
  await rstudio.page.keyboard.press('Control+Shift+K')
}

t.test('reports of Quarto and R Markdown', async (t) => {
  const { account, user, page, start, stop, write, screenshot } = await rstudioUser(t, [
    `ides.directory="${IDES_WITH_R}"`,
  ])
  const folder = join(account.home, 'my reports')
  await write({
    'my reports/paper.qmd': PAPER,
    'my reports/_part.qmd': 'INCLUDED TEXT\n',
    'my reports/sales.qmd': SALES,
    'my reports/old.Rmd': `\uFEFF---\ntitle: Old\n${PARAMETERS}\n---\n${SHOW}`.replaceAll(
      '\n',
      '\r\n',
    ),
    'my reports/old.html': 'mine',
  })
  const r = join(IDES_WITH_R, 'rstudio', ownR(NEWEST_R))
  const { session, rstudio } = await start({ folder, r })
  const filesOf = async (id: string) => (await readdir(folder)).filter((name) => name.includes(id))

  await t.test('Render shows a document with a ggplot', async () => {
    await rstudio.value('.rs.api.writeRStudioPreference("rmd_viewer_type", "pane")')
    await render(rstudio, 'sales.qmd', 'geom_point')
    const preview = await rstudio.frame('/p/')
    await preview.getByText('next 2021 none').waitFor()
    await preview.locator('img.figure-img').waitFor()
    await screenshot(rstudio.page, 'rstudio-quarto')
  })

  await t.test("Render follows the document's format and options", async (t) => {
    await render(rstudio, 'paper.qmd', 'secret_code')
    const pandoc = join(IDES_WITH_R, 'rstudio/env/bin/pandoc')
    const text = await until(
      async () =>
        (await execa(pandoc, ['-t', 'plain', join(folder, 'paper.docx')], { reject: false }))
          .stdout,
    )
    t.match(text, /See Figure.1\.\s+INCLUDED TEXT/)
    t.notMatch(text, 'secret_code')
    await stop(session)
    await rstudio.page.close()
  })

  await t.test(
    'a schedule keeps the R that its folder remembers, and its job offers the report',
    async (t) => {
      await page.goto(`${user.address}/schedules`)
      await page.getByRole('button', { name: 'New schedule' }).click()
      const dialog = page.getByRole('dialog')
      await dialog
        .getByRole('textbox', { name: 'Script or notebook' })
        .fill(join(folder, 'sales.qmd'))
      await dialog.getByLabel('Parameters').fill('year=2026 code="a b"')
      await screenshot(page, 'report-schedule')
      await dialog.getByRole('button', { name: 'Create schedule' }).click()
      await page.getByRole('button', { name: /^Run now/ }).click()
      const { id } = await until(
        async () => (await user.request<{ items: JobJson[] }>('GET', '/api/v1/jobs')).body.items[0],
      )
      t.match(await untilJob(user, id, { state: 'Finished' }), { kind: 'report', exitCode: 0, r })
      await page.goto(`${user.address}/jobs/${id}`)
      const [download] = await Promise.all([
        page.waitForEvent('download'),
        page.getByRole('link', { name: 'Download report' }).click(),
      ])
      await screenshot(page, 'report-job')
      const html = await readFile(await download.path(), 'utf8')
      t.ok(html.includes('next 2027 a b') && html.includes('src="data:image/png'))
      t.strictSame(await filesOf(id), [`sales.${id}.html`])
    },
  )

  await t.test(
    'a job knits R Markdown from Windows with parameters, and overwrites nothing',
    async (t) => {
      const { id } = await submit(user, {
        script: join(folder, 'old.Rmd'),
        args: ['year=1999', 'code=007'],
      })
      t.match(await untilJob(user, id, { state: 'Finished' }), { exitCode: 0 })
      t.strictSame(await filesOf(id), [`old.${id}.html`])
      t.ok((await readFile(join(folder, `old.${id}.html`), 'utf8')).includes('next 2000 007'))
      t.equal(await readFile(join(folder, 'old.html'), 'utf8'), 'mine')
    },
  )

  await t.test('a stopped report leaves no copy of its document', async (t) => {
    await write({ 'my reports/slow.Rmd': chunk('file.create("begun"); Sys.sleep(1000)') })
    const { id } = await submit(user, { script: join(folder, 'slow.Rmd') })
    await until(async () => (await filesOf('begun')).length > 0)
    await user.request('POST', `/api/v1/jobs/${id}/stop`, {})
    await untilJob(user, id, { exitCode: 143 })
    t.strictSame(await filesOf(id), [])
  })
})

t.test('without Quarto, Render says so and makes no document', async (t) => {
  const ides = await mkdtemp(join(TEST_CACHE, 'no-quarto-'))
  t.teardown(() => rm(ides, { recursive: true }))
  await chmod(ides, 0o755)
  await execa('cp', ['-al', `${TEST_CACHE}/ides/rstudio/`, join(ides, 'rstudio')])
  await rm(join(ides, 'rstudio/env/bin/quarto'))
  const { account, start, write, screenshot } = await rstudioUser(t, [
    `ides.directory="${ides}"`,
    'ides.install=false',
  ])
  await write({ 'paper.qmd': PAPER })
  const { rstudio, page } = await start()
  await render(rstudio, 'paper.qmd', 'secret_code')
  await page.getByText('Quarto is not installed on this server.').waitFor()
  await screenshot(page, 'rstudio-no-quarto')
  t.strictSame(
    (await readdir(account.home)).filter((name) => name.startsWith('paper')),
    ['paper.qmd'],
  )
})
