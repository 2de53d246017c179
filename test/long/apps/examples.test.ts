import { execFileSync } from 'node:child_process'
import { chmodSync, copyFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { stringify } from 'smol-toml'
import t from 'tap'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { startConfigurable } from '../../fixtures/configurable-atelier.ts'
import { APP_PROGRAMS, appsOfManual } from '../../fixtures/sessions/apps.ts'
import { startKernel } from '../../fixtures/sessions/kernel.ts'
import { until } from '../../fixtures/until.ts'

const PYTHON = join(APP_PROGRAMS, 'bin/python3')
const SOURCES = join(import.meta.dirname, '../browser/apps')
const NOTEBOOK = `import marimo
app = marimo.App()

@app.cell
def _():
    print("answer", 6 * 7)
    return
`
const WRITE_RUN = `from tensorboard.summary import Writer
writer = Writer("runs/first")
for step in range(9): writer.add_scalar("loss", 1 / (step + 1), step)
writer.close()`

t.test("the manual's examples work at a public name", async (t) => {
  const { atelier, user, configure } = await startConfigurable([`python.paths=["${APP_PROGRAMS}"]`])
  const address = atelier.address.replace('127.0.0.1', 'bench.example')
  await configure(stringify({ apps: await appsOfManual() }))
  const { page, screenshot, signIn } = await openBrowser(t, {
    hosts: { 'bench.example': '127.0.0.1' },
  })
  await signIn(user.at(address))
  const folder = await dataDirectory(t)
  chmodSync(folder, 0o777)
  const { body } = await user.request<{ items: { id: string }[] }>('GET', '/api/v1/versions')
  const python = body.items.find(({ id }) => id.startsWith(APP_PROGRAMS))?.id
  const open = async (app: string, path = '', fields = {}) => {
    // From the browser, because the origin of this request becomes that of the app.
    await page.goto(`${address}/settings`)
    const headers = { 'content-type': 'application/json' }
    const id = await page.evaluate(
      async (init) => ((await (await fetch('/api/v1/sessions', init)).json()) as { id: string }).id,
      { method: 'POST', headers, body: JSON.stringify({ ide: app, python, folder, fields }) },
    )
    const session = await user.untilState(id, 'Active')
    await page.goto(address + session.url + path)
    return session
  }

  await t.test('the terminal keeps its shell when the node is killed', async () => {
    const { url } = await open('terminal', '?rendererType=dom')
    const enter = async (line: string) => {
      await page.locator('.xterm-rows').getByText('$').first().waitFor()
      await page.locator('.xterm').click()
      await page.keyboard.type(`${line}\n`)
    }
    await enter('x=41; echo "set $x"')
    await page.getByText('set 41').waitFor()
    await atelier.kill('node')
    await until(async () => (await user.fetch(url)).ok)
    await page.reload()
    await enter('echo "got $((x + 1))"; atelier session list')
    await page.getByText('got 42').waitFor()
    await page
      .getByText(/terminal\s+Active/)
      .first()
      .waitFor()
    await screenshot(page, 'app-terminal')
  })

  await t.test('marimo runs a cell', async () => {
    writeFileSync(join(folder, 'sums.py'), NOTEBOOK, { mode: 0o666 })
    await open('marimo', '?file=sums.py')
    // marimo ignores the keys until its kernel is ready.
    await until(async () => {
      await page.locator('.cm-content').first().click()
      await page.keyboard.press('Control+Enter')
      return page.getByText('answer 42').first().isVisible()
    })
    await screenshot(page, 'app-marimo')
  })

  for (const [title, file] of [
    ['Streamlit', 'app.py'],
    ['Shiny', 'app.R'],
  ] as const) {
    await t.test(`${title} answers a click`, async () => {
      const name = title.toLowerCase()
      copyFileSync(join(SOURCES, name, file), join(folder, file))
      await open(name)
      await page.getByText('waiting').waitFor()
      await page.getByRole('button', { name: 'Go', exact: true }).click()
      await page.getByText(`${title} works`).waitFor()
      await screenshot(page, `app-${name}`)
    })
  }

  await t.test('TensorBoard shows a run', async () => {
    execFileSync(PYTHON, ['-c', WRITE_RUN], { cwd: folder })
    await open('tensorboard', '', { logs: join(folder, 'runs') })
    await page.locator('scalar-card').getByText('loss').first().waitFor()
    await screenshot(page, 'app-tensorboard')
  })

  await t.test("the user's own JupyterLab runs code in its Python", async (t) => {
    const session = await open('own-jupyter')
    await page.locator('.jp-LauncherCard').first().waitFor()
    await screenshot(page, 'app-own-jupyter')
    const kernel = await startKernel(user, session.url)
    t.match(await kernel.run('import sys; print(sys.prefix)'), APP_PROGRAMS)
  })
})
