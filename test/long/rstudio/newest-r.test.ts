import { existsSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import { ownR } from '../../../src/ides/rstudio/own-r.ts'
import { NEWEST_R } from '../../../src/ides/rstudio/usable-r.ts'
import { untilJob } from '../../fixtures/jobs/jobs.ts'
import { until } from '../../fixtures/until.ts'
import { IDES_WITH_R, rstudioUser } from './rstudio-user.ts'

const APP =
  'shinyApp(fluidPage(textOutput("b")), function(input, output) output$b <- renderText("Hello"))'
const CODE = `inner <- function(x) {
  doubled <- 2 * x
  stop("too large")
}
outer <- function(x) inner(x + 1)
`

t.test(`RStudio works with R ${NEWEST_R}`, async (t) => {
  const { account, user, context, start, stop, write, screenshot } = await rstudioUser(t, [
    `ides.directory="${IDES_WITH_R}"`,
    'limits."*".memory_mib=1024',
  ])
  await write({
    'study/renv.lock': `{\r\n  "R": {\r\n    "Version": "${NEWEST_R}.0"\r\n  }\r\n}\r\n`,
    'study/code.R': CODE,
    'study/knit.Rmd': '---\ntitle: A\noutput: html_document\n---\n\n```{r}\n6 * 7\n```\n',
    'study/waits.R': 'file.create("~/begun"); while (!file.exists("~/end")) Sys.sleep(0.2)\n',
    'version.R': 'cat(format(getRversion()))\n',
  })
  const { session, rstudio, page, state } = await start({ folder: join(account.home, 'study') })
  const path = `/api/v1/sessions/${session.id}`
  const pane = page.locator('#rstudio_workbench_panel_environment')
  const isBusy = async () =>
    (await user.request<{ busy: boolean }>('GET', `${session.url}.atelier/status`)).body.busy

  await t.test(
    "runs the R of the project's renv.lock, with the recommended packages",
    async (t) => {
      t.match(
        await rstudio.value('library(survival); library(MASS); library(Matrix); getRversion()'),
        `${NEWEST_R}.`,
      )
      t.match((await user.request('GET', path)).body, {
        programs: { 1: { path: join(IDES_WITH_R, 'rstudio', ownR(NEWEST_R)) } },
      })
      t.equal(await rstudio.value('system("echo ${LD_PRELOAD-unset}", intern = TRUE)'), 'unset')
    },
  )

  await t.test('shows variables, plots and the traceback of an error', async () => {
    await rstudio.value(
      'source("code.R"); visible_value <- 41; print(ggplot2::qplot(speed, dist, data = cars)); 1',
    )
    await pane.getByText('visible_value').waitFor()
    const plot = page.frameLocator('#rstudio_plot_image_frame').locator('img')
    await until(() => plot.evaluate((image: { naturalWidth: number }) => image.naturalWidth > 100))
    await rstudio.enter('outer(1)')
    await page.getByText('Show Traceback').click()
    await page.locator('#rstudio_console_output').getByText('inner(x + 1)').last().waitFor()
  })

  await t.test('steps through a function in the debugger', async (t) => {
    await rstudio.enter('debugonce(inner); outer(20)')
    const next = page.getByRole('button', { name: /Execute the next line/ })
    await next.click()
    await rstudio.untilOutput('#2: doubled <- 2 * x')
    await next.click()
    await pane
      .getByRole('row')
      .filter({ hasText: /doubled\s*42/ })
      .waitFor()
    await pane.getByText('outer(20)').waitFor()
    await screenshot(page, 'rstudio-debugger')
    await page.getByRole('button', { name: /Exit debug mode/ }).click()
    await pane.getByText('visible_value').waitFor()
    t.equal(await rstudio.value('exists("doubled")'), 'FALSE')
  })

  await t.test('knits a document', async () => {
    await rstudio.enter('file.edit("knit.Rmd")')
    await rstudio.editor.getByText('html_document').waitFor()
    await rstudio.editor.click()
    const [preview] = await Promise.all([
      context.waitForEvent('page'),
      page.keyboard.press('Control+Shift+K'),
    ])
    await (await rstudio.frame('rmd_output', preview)).getByText('[1] 42').waitFor()
    await preview.close()
  })

  await t.test('shows Shiny, and translates its address', async (t) => {
    const translate = (more: string) =>
      rstudio.value(`.rs.api.translateLocalUrl("http://127.0.0.1:8050/a?b"${more})`)
    t.equal(await translate(''), 'p/8050/a?b')
    t.equal(await translate(', absolute = TRUE'), `${user.address}${session.url}p/8050/a?b`)
    await rstudio.enter(
      `library(shiny); runApp(${APP}, launch.browser = .rs.invokeShinyPaneViewer)`,
    )
    await (await rstudio.frame('/p/')).getByText('Hello').waitFor()
    await rstudio.interrupt()
  })

  await t.test('the links of browseVignettes() stay in the session', async (t) => {
    const [list] = await Promise.all([
      context.waitForEvent('page'),
      rstudio.enter('browseVignettes("ggplot2")'),
    ])
    await list.getByRole('link', { name: 'HTML' }).first().click()
    await list.waitForURL(/\/library\/ggplot2\/doc\//)
    t.match(list.url(), session.url)
    await list.getByRole('heading').first().waitFor()
    await list.close()
  })

  await t.test('a background job that waits counts as busy', async (t) => {
    await rstudio.enter('.rs.api.runScriptJob("waits.R", workingDir = getwd())')
    await until(() => existsSync(join(account.home, 'begun')))
    await until(
      async () => (await execa('grep', ['-rh', '', state, '--include=executing'])).stdout === '0',
    )
    t.ok(await isBusy())
    await write({ end: '' })
    await until(async () => !(await isBusy()))
  })

  await t.test('one click runs the saved file as a job, with the R of the session', async (t) => {
    const run = page.getByRole('button', { name: 'Run as Job' })
    await rstudio.enter('file.edit("~/version.R")')
    await rstudio.editor.getByText('getRversion').waitFor()
    await rstudio.append('# changed')
    await run.click()
    await rstudio.message('Save the file first').waitFor()
    await rstudio.editor.click()
    await page.keyboard.press('Control+S')
    const submitted = rstudio.message(/^Submitted version\.R as the job/)
    await until(async () =>
      (await readFile(join(account.home, 'version.R'), 'utf8')).includes('changed'),
    )
    await page.locator('#rstudio_tb_savesourcedoc:disabled:visible').waitFor()
    await run.click()
    const [, id = ''] = /job (\w+)/.exec((await submitted.textContent()) ?? '') ?? []
    await screenshot(page, 'rstudio-job')
    await untilJob(user, id, { exitCode: 0 })
    t.match(await (await user.fetch(`/api/v1/jobs/${id}/output`)).text(), `${NEWEST_R}.`)
  })

  await t.test('atelier job submit names the R of the job, and warns of another one', async (t) => {
    const submit = (file: string) =>
      rstudio.value(
        `paste(system("atelier job submit ${file} 2>&1", intern = TRUE), collapse = " ")`,
      )
    const inProject = await submit('code.R')
    t.match(inProject, `The job will run R ${NEWEST_R}.`)
    t.notMatch(inProject, 'Warning')
    t.match(await submit('~/version.R'), `Warning: This session runs R ${NEWEST_R}.`)
  })

  await t.test('stops, and starts again with its variables', async (t) => {
    t.equal(await stop(session), 'Stopped by its owner.')
    await page.getByRole('button', { name: 'Start again' }).click()
    t.equal(await rstudio.value('visible_value'), '41')
  })

  await t.test(
    'warns before the memory limit, and says at once that R was killed there',
    async (t) => {
      await rstudio.value('large <- runif(88e6); 1')
      await rstudio.message(/This session uses over \d0 % of its 1 GiB of memory/).waitFor()
      await rstudio.enter('larger <- lapply(1:100, function(each) runif(1e7))')
      await rstudio.message(/R was killed\. It continues with the workspace of /).waitFor()
      await rstudio.message(/ran out of memory\. It reached its limit of 1 GiB/).waitFor()
      await screenshot(page, 'rstudio-killed')
      await Promise.all([
        page.waitForEvent('load'),
        page.getByRole('button', { name: 'Continue' }).click(),
      ])
      await rstudio.untilReady()
      t.equal(await rstudio.value('paste(visible_value, exists("large"))'), '41 FALSE')
    },
  )
})
