import t from 'tap'
import type { SessionResponse } from '../../fixtures/api.ts'
import { makeAccount } from '../../fixtures/identity/accounts.ts'
import { signInByPassword } from '../../fixtures/identity/sign-in.ts'
import { until } from '../../fixtures/until.ts'
import { NotebookPage } from '../notebooks/notebook-page.ts'
import { startNotebookUser } from '../notebooks/notebook-user.ts'
import { meteredLine } from './metered-line.ts'

const EXTENSION = '.local/share/jupyter/labextensions/marker'

const { atelier, browser, shell, write, writeNotebook, ...started } = await startNotebookUser(t)
const { page, screenshot } = browser
const line = await meteredLine(t, atelier.address)
const user = started.user.at(line.address)
const notebook = new NotebookPage(page)
const failed: string[] = []
page.on('response', (response) => {
  if (response.url().includes('/ide-files/') && !response.ok()) failed.push(response.url())
})

t.afterEach(async (t) => {
  if (!t.passing()) await browser.showFailure(t.name)
})

async function openLab({ url }: SessionResponse): Promise<void> {
  await page.goto(line.address + url)
  await page.locator('.jp-Launcher, .jp-NotebookPanel').first().waitFor()
}

/** Returns what the extension "marker" has written into the page, and the address of its script. */
function marker(): Promise<[text: string, address: string] | undefined> {
  return page.evaluate('window.marker')
}

function markerScript(text: string): string {
  return `window.marker = ['${text}', new URL(document.currentScript.src).pathname]`
}

await t.test('the first JupyterLab is loaded while its session starts', async (t) => {
  // The session's login waits for this file.
  await write('.profile', 'until [ -e ~/go ]; do sleep 0.1; done\n')
  const { id } = await user.start('jupyterlab', 'Starting')
  const { body: list } = await started.user.request<string[]>('GET', '/ide-files/start/jupyterlab')
  const left = new Set(list.map((path) => line.address + path))
  page.on('requestfinished', (request) => left.delete(request.url()))
  line.take()
  await page.goto(`${line.address}/sessions/${id}`)
  await until(() => left.size === 0)
  const early = line.take()
  await write('go', '')
  await page.locator('.jp-Launcher').waitFor()
  const { bytes, paths } = line.take()
  t.ok(early.bytes + bytes < 3e6, `${early.bytes} bytes with Atelier's page, then ${bytes}`)
  const files = paths.filter((path) => path.startsWith('/ide-files/'))
  t.ok(files.length < 5, `the page loads few files itself: ${files.join(' ')}`)
  t.strictSame(
    paths.filter((path) => /\/s\/.*\/static\/(lab|remoteEntry)/.test(path)),
    [],
  )
  await screenshot(page, 'static-first-lab')
})

await t.test('the dialog for a new session loads the IDE that is chosen', async (t) => {
  const { body: list } = await started.user.request<string[]>(
    'GET',
    '/ide-files/start/jupyter-notebook',
  )
  const left = new Set(list.map((path) => line.address + path))
  t.ok(left.size > 0)
  page.on('requestfinished', (request) => left.delete(request.url()))
  await page.goto(line.address)
  await page.getByRole('button', { name: 'New session' }).first().click()
  await page.getByRole('radio', { name: 'Jupyter Notebook', exact: true }).press('Space')
  await t.resolves(until(() => left.size === 0))
})

await t.test('a further JupyterLab loads none of these files', async (t) => {
  const session = await user.start('jupyterlab')
  await page.goto('about:blank')
  line.take()
  const settings = page.waitForResponse(/\/lab\/api\/settings\?\d/)
  await openLab(session)
  const { bytes, paths } = line.take()
  t.ok(bytes < 3e5, `${bytes} bytes in ${paths.length} requests`)
  t.equal((await settings).headers()['content-encoding'], 'gzip', 'its largest answer')
  t.strictSame(
    paths.filter((path) => path.startsWith('/ide-files/')),
    [],
  )
})

for (const ide of ['jupyterlab', 'jupyter-notebook']) {
  await t.test(`${ide} shows a widget and a formula with shared files`, async (t) => {
    const session = await user.start(ide)
    const formula = String.raw`from IPython.display import Math; Math(r'\sqrt{x^2}')`
    await writeNotebook(`${ide}.ipynb`, ['import ipywidgets; ipywidgets.IntSlider()', formula])
    await notebook.open(user, session, `${ide}.ipynb`)
    await notebook.run(0)
    await notebook.output(0).getByRole('slider').waitFor()
    await notebook.run(1)
    await notebook.output(1).locator('mjx-container').first().waitFor()
    await screenshot(page, `static-${ide}`)
    t.match(await page.locator('script[src*="/main."]').getAttribute('src'), /^\/ide-files\/\w+\//)
    t.strictSame(failed, [])
  })
}

await t.test("a user's extension is cached for that user alone, and never stale", async (t) => {
  const jupyterlab = { _build: { load: 'main.js', extension: './extension' } }
  await write(
    `${EXTENSION}/package.json`,
    JSON.stringify({ name: 'marker', version: '1.0.0', jupyterlab }),
  )
  await write(`${EXTENSION}/main.js`, markerScript('one'))
  await openLab(await user.start('jupyterlab'))
  const [text, address = ''] = (await marker()) ?? []
  t.equal(text, 'one')
  t.match(address, /^\/s\/~/)

  const further = await user.start('jupyterlab')
  line.take()
  await openLab(further)
  t.strictSame(await marker(), ['one', address])
  t.notOk(line.take().paths.includes(address), 'another session uses the cache')

  await shell(
    `cd ${EXTENSION} && touch -r main.js ~/time && sed -i s/one/two/ main.js && touch -r ~/time main.js`,
  )
  await openLab(further)
  t.equal((await marker())?.[0], 'two', 'a change that keeps size and time')
  t.equal(
    (await user.fetch(address.replace(/s\/~\w+/, 'ide-files'))).status,
    307,
    'the node does not share it',
  )

  const other = (await signInByPassword(atelier.address, await makeAccount(t))).at(line.address)
  const session = await other.start('jupyterlab')
  t.equal((await other.fetch(address)).status, 404)
  await browser.signIn(other)
  await openLab(session)
  t.equal(await marker(), undefined, 'the next user of the browser does not get it')
})
