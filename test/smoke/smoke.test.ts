// The one test of `npm test` that uses Atelier as people do. `npm run test:e2e` has the others.
import { randomUUID } from 'node:crypto'
import type { Page } from 'playwright-core'
import t, { type Test } from 'tap'
import { becomesVisible, openTerminal } from '../browser/vscode-terminal.ts'
import type { SessionResponse } from '../fixtures/api.ts'
import { dataDirectory } from '../fixtures/atelier.ts'
import { openBrowser } from '../fixtures/browser.ts'
import { untilAllSeeAll, untilSeen } from '../fixtures/clients/cluster-view.ts'
import { startTestCluster } from '../fixtures/cluster.ts'
import { JobScripts, submit, untilJob } from '../fixtures/jobs/jobs.ts'
import { nextCell, run } from '../fixtures/sessions/notebook-cells.ts'
import { RStudioPage } from '../fixtures/sessions/rstudio-page.ts'
import { until } from '../fixtures/until.ts'

const NOTEBOOK = {
  nbformat: 4,
  nbformat_minor: 5,
  metadata: { kernelspec: { name: 'python3', display_name: 'Python' } },
  cells: [],
}

const cluster = await startTestCluster(t, { nodes: 2 })
const [entrance, holder] = cluster.nodes
if (!entrance || !holder) throw new Error('The cluster needs two nodes.')
const user = await cluster.signIn(entrance)
await untilAllSeeAll(user, cluster)
const browser = await openBrowser(t)
await browser.signIn(user)

/** Starts a session on the node that the browser does not connect to. Returns it with a new tab. */
const start = async (t: Test, ide: string) => {
  const session = await user.start(ide, 'Active', { node: holder.name })
  const page = await browser.context.newPage()
  t.teardown(async () => {
    if (!t.passing()) await browser.showFailure(t.name)
    await page.close()
    await user.request('DELETE', `/api/v1/sessions/${session.id}?force=true`)
  })
  return { session, page }
}

/** Creates a notebook, opens it below `view`, and starts to edit its first cell. */
async function openNotebook(t: Test, page: Page, { url }: SessionResponse, view: string) {
  const name = `${randomUUID()}.ipynb`
  const path = `${url}api/contents/${name}`
  await user.request('PUT', path, { type: 'notebook', content: NOTEBOOK })
  t.teardown(() => user.request('DELETE', path))
  await page.goto(`${user.address}${url}${view}/${name}`)
  await page.locator('.jp-Notebook:visible .jp-CodeCell .cm-content').first().click()
}

const lastOutput = (page: Page) => page.locator('.jp-OutputArea-output').last().textContent()

t.test('JupyterLab keeps its variables and its tab when its node is killed', async (t) => {
  const { session, page } = await start(t, 'jupyterlab')
  await openNotebook(t, page, session, 'lab/tree')
  await run(page, 'result = 6 * 7; print("before", result)', 'before 42')

  await holder.kill()
  await untilSeen(user, [entrance], holder.name, 'failed')
  await holder.start()

  await nextCell(page)
  await run(page, 'print("after", result + 1)', 'after 43')
  t.equal(await lastOutput(page), 'after 43\n')
})

t.test('Jupyter Notebook runs a cell', async (t) => {
  const { session, page } = await start(t, 'jupyter-notebook')
  await openNotebook(t, page, session, 'notebooks')
  await run(page, 'print("cell", 6 * 7)', 'cell 42')
  t.equal(await lastOutput(page), 'cell 42\n')
})

t.test('RStudio runs code in its console', async (t) => {
  const { session, page } = await start(t, 'rstudio')
  const rstudio = await RStudioPage.open(page, user, session)
  t.equal(await rstudio.value('6 * 7'), '42')
})

t.test('VS Code runs a command in its terminal', async (t) => {
  const { session, page } = await start(t, 'vscode')
  await page.goto(user.address + session.url)
  const terminal = await openTerminal(page)
  // VS Code may still open another view, which takes the focus.
  await until(async () => {
    await page.locator('.terminal-wrapper.active textarea.xterm-helper-textarea').focus()
    await page.keyboard.type('echo terminal-$((6*7))\n')
    return becomesVisible(terminal.getByText('terminal-42').first(), 5000)
  })
  t.match(await terminal.textContent(), 'terminal-42')
})

t.test('a job runs once, and its page shows its output', async (t) => {
  const scripts = await JobScripts.in(await dataDirectory(t))
  const script = await scripts.write('model.sh', 'echo job-$((6*7))')
  const { id } = await submit(user, { script })
  await untilJob(user, id, { state: 'Finished', exitCode: 0 })
  await browser.page.goto(`${user.address}/jobs/${id}`)
  await browser.page.getByText('job-42').first().waitFor()
  t.equal(await scripts.runs(script), 1)
})
