import { randomBytes } from 'node:crypto'
import { readFile, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import type { Frame, Page } from 'playwright-core'
import t from 'tap'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { until } from '../../fixtures/until.ts'
import { rstudioUser } from './rstudio-user.ts'

const REPORT = '---\ntitle: Größe\noutput: html_document\n---\n\n```{r}\n6 * 7\nplot(cars)\n```\n'
const APP = `library(shiny)
shinyApp(fluidPage(textInput("a", "Name"), textOutput("b")), function(input, output) output$b <- renderText(paste("Hello", input$a)))
`
/** A second version of R, which test/runner/preparations.ts installs. */
const OTHER_R = join(TEST_CACHE, 'r-4.4')

t.test('a day of work in RStudio', async (t) => {
  const { account, user, context, start, stop, write, screenshot } = await rstudioUser(t, [
    `r.paths=["${OTHER_R}"]`,
  ])
  await write({
    'my project/first.Rproj': 'Version: 1.0\n',
    'my project/report.Rmd': REPORT,
    'my project/app.R': APP,
    'second/second.Rproj': 'Version: 1.0\n',
    '.bash_profile': 'PATH=/usr/bin:/bin\nPROMPT_COMMAND="history -a"\n',
  })
  const project = join(account.home, 'my project')
  const { session, rstudio, page } = await start({ folder: project })
  const nextWindow = async (act: () => Promise<unknown>) =>
    (await Promise.all([context.waitForEvent('page'), act()]))[0]

  await t.test('opens the project of its folder, and hides its state there', async (t) => {
    t.equal(await rstudio.value('.rs.getProjectDirectory()'), project)
    const own = await rstudio.value('Sys.glob(".Rproj.user/[0-9A-F]*")')
    t.equal((await stat(join(project, own))).mode & 0o777, 0o700)
  })

  await t.test('knits a report and shows it', async (t) => {
    await rstudio.enter('file.edit("report.Rmd")')
    await rstudio.editor.getByText('html_document').waitFor()
    await rstudio.editor.click()
    const preview = await nextWindow(() => page.keyboard.press('Control+Shift+K'))
    await (await rstudio.frame('rmd_output', preview)).getByText('[1] 42').waitFor()
    await preview.close()
    t.match(await readFile(join(project, 'report.html'), 'utf8'), 'Größe')
  })

  const greet = async (app: Frame | Page) => {
    await app.getByLabel('Name').fill('Ada')
    await app.getByText('Hello Ada').waitFor()
  }

  await t.test('shows Shiny in the viewer', async () => {
    await rstudio.enter('shiny::runApp(launch.browser = .rs.invokeShinyPaneViewer)')
    await greet(await rstudio.frame('/p/'))
    await screenshot(page, 'rstudio-shiny')
    await rstudio.interrupt()
  })

  await t.test('shows Shiny in a window', async () => {
    const window = await nextWindow(() => rstudio.enter('shiny::runApp()'))
    await greet(await rstudio.frame('/p/', window))
    await rstudio.interrupt()
  })

  await t.test('opens a local address at the own address of the app', async (t) => {
    const tab = await nextWindow(() => rstudio.enter('shiny::runApp(launch.browser = browseURL)'))
    await greet(tab)
    t.match(new URL(tab.url()).hostname, `--${session.id}.localhost`)
    await tab.close()
    await rstudio.interrupt()
  })

  await t.test('uploads and downloads a file', async (t) => {
    const buffer = randomBytes(20_000_000)
    await page.getByRole('tab', { name: 'Files' }).click()
    await page.locator('#rstudio_tb_uploadfile').click()
    const dialog = page.getByRole('dialog', { name: 'Upload Files' })
    const file = { name: 'data ü.bin', mimeType: 'application/octet-stream', buffer }
    await dialog.locator('input[type=file]').setInputFiles(file)
    await dialog.getByRole('button', { name: 'OK' }).click()
    await dialog.waitFor({ state: 'hidden' })
    t.ok((await readFile(join(project, file.name))).equals(buffer))
    await page.getByRole('row', { name: file.name }).getByRole('checkbox').check()
    await page.locator('#rstudio_mb_files_more').click()
    await page.getByRole('menuitem', { name: 'Export...' }).click()
    const downloading = page.waitForEvent('download')
    await page.getByRole('button', { name: 'Download', exact: true }).click()
    t.ok((await readFile(await (await downloading).path())).equals(buffer))
  })

  await t.test('asks for a password, and shows help and data', async (t) => {
    await rstudio.enter('secret <- .rs.askForPassword("Database")')
    await page.locator('input[type=password]').fill('hush')
    await page.getByRole('button', { name: 'OK' }).click()
    t.equal(await rstudio.value('secret'), 'hush')
    await rstudio.enter('help(lm); View(cars)')
    await page
      .frameLocator('#rstudio_help_frame')
      .getByText('Fitting Linear Models')
      .first()
      .waitFor()
    await (await rstudio.frame('grid_resource')).getByText('speed').first().waitFor()
  })

  await t.test("shows administrators' notices, and leads back to Atelier", async () => {
    const notice = { text: 'Maintenance at <b>noon</b>', severity: 'warning' }
    await user.request('POST', '/api/v1/notices', notice)
    await page.reload()
    await rstudio.message(notice.text).waitFor()
    await page.getByRole('button', { name: 'Close', exact: true }).click()
    const home = await nextWindow(() => page.getByRole('link', { name: 'My Sessions' }).click())
    await home.getByRole('row', { name: 'RStudio', exact: true }).waitFor()
    await home.close()
    await rstudio.untilReady()
  })

  await t.test('keys reach a terminal in order, also if their requests are delayed', async (t) => {
    let requests = 0
    await page.route('**/process_write_stdin', async (route) => {
      await delay(requests++ % 2 === 0 ? 200 : 0)
      await route.continue()
    })
    t.match(await rstudio.inTerminal('echo abcdefghijklmnop | tr a-z A-Z'), 'ABCDEFGHIJKLMNOP')
    await page.unrouteAll({ behavior: 'wait' })
  })

  await t.test('restarts R, switches the project, and starts R again after q()', async (t) => {
    const first = await rstudio.value('Sys.getpid()')
    await page.keyboard.press('Control+Shift+F10')
    await rstudio.untilOutput('Restarting R session')
    await rstudio.enter('cat("restarted", Sys.getpid() > 0)')
    await until(async () => {
      // For a moment during the restart, RStudio ignores Enter and keeps the line.
      await page.locator('#rstudio_console_input textarea').press('Enter')
      return (await rstudio.output()).includes('restarted TRUE')
    })
    t.not(await rstudio.value('Sys.getpid()'), first)
    await rstudio.enter('x <- 1; .rs.api.openProject("~/second")')
    const leave = page.getByRole('button', { name: "Don't Save" })
    await Promise.all([page.waitForEvent('load'), leave.click()])
    await rstudio.untilReady()
    t.equal(await rstudio.value('getwd()'), join(account.home, 'second'))
    await rstudio.enter('q("no")')
    const again = page.getByRole('button', { name: 'Start New Session' })
    await Promise.all([page.waitForEvent('load'), again.click()])
    await rstudio.untilReady()
    t.equal((await user.session(session.id)).state, 'Active')
    await stop(session)
    await page.close()
  })

  await t.test(
    'runs the chosen R, also in a terminal whose startup files reset PATH',
    async (t) => {
      const { rstudio } = await start({ r: join(OTHER_R, 'bin/R') })
      t.match(await rstudio.value('getRversion()'), /^4\.4\./)
      const terminal = await rstudio.inTerminal(
        'Rscript --version; command -v python3; atelier session list',
      )
      for (const text of ['version 4.4.', '/.virtualenvs/python3', session.id])
        t.match(terminal, text)
      await rstudio.enter('plot(cars)')
      const plot = rstudio.page.frameLocator('#rstudio_plot_image_frame').locator('img')
      await until(() =>
        plot.evaluate((image: { naturalWidth: number }) => image.naturalWidth > 100),
      )
    },
  )
})
