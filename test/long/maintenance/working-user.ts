import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import type { Test } from 'tap'
import type { SessionJson } from '../../../src/api/sessions/session-json.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { SITE } from '../../fixtures/hosts/installation.ts'
import { submit, untilJob } from '../../fixtures/jobs/jobs.ts'
import { RStudioPage } from '../../fixtures/sessions/rstudio-page.ts'
import { until, WAIT_LIMIT_MS } from '../../fixtures/until.ts'
import { NotebookPage } from '../notebooks/notebook-page.ts'
import type { rebootingSite } from './rebooting-site.ts'

const RESUMED = 'This session was restarted for maintenance.'
const cell = (source: string, id: number) => {
  return {
    cell_type: 'code',
    id: `c${id}`,
    metadata: {},
    source,
    outputs: [],
    execution_count: null,
  }
}
const NOTEBOOK = JSON.stringify({
  cells: ['print(6 * 7)', '', '', ''].map(cell),
  metadata: { kernelspec: { name: 'python3', display_name: 'Python 3' } },
  nbformat: 4,
  nbformat_minor: 5,
})
/** Each script notes its start, and the first one its signal. */
const SCRIPTS = {
  'long.sh': `trap 'echo signal >> ~/$1; exit 0' TERM; echo began >> ~/$1; sleep 9999 & wait`,
  'short.sh': 'echo began >> ~/$1',
}

/** Opens RStudio, JupyterLab and VS Code on node-2 in tabs that stay open, and starts a session for SSH there. */
export async function workingUser(t: Test, site: Awaited<ReturnType<typeof rebootingSite>>) {
  const { ada, on, homes } = site
  for (const [name, text] of Object.entries({ ...SCRIPTS, 'study.ipynb': NOTEBOOK })) {
    await on('node-1', `runuser -u ada -- tee /home/ada/${name}`, text)
  }
  const browser = await openBrowser(t, { trustsAll: true, hosts: { [SITE]: site.address } })
  await browser.signIn(ada)
  const start = (ide: string) => ada.start(ide, 'Active', { node: 'node-2', name: ide })
  const sessions = {
    rstudio: await start('rstudio'),
    jupyter: await start('jupyterlab'),
    vscode: await start('vscode'),
    ssh: await start('ssh'),
  }
  const rstudio = await RStudioPage.open(await browser.context.newPage(), ada, sessions.rstudio)
  const notebook = new NotebookPage(await browser.context.newPage())
  await notebook.open(ada, sessions.jupyter, 'study.ipynb')
  // JupyterLab reports an autosave that falls into the reboot of the entrance.
  await notebook.page.addLocatorHandler(
    notebook.page.getByRole('dialog', { name: /^File Save Error.*Failed to fetch/ }),
    (dialog) => dialog.getByRole('button').last().click(),
    { noWaitAfter: true },
  )
  const code = await browser.context.newPage()
  let loadedAt = 0
  code.on('load', () => (loadedAt = Date.now()))
  await code.goto(ada.address + sessions.vscode.url)

  const read = async ({ id }: { id: string }) =>
    (await ada.request<SessionJson>('GET', `/api/v1/sessions/${id}`)).body
  const file = (name: string) => readFileSync(join(homes, 'ada', name), 'utf8')
  const terminal = () => on('workstation', 'cat terminal')
  const untilTerminal = (pattern: RegExp) =>
    until(async () => pattern.test(await terminal())).catch(async (cause: unknown) => {
      throw new Error(`the terminal lacks ${pattern}: ${await terminal()}`, { cause })
    })
  const openTerminal = async (line: string) => {
    const input = `{ echo '${line}; echo ready$((6 * 7))'; sleep 9999; }`
    await on(
      'workstation',
      `: > terminal; (${input} | atelier ssh -t ssh) >> terminal 2>&1 < /dev/null &`,
    )
    await untilTerminal(/ready42/)
  }
  /** Waits until a page has told its user about the current run. */
  const untilTold = async (page: Page, { id, startedAt }: SessionJson) => {
    await page.waitForFunction(`localStorage.getItem('atelier-resumed-${id}') === '${startedAt}'`)
    await page.getByText('This session was restarted').last().waitFor()
  }
  /** Waits until all tabs have connected to the current runs of their sessions. */
  const untilBack = async () => {
    await untilTold(rstudio.page, await read(sessions.rstudio))
    await untilTold(notebook.page, await read(sessions.jupyter))
    const { startedAt } = await read(sessions.vscode)
    await until(() => loadedAt > Date.parse(startedAt))
    await code.locator('.statusbar').getByText('Atelier').waitFor()
  }
  let rounds = 0

  /** Leaves unsaved work in each session, and submits a job that runs and one that waits for it. */
  async function work(mark: string) {
    const at = ++rounds
    await rstudio.value(`${mark} <- ${at}`)
    await notebook.cell(at).locator('.cm-content').click()
    await notebook.page.keyboard.insertText(
      `print('${mark}' + '_output'); __import__('time').sleep(9999)`,
    )
    await notebook.start(at)
    await notebook.output(at).getByText(`${mark}_output`).waitFor()
    await code.locator('.statusbar').getByText('Atelier').waitFor()
    await code.keyboard.press('Control+Alt+n')
    await code.getByText('Start typing to dismiss').waitFor()
    await code.keyboard.type(`${mark}_draft`)
    await code.locator('.tabs-container .tab', { hasText: `${mark}_draft` }).waitFor()
    await openTerminal(`echo ${mark} > ~/by-ssh`)
    const running = await submit(ada, { script: '/home/ada/long.sh', args: [`${mark}.running`] })
    await untilJob(ada, running.id, { state: 'Running' }, WAIT_LIMIT_MS)
    const waiting = await submit(ada, { script: '/home/ada/short.sh', args: [`${mark}.waiting`] })
    const before = await Promise.all(Object.values(sessions).map(read))

    /** Checks that all of it has come back without a click, and returns the sessions and the jobs. */
    return async function check(t: Test) {
      const after: SessionJson[] = []
      for (const { id, startedAt } of before) {
        const resumed = await until(async () => {
          const now = await read({ id }).catch(() => undefined)
          if (now?.state === 'Failed') throw new Error(`${now.ide}: ${now.reason} ${now.logTail}`)
          return now?.resumed !== undefined && now.startedAt !== startedAt && now
        })
        after.push(resumed)
      }
      await untilBack()
      t.equal(await rstudio.value(mark), String(at), 'R has its object')

      await browser.screenshot(notebook.page, 'maintenance-jupyter-resumed')
      await notebook.run(0)
      // JupyterLab paints text in a later frame than the cell's number.
      const printed = await until(async () => (await notebook.output(0).innerText()) || undefined)
      t.equal(printed.trim(), '42', 'the notebook has a new kernel')
      await notebook.save()
      // Jupyter empties the file while it saves.
      const saved = await until(() => file('study.ipynb') || undefined)
      t.match(saved, `'${mark}' + '_output'`, 'it has its edit')
      t.match(saved, `${mark}_output`, 'and its output')

      // VS Code hides a message after some seconds.
      const bell = code.locator('[id="status.notifications"]')
      await bell.click()
      await code.getByText(RESUMED).first().waitFor()
      await bell.click()
      await code.locator('.tabs-container .tab', { hasText: `${mark}_draft` }).waitFor()

      await openTerminal('sed s/^/kept_/ ~/by-ssh')
      await untilTerminal(new RegExp(`kept_${mark}[^]*${RESUMED}`))

      const stopped = await untilJob(ada, running.id, { state: 'Killed' }, WAIT_LIMIT_MS)
      const waited = await untilJob(ada, waiting.id, { state: 'Finished' }, WAIT_LIMIT_MS)
      t.equal(file(`${mark}.running`), 'began\nsignal\n', 'the job ran once, and got its signal')
      t.equal(file(`${mark}.waiting`), 'began\n', 'the waiting job ran once')
      return { sessions: after, stopped, waited }
    }
  }
  return {
    ...browser,
    sessions,
    rstudio,
    lab: notebook.page,
    code,
    read,
    work,
    untilBack,
    untilTerminal,
    openTerminal,
  }
}
