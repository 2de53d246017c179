import t from 'tap'
import { until } from '../../fixtures/until.ts'
import { rstudioUser } from './rstudio-user.ts'

const PAGE = '<h1>Report</h1><script src="parts/show.js"></script>'

t.test("RStudio's frames show users' pages without an origin", async (t) => {
  const { context, start, write } = await rstudioUser(t)
  await write({
    'lab/report.html': PAGE,
    'lab/parts/show.js': 'document.write(`origin ${origin}`)',
  })
  const { rstudio, page } = await start()

  await t.test('the Viewer, which RStudio can still measure', async (t) => {
    await rstudio.enter(
      'file.copy("lab", tempdir(), recursive = TRUE); getOption("viewer")(file.path(tempdir(), "lab/report.html"))',
    )
    await (await rstudio.frame('/session/')).getByText('origin null').waitFor()
    const view = `document.querySelector('iframe[src*="session/"]').contentWindow`
    await until(() => page.evaluate(`${view}.document.readyState === 'complete'`))
    t.ok(await page.evaluate(`${view}.document.body.offsetHeight > 0`))
    t.match(await page.evaluate(`${view}.location.href`), /\/s\/\w+\/session\/lab\/report\.html/)
  })

  await t.test('the preview of an HTML file', async () => {
    await rstudio.enter('file.edit("lab/report.html")')
    const button = page.locator('.rstudio_source_panel').getByText('Preview', { exact: true })
    const [preview] = await Promise.all([
      context.waitForEvent('page'),
      button.locator('visible=true').first().click(),
    ])
    await (await rstudio.frame('html_preview', preview)).getByText('origin null').waitFor()
  })
})
