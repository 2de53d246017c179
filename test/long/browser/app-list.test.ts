import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import t from 'tap'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { needs } from '../../fixtures/needs.ts'
import { runInSession } from '../../fixtures/sessions/plain-ide.ts'
import { until } from '../../fixtures/until.ts'
import { sharedBrowser } from '../../browser/shared-browser.ts'

/** A Flask app with links, a script and a form that begin at the root, and its own sign-in. */
const FLASK = `
from flask import Flask, redirect, request, session
app = Flask(__name__)
app.secret_key = 'x'
PAGE = '''<!doctype html><p id=p>Loading…</p><script src=/js/app.js></script>
<a href=/about>About</a><form method=post action=/name><input name=name><button>Send</button></form>'''

@app.get('/')
def start():
    return PAGE

@app.get('/js/app.js')
def script():
    code = "fetch('/data', {method: 'POST', body: 'x'}).then(r => r.text()).then(t => { p.textContent = t })"
    return code, 200, {'Content-Type': 'text/javascript'}

@app.post('/data')
def data():
    return 'The app works.' + request.get_data(as_text=True)

@app.get('/about')
def about():
    return 'About ' + session.get('name', 'nobody')

@app.post('/name')
def name():
    session['name'] = request.form['name']
    return redirect('/about')

app.run('127.0.0.1', 0)
`

const SHINY = `
library(shiny)
ui <- fluidPage(actionButton("go", "Add one"), verbatimTextOutput("sum"))
server <- function(input, output, session) output$sum <- renderText(paste("sum", input$go))
runApp(shinyApp(ui, server), host = "127.0.0.1", port = httpuv::randomPort(), launch.browser = FALSE)
`

t.test(
  'Flask and Shiny apps work at their own addresses, and Flask below a path too',
  needs('r', 'webApps'),
  async (t) => {
    const { page, context, user, address, screenshot } = await sharedBrowser(t)
    const folder = join(await dataDirectory(t), 'apps')
    await mkdir(folder)
    await writeFile(join(folder, 'app.py'), FLASK)
    await writeFile(join(folder, 'app.R'), SHINY)
    const session = await user.start('jupyterlab', 'Active', { name: 'frameworks' })
    await runInSession(user, session, `/usr/bin/python3 '${folder}/app.py' >/dev/null 2>&1 &`)
    await runInSession(user, session, `/usr/bin/Rscript '${folder}/app.R' >/dev/null 2>&1 &`)
    const portOf = (process: RegExp) =>
      until(async () => {
        const path = `/api/v1/sessions/${session.id}/ports`
        const { body } = await user.request<{ items: { port: number; process: string }[] }>(
          'GET',
          path,
        )
        return body.items.find((each) => process.test(each.process))?.port
      })
    const flask = await portOf(/^python/)

    const uses = async (start: string) => {
      const app = await context.newPage()
      await app.goto(start)
      await app.getByText('The app works.x').waitFor()
      await app.getByRole('textbox').fill('Ada')
      await app.getByRole('button', { name: 'Send' }).click()
      await app.getByText('About Ada').waitFor()
      await app.goto(start)
      await app.getByRole('link', { name: 'About' }).click()
      await app.getByText('About Ada').waitFor()
      return app.url()
    }

    await t.test('an app at its own address can use the root', async (t) => {
      const url = await uses(`${address}/apps/${session.id}/${flask}/`)
      const { port } = new URL(address)
      t.equal(url, `http://${flask}--${session.id}.localhost:${port}/about`)
    })

    await t.test('below a path, requests to the root lead back to the app', async (t) => {
      const url = await uses(`${address}/s/${session.id}/p/${flask}/`)
      t.equal(url, `${address}/s/${session.id}/p/${flask}/about`)
    })

    await t.test('the page of an app cannot read anything from Atelier', async (t) => {
      const app = await context.newPage()
      await app.goto(`${address}/apps/${session.id}/${flask}/about`)
      const answers = await app.evaluate(
        `Promise.all(['/api/v1/me', '/s/${session.id}/'].map((path) =>
        fetch('${address}' + path, { credentials: 'include' }).then(() => 'read', () => 'refused')))`,
      )
      t.same(answers, ['refused', 'refused'])
      t.notMatch(await app.evaluate('document.cookie'), 'atelier')
    })

    await t.test('a Shiny app works over its WebSocket', async () => {
      const shiny = await portOf(/^R$/)
      await page.goto(address)
      await page.getByRole('button', { name: 'More actions for frameworks' }).click()
      await page.getByRole('menuitem', { name: 'Web apps…' }).click()
      const link = page.getByRole('dialog').getByRole('link', { name: `Port ${shiny}` })
      await link.waitFor()
      await screenshot(page, 'web-apps')
      const opened = context.waitForEvent('page')
      await link.click()
      const app = await opened
      await app.getByText('sum 0').waitFor()
      await app.getByRole('button', { name: 'Add one' }).click()
      await app.getByText('sum 1').waitFor()
    })

    await t.test(
      'the form for other users keeps the names if the server refuses them',
      async (t) => {
        // This Atelier has a single user, so its page would not offer the form.
        await page.route('**/api/v1/sessions/*/ports', async (route) => {
          const response = await route.fetch()
          await route.fulfill({ response, json: { ...(await response.json()), sharing: 'users' } })
        })
        const dialog = page.getByRole('dialog')
        const open = dialog.getByRole('button', { name: /^Open port .* for others$/ })
        await open.first().click()
        await dialog.getByLabel('User names').fill('grace')
        await dialog.getByRole('button', { name: 'Open for them' }).click()
        await page.getByText('The web app was not opened').waitFor()
        t.equal(await dialog.getByLabel('User names').inputValue(), 'grace')
      },
    )
  },
)

t.test('the owner opens an app for colleagues, sees this in the list, and ends it', async (t) => {
  const { page, user, address, screenshot, errors } = await sharedBrowser(t)
  await user.start('jupyterlab', 'Active', { name: 'dashboard' })
  // This Atelier has only one user, so the test answers for one with several.
  const list = {
    items: [{ port: 8050, process: 'python3', url: '', address: null }],
    shared: [] as object[],
    sharing: 'everyone',
  }
  const asked: unknown[] = []
  await page.route('**/api/v1/sessions/*/ports', (route) => route.fulfill({ json: list }))
  await page.route('**/api/v1/sessions/*/ports/8050/sharing*', (route) => {
    const body: unknown = route.request().postDataJSON()
    asked.push(body)
    list.shared = body === null ? [] : [{ port: 8050, ...(body as object) }]
    return body === null ? route.fulfill({ status: 204 }) : route.fulfill({ json: list.shared[0] })
  })
  const shared = { session: 'x', name: 'Sales', port: 8501, owner: 'grace', url: '/apps/x/8501/' }
  await page.route('**/api/v1/shared-apps', (route) => route.fulfill({ json: { items: [shared] } }))
  await page.goto(address)
  const others = page.getByRole('region', { name: 'Web apps of others' })
  await others.getByRole('link', { name: 'Sales, port 8501' }).waitFor()
  await screenshot(page, 'shared-apps')

  await page.getByRole('button', { name: 'More actions for dashboard' }).click()
  await page.getByRole('menuitem', { name: 'Web apps…' }).click()
  const dialog = page.getByRole('dialog')
  await dialog.getByRole('button', { name: 'Open port 8050 for others' }).click()
  await dialog.getByLabel('User names').fill('ada, grace')
  await screenshot(page, 'web-apps-share')
  await dialog.getByRole('button', { name: 'Open for them' }).click()
  await dialog.getByText('Open for ada, grace').waitFor()
  await screenshot(page, 'web-apps-shared')
  await dialog.getByRole('button', { name: 'Change the users of port 8050' }).click()
  const names = dialog.getByLabel('User names')
  t.equal(await names.inputValue(), 'ada, grace')
  await names.fill('ada, grace, alan')
  await dialog.getByRole('button', { name: 'Open for them' }).click()
  await dialog.getByText('Open for ada, grace, alan').waitFor()
  await dialog.getByRole('button', { name: 'Close port 8050 for others' }).click()
  await dialog.getByText('Open for ada, grace').waitFor({ state: 'detached' })
  t.same(asked, [
    { everyone: false, users: ['ada', 'grace'] },
    { everyone: false, users: ['ada', 'grace', 'alan'] },
    null,
  ])
  t.strictSame(errors(), [])
})
