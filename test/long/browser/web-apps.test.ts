import { cp, mkdir, readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { Page } from 'playwright-core'
import t from 'tap'
import { type ApiUser, type SessionResponse, signIn } from '../../fixtures/api.ts'
import { dataDirectory, startTestAtelier } from '../../fixtures/atelier.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { placePlainIde, runInSession } from '../../fixtures/sessions/plain-ide.ts'
import { until, WAIT_LIMIT_MS } from '../../fixtures/until.ts'

const project = new URL('../../../', import.meta.url)

/** Lets the frameworks report nothing to their makers. */
const QUIET =
  'GRADIO_ANALYTICS_ENABLED=False HF_HUB_OFFLINE=1 STREAMLIT_BROWSER_GATHER_USAGE_STATS=false'

/** What a framework needs besides the files of its app; `programs` is the folder with all frameworks. */
const PREPARATIONS: Readonly<Record<string, (programs: string) => string>> = {
  TensorBoard: () => 'python write.py',
  Vite: (programs) => `ln -s '${programs}/node_modules' .`,
}

/** The beginning of each app's name in the list of web apps. */
const TITLES: Readonly<Record<string, string>> = {
  Bokeh: 'bokeh app.py in ',
  Dash: 'app.py in ',
  FastAPI: 'uvicorn app:app in ',
  Flask: 'flask in ',
  Gradio: 'app.py in ',
  Shiny: 'R in ',
  Streamlit: 'streamlit app.py in ',
  TensorBoard: 'tensorboard in ',
  Vite: 'vite in ',
}

/** How a user sees that an app works, if it is not the button "Go". */
const USES: Readonly<Record<string, (app: Page, framework: string) => Promise<void>>> = {
  async Gradio(app) {
    await clickGo(app)
    await until(async () => (await app.getByLabel('Told').inputValue()) === 'Gradio works')
    const file = { name: 'a.txt', mimeType: 'text/plain', buffer: Buffer.from('x'.repeat(100_000)) }
    await app.locator('input[type=file]').first().setInputFiles(file)
    await until(async () => (await app.getByLabel('Size').inputValue()) === '100000 letters')
  },
  async TensorBoard(app) {
    await app.getByText('accuracy').first().waitFor()
    await app.getByText('first').first().waitFor()
  },
}

/** The commands on the page about web apps, by framework. */
async function documentedCommands(): Promise<ReadonlyMap<string, string>> {
  const page = await readFile(new URL('docs/users/web-apps.md', project), 'utf8')
  const [, table = ''] = /^## Frameworks$(.*?)^## /ms.exec(page) ?? []
  return new Map(
    [...table.matchAll(/^\| (\w+) +\| `(.+?)` +\|$/gm)].map(([, name = '', command = '']) => [
      name,
      command,
    ]),
  )
}

t.test('the documented commands start apps of nine frameworks, which work', async (t) => {
  const folder = await dataDirectory(t)
  await cp(fileURLToPath(new URL('test/long/browser/apps', project)), join(folder, 'apps'), {
    recursive: true,
  })
  await mkdir(join(folder, 'shared'))
  const ides = await placePlainIde(join(folder, 'shared'))
  const atelier = await startTestAtelier(t, [`ides.directory="${ides}"`, 'ides.install=false'])
  const user = await signIn(atelier.signInLink)
  const browser = await openBrowser(t)
  const { context, screenshot } = browser
  await browser.signIn(user)
  // Pages of Gradio and Streamlit load fonts and scripts from other hosts. They work without them.
  await context.route(
    ({ hostname }) => !/(?:^|\.)localhost$|^127\.0\.0\.1$/.test(hostname),
    (route) => route.abort(),
  )
  const [frameworks] = (await readdir(TEST_CACHE)).filter((name) => name.startsWith('frameworks-'))
  const programs = join(TEST_CACHE, frameworks ?? '')
  const path = `${programs}/bin:${process.env['PATH']}`

  const commands = await documentedCommands()
  t.equal(commands.size, 9)
  for (const [framework, command] of commands) {
    await t.test(framework, async (t) => {
      const session = await user.start('jupyterlab', 'Active', { name: framework })
      const prepare = PREPARATIONS[framework]?.(programs) ?? 'true'
      // Some frameworks write into the folder of the app.
      const lines = [
        'cd "$ATELIER_DIRECTORY"',
        `cp -r '${folder}/apps/${framework.toLowerCase()}/.' .`,
        `export ${QUIET} PATH='${path}'`,
        prepare,
        command,
      ]
      await runInSession(user, session, `(${lines.join(' && ')}) >"$ATELIER_DIRECTORY/log" 2>&1 &`)
      const { port, title } = await until(
        () => servedPort(user, session),
        WAIT_LIMIT_MS,
        `${framework} listens`,
      )
      t.match(title, new RegExp(`^${TITLES[framework]}`))
      const app = await context.newPage()
      // A remote user's browser cannot reach the port itself.
      await app.route(
        (url) => url.port === String(port),
        (route) => route.abort(),
      )
      await app.goto(`${atelier.address}/apps/${session.id}/${port}/`)
      await (USES[framework] ?? worksByButton)(app, framework)
      t.match(app.url(), new RegExp(`^http://${port}--${session.id}\\.localhost:`))
      await screenshot(app, `web-app-${framework.toLowerCase()}`)
      await app.close()
      await user.request('DELETE', `/api/v1/sessions/${session.id}?force=true`)
    })
  }
})

async function clickGo(app: Page): Promise<void> {
  await app.getByRole('button', { name: 'Go', exact: true }).click()
}

async function worksByButton(app: Page, framework: string): Promise<void> {
  await app.getByText('waiting').waitFor()
  await clickGo(app)
  await app.getByText(`${framework} works`).waitFor()
}

interface Served {
  readonly port: number
  readonly title: string
}

/** Returns the first port on which a program of the session answers requests. */
async function servedPort(user: ApiUser, { id }: SessionResponse): Promise<Served | undefined> {
  const path = `/api/v1/sessions/${id}/ports`
  const { body } = await user.request<{ items: Served[] }>('GET', path)
  for (const { port, title } of body.items) {
    // TensorBoard has a second server, which does not answer HTTP.
    const signal = AbortSignal.timeout(5000)
    const answer = await user.fetch(`/s/${id}/p/${port}/`, { signal }).catch(() => undefined)
    if (answer !== undefined && answer.status < 400) return { port, title }
  }
  return undefined
}
