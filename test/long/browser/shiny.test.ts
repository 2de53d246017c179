import t from 'tap'
import { type ApiUser, signIn } from '../../fixtures/api.ts'
import { startTestAtelier } from '../../fixtures/atelier.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { startKernel } from '../../fixtures/sessions/kernel.ts'
import { until } from '../../fixtures/until.ts'

const APP = `
library(shiny)
ui <- fluidPage(
  titlePanel("Squares"),
  sliderInput("n", "Number", min = 1, max = 50, value = 7),
  actionButton("go", "Add one"),
  verbatimTextOutput("square")
)
server <- function(input, output, session) {
  output$square <- renderText(paste("square", (input$n + input$go)^2, Sys.getenv("ATELIER_JOB_ID") != ""))
}
runApp(shinyApp(ui, server), host = "127.0.0.1", port = httpuv::randomPort(), launch.browser = FALSE)
`

t.test('a user opens a Shiny app that runs in an R kernel of a session', async (t) => {
  const atelier = await startTestAtelier(t)
  const user = await signIn(atelier.signInLink)
  const session = await user.start('jupyterlab', 'Active', { name: 'squares' })
  const browser = await openBrowser(t)
  const { page, context, screenshot, ownErrors } = browser
  await browser.signIn(user)

  await t.test('the session menu opens a dialog that says that no web app is running', async () => {
    await page.goto(atelier.address)
    await openWebApps()
    await page.getByText('No web app is running in this session.').waitFor()
    await screenshot(page, 'web-apps-none')
  })

  const kernel = await startKernel(user, session.url, 'ir')
  await kernel.send(APP)
  const port = await until(() => servedByR(user, session.id))

  await t.test('the app appears in the dialog and opens from there', async (t) => {
    const link = page.getByRole('dialog').getByRole('link', { name: `Port ${port}` })
    await link.waitFor()
    await screenshot(page, 'web-apps')
    const opened = context.waitForEvent('page')
    await link.click()
    const app = await opened
    await app.getByText('square 49 TRUE').waitFor()
    t.equal(new URL(app.url()).hostname, `${port}--${session.id}.localhost`)

    await app.getByRole('button', { name: 'Add one' }).click()
    await app.getByText('square 64 TRUE').waitFor()
    const line = await app.locator('.irs-line').boundingBox()
    await app.mouse.click((line?.x ?? 0) + 2, (line?.y ?? 0) + (line?.height ?? 0) / 2)
    await app.getByText('square 4 TRUE').waitFor()
    await screenshot(app, 'shiny')
    t.pass('the button and the slider of the app work over its WebSocket')
  })

  await t.test('a link in the terminal of JupyterLab leads to the app', async () => {
    const lab = await context.newPage()
    await lab.goto(`${atelier.address}${session.url}lab?reset`)
    await lab.locator('.jp-LauncherCard[data-category="Other"]').first().click()
    const terminal = lab.locator('.jp-Terminal .xterm-screen').first()
    await terminal.click()
    const app = await until(async () => {
      await lab.keyboard.type(`clear; echo http://127.0.0.1:${port}/\n`, { delay: 20 })
      const opened = context.waitForEvent('page', { timeout: 5000 }).catch(() => undefined)
      await terminal.hover({ position: { x: 60, y: 10 } })
      await terminal.click({ position: { x: 60, y: 10 } })
      return opened
    })
    await app.getByText(/^square \d+ TRUE$/).waitFor()
    await app.waitForURL(`http://${port}--${session.id}.localhost:**`)
    await lab.close()
    await app.close()
  })

  await t.test('the URL of a stopped app shows an error page', async (t) => {
    await user.request('POST', `${session.url}api/kernels/${kernel.id}/interrupt`)
    await until(async () => (await servedByR(user, session.id)) === undefined)
    const app = await context.newPage()
    await until(
      async () =>
        (await app.goto(`${atelier.address}/s/${session.id}/p/${port}/`))?.status() === 404,
    )
    await app.getByText(`No program in this session listens on port ${port}.`).waitFor()
    await screenshot(app, 'web-app-not-served')
    t.match(await app.title(), /^No program in this session listens on port \d+\. · Atelier$/)
  })

  t.strictSame(
    ownErrors.filter((error) => !error.startsWith('/favicon.ico')),
    [],
    'no console errors, except for the missing icon of the app',
  )

  async function openWebApps(): Promise<void> {
    await page.getByRole('button', { name: 'More actions for squares' }).click()
    await page.getByRole('menuitem', { name: 'Web apps…' }).click()
  }
})

async function servedByR(user: ApiUser, id: string): Promise<number | undefined> {
  const path = `/api/v1/sessions/${id}/ports`
  const { body } = await user.request<{ items: { port: number; process: string }[] }>('GET', path)
  return body.items.find(({ process }) => process === 'R')?.port
}
