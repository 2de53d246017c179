import { chmodSync, cpSync } from 'node:fs'
import { join } from 'node:path'
import { stringify } from 'smol-toml'
import t from 'tap'
import { loadConfig } from '../../../src/config/load.ts'
import { localInstance } from '../../../src/supervisor/local-instance.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { TestCli } from '../../fixtures/cli.ts'
import { startConfigurable } from '../../fixtures/configurable-atelier.ts'
import { APP_PROGRAMS, appsOfManual } from '../../fixtures/sessions/apps.ts'
import { until } from '../../fixtures/until.ts'

const DATASETTE = 'exec datasette serve --memory --uds "$ATELIER_SOCKET"'
const GRADIO =
  'GRADIO_ANALYTICS_ENABLED=False GRADIO_SERVER_PORT=$ATELIER_PORT exec python3 gradio/app.py'
const ORIGIN = 'http://bench.example'
const PUBLIC = `routing.public_url="${ORIGIN}"`

t.test('atelier app check judges real apps at the public name', async (t) => {
  const { atelier, user, configure } = await startConfigurable([])
  const folder = await dataDirectory(t)
  cpSync(join(import.meta.dirname, '../browser/apps'), folder, { recursive: true })
  chmodSync(folder, 0o777)
  const manual = await appsOfManual()
  const changed = (name: string, from: string, to: string) => ({
    ...manual[name],
    command: String(manual[name]?.['command']).replace(from, to),
  })
  const both = /page and WebSocket open/
  const cases: Record<string, [table: Record<string, unknown> | undefined, says: RegExp]> = {
    'bare-datasette': [
      { command: DATASETTE },
      /cannot load \/-\/static\/app\.css.*link to \/_memory leads out/s,
    ],
    datasette: [
      { command: `${DATASETTE} --setting base_url "$ATELIER_BASE_PATH/"`, keep_path: true },
      /page opens/,
    ],
    'bare-gradio': [{ command: GRADIO }, /requests out of the session, to http:\/\/bench\.example/],
    gradio: [
      { command: `GRADIO_ROOT_PATH=$ATELIER_ORIGIN$ATELIER_BASE_PATH ${GRADIO}` },
      /page opens/,
    ],
    'bare-marimo': [changed('marimo', '--allow-origins "$ATELIER_ORIGIN"', ''), /WebSocket .* 403/],
    marimo: [manual['marimo'], both],
    streamlit: [changed('streamlit', 'exec', 'cd streamlit; exec'), both],
    shiny: [changed('shiny', 'exec', 'cd shiny; exec'), both],
    terminal: [manual['terminal'], both],
    'own-jupyter': [manual['own-jupyter'], both],
    tensorboard: [
      { ...changed('tensorboard', '$ATELIER_FIELD_LOGS', '.'), fields: [] },
      /page opens/,
    ],
  }
  const apps = Object.fromEntries(
    Object.entries(cases).map(([name, [table]]) => [
      name,
      {
        ...table,
        command: `cd ${folder}; PATH=${APP_PROGRAMS}/bin:$PATH\n${String(table?.['command'])}`,
      },
    ]),
  )
  const routing = { public_url: ORIGIN }
  await configure(stringify({ apps, routing }))
  await atelier.stop()
  await atelier.restart()
  const { address } = localInstance(loadConfig({ settings: [], dataDirectory: atelier.directory }))
  const cli = new TestCli({ directory: atelier.directory })
  const check = (name: string) => cli.run('app', 'check', name, '--set', PUBLIC)
  for (const [name, [, stdout]] of Object.entries(cases))
    t.match(await check(name), { code: name.startsWith('bare-') ? 1 : 0, stdout }, name)

  await t.test('a browser agrees about the button of Gradio', async () => {
    const { page, signIn } = await openBrowser(t, {
      hosts: { 'bench.example': new URL(address).host },
    })
    await signIn(user.at(ORIGIN))
    await page.goto(ORIGIN + (await user.at(address).start('gradio')).url)
    await page.getByRole('button', { name: 'Go', exact: true }).click()
    await until(async () => (await page.getByLabel('Told').inputValue()) === 'Gradio works')
  })

  await configure(stringify({ apps, routing, launcher: { private_ports: 'none' } }))
  t.match(await check('marimo'), { code: 0 }, 'an app that checks its secret needs no private port')
  t.match(await check('streamlit'), { code: 1, stdout: /Every account of this host/ })
})
