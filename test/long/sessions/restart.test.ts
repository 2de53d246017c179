import t from 'tap'
import { signIn } from '../../fixtures/api.ts'
import { startTestAtelier } from '../../fixtures/atelier.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { until } from '../../fixtures/until.ts'
import { becomesVisible } from '../../browser/vscode-terminal.ts'

t.test('an open notebook survives a stop and a restart of its session', async (t) => {
  const atelier = await startTestAtelier(t)
  const browser = await openBrowser(t)
  const { context, page: lab, screenshot } = browser
  const user = await signIn(atelier.signInLink)
  await browser.signIn(user)
  const session = await user.start('jupyterlab', 'Active', { name: 'analysis' })
  const home = await context.newPage()
  let notebook = ''
  await home.goto(atelier.address)

  const notice = { text: 'Maintenance on Friday', severity: 'warning' }
  const published = await user.request<{ id: string }>('POST', '/api/v1/notices', notice)
  await lab.goto(atelier.address + session.url)
  await lab.getByText(notice.text).waitFor()
  await user.request('DELETE', `/api/v1/notices/${published.body.id}`)
  await lab.locator('.jp-LauncherCard[data-category="Notebook"]').first().click()
  const cell = lab.locator('.jp-Notebook .jp-CodeCell .cm-content').first()
  await cell.click()
  await lab.locator('.jp-Notebook-ExecutionIndicator[data-status="idle"]').waitFor()
  await lab.keyboard.type('import time; time.sleep(1e6)')
  const kernel = lab.locator('.jp-Notebook-ExecutionIndicator[data-status="busy"]')
  await until(async () => {
    await lab.keyboard.press('Control+Enter')
    return becomesVisible(kernel, 3000)
  })
  await cell.click()
  await lab.keyboard.press('Control+a')
  await lab.keyboard.type('print("kept", 6 * 7)')

  await t.test('the home page asks before the stop, and says what runs', async () => {
    const row = home.getByRole('row', { name: 'analysis', exact: true })
    await row.getByRole('button', { name: 'Stop analysis' }).click()
    const question = home.getByRole('dialog', { name: 'Stop analysis?' })
    notebook = await question.getByText(/^Untitled.*\.ipynb$/).innerText()
    await screenshot(home, 'home-stop-question')
    await question.getByRole('button', { name: 'Stop', exact: true }).click()
    await user.untilState(session.id, 'Stopped')
  })

  await t.test('the open page offers to start the session again', async (t) => {
    const offer = lab.getByRole('dialog').filter({ hasText: 'This session has ended' })
    await offer.waitFor()
    await screenshot(lab, 'jupyterlab-ended')
    await offer.getByRole('button', { name: 'Start again' }).click()
    await lab.locator('.Toastify__toast', { hasText: 'The session runs again.' }).waitFor()
    await lab.getByText(notice.text).waitFor({ state: 'detached' })
    const restarted = await user.untilState(session.id, 'Active')
    t.equal(restarted.url, session.url)
    t.equal(await home.getByRole('row', { name: 'analysis', exact: true }).count(), 1)
  })

  await t.test('the open page saves its changes, and runs code again', async (t) => {
    await lab.getByRole('dialog').waitFor({ state: 'detached' })
    await cell.click()
    await lab.keyboard.press('Control+s')
    // JupyterLab asks for a better name at the first save.
    await lab.getByRole('button', { name: 'Rename and Save' }).click()
    await until(async () => {
      const saved = await user.fetch(`${session.url}api/contents/${notebook}`)
      return (await saved.text()).includes('kept')
    })
    const output = lab.locator('.jp-OutputArea-output', { hasText: 'kept 42' })
    await until(async () => {
      await lab.keyboard.press('Control+Enter')
      return becomesVisible(output, 3000)
    })
    await screenshot(lab, 'jupyterlab-restarted')
    t.pass('without a reload of the page')
  })

  await t.test('a second session does not open the notebook of the first', async (t) => {
    const second = await user.start('jupyterlab')
    await lab.goto(atelier.address + second.url)
    await lab.locator('.jp-LauncherCard').first().waitFor()
    t.equal(await lab.locator('.jp-Notebook').count(), 0)
    await lab.getByRole('menuitem', { name: 'Atelier' }).click()
    const opened = context.waitForEvent('page')
    await lab.getByText('My Sessions').click()
    await (await opened).getByRole('heading', { name: 'Sessions' }).waitFor()
  })
})
