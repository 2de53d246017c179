import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import t from 'tap'
import { type SessionResponse, signIn } from '../../fixtures/api.ts'
import { dataDirectory, jobProcesses, startTestAtelier } from '../../fixtures/atelier.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { jobFromSession } from '../../fixtures/jobs/job-from-session.ts'
import { listenersOf } from '../../fixtures/sessions/listeners.ts'
import { RStudioPage } from '../../fixtures/sessions/rstudio-page.ts'
import { until } from '../../fixtures/until.ts'

t.test('a user works in the real RStudio', async (t) => {
  const atelier = await startTestAtelier(t)
  const user = await signIn(atelier.signInLink)
  const { page, screenshot, signIn: signInBrowser } = await openBrowser(t)
  await signInBrowser(user)
  await page.goto(atelier.address)
  await page.getByRole('button', { name: 'New session' }).first().click()
  const dialog = page.getByRole('dialog', { name: 'New session' })
  await dialog.getByRole('radio', { name: 'RStudio', exact: true }).press('Space')
  await dialog.getByRole('button', { name: 'Start session' }).click()
  await page.waitForURL(/\/s\/[a-z0-9]+\//)
  const session: SessionResponse = await user.session(page.url().split('/')[4] ?? '')
  const rstudio = new RStudioPage(page)
  await rstudio.untilReady()

  await t.test('plot(cars) shows a plot, and nothing warns about Quarto', async (t) => {
    await rstudio.enter('plot(cars)')
    const plot = page.frameLocator('#rstudio_plot_image_frame').locator('img')
    await until(() => plot.evaluate((image: { naturalWidth: number }) => image.naturalWidth > 100))
    await screenshot(page, 'rstudio-plot')
    t.equal(await page.getByText('Quarto CLI').count(), 0)
  })

  await t.test('a terminal submits jobs, and opens no port', async (t) => {
    const job = await jobFromSession(t, user)
    await rstudio.inTerminal(job.line)
    await job.check(session)
    const listeners = await listenersOf(atelier.directory)
    t.ok(listeners.some(({ program }) => program === 'rsession'))
    t.strictSame(
      listeners.filter(({ address }) => !address.startsWith('/')),
      [],
    )
  })

  await t.test('a computation and its output survive kill -9 of the node', async (t) => {
    const gate = join(await dataDirectory(t), 'go')
    await rstudio.enter(`while (!file.exists("${gate}")) Sys.sleep(0.1); cat("result", 6 * 7)`)
    const running = `/api/v1/sessions/${session.id}/running`
    const code = async () =>
      (await user.request<{ notebooks: string[] }>('GET', running)).body.notebooks
    t.strictSame(await until(async () => (await code()).length > 0 && code()), ['R console'])
    // The node stays away for more polls than RStudio itself would try.
    let failed = 0
    await page.route('**/s/**', (route) => (++failed > 8 ? route.continue() : route.abort()))
    await atelier.kill('node')
    await rstudio.message('Reconnecting…').waitFor()
    await writeFile(gate, '')
    await rstudio.untilOutput('result 42')
    await rstudio.message('Reconnecting…').waitFor({ state: 'hidden' })
    t.strictSame(await code(), [])
  })

  await t.test('the open tab starts a stopped session again, with its variables', async (t) => {
    await rstudio.value('x <- 43')
    await user.request('DELETE', `/api/v1/sessions/${session.id}`)
    await rstudio.message('This session has ended. Stopped by its owner.').waitFor()
    await screenshot(page, 'rstudio-ended')
    t.equal((await user.session(session.id)).reason, 'Stopped by its owner.')
    await page.getByRole('button', { name: 'Start again' }).click()
    t.equal(await rstudio.value('x'), '43')
    await user.request('DELETE', `/api/v1/sessions/${session.id}?force=true`)
    await user.untilState(session.id, 'Stopped')
    await user.request('DELETE', `/api/v1/sessions/${session.id}`)
    await until(async () => (await jobProcesses(atelier.directory)).length === 0)
  })
})
