import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import t from 'tap'
import { ApiUser, type SessionResponse } from '../../fixtures/api.ts'
import { dataDirectory, jobProcesses, startTestAtelier } from '../../fixtures/atelier.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { until } from '../../fixtures/until.ts'
import { becomesVisible, openTerminal } from '../../browser/vscode-terminal.ts'

t.test(
  'a user signs in, runs a cell in Jupyter and a command in VS Code, and signs out',
  async (t) => {
    const configFile = join(await dataDirectory(t), 'atelier.toml')
    const stopAfter = (seconds: number) =>
      writeFile(
        configFile,
        `[sessions]\nidle_after_seconds = 5\nstop_idle_after_seconds = ${seconds}\n`,
      )
    await stopAfter(0)
    const atelier = await startTestAtelier(t, [], { configFile })
    const { context, page, screenshot, ownErrors } = await openBrowser(t)
    const other = await context.newPage()

    await t.test('signs in with the link from the terminal', async (t) => {
      await page.goto(atelier.signInLink)
      await page.getByRole('heading', { name: 'Start your first session' }).waitFor()
      t.equal(new URL(page.url()).hash, '', 'the address bar does not contain the token')
      await screenshot(page, 'home-empty')
    })

    await t.test('runs a cell in JupyterLab', async (t) => {
      await startSession(page, 'JupyterLab', 'analysis')
      await page.waitForURL(/\/s\/[a-z0-9]+\/lab/, { waitUntil: 'commit' })
      await page.locator('.jp-LauncherCard[data-category="Notebook"]').first().click()
      const cell = page.locator('.jp-Notebook .jp-CodeCell .cm-content').first()
      await cell.click()
      await page.locator('.jp-Notebook-ExecutionIndicator[data-status="idle"]').waitFor()
      await page.keyboard.type('import getpass; print("cell", 6 * 7, getpass.getuser())')
      const output = page.locator('.jp-OutputArea-output').first()
      // JupyterLab ignores the keys until the kernel is ready, but may already show the kernel as idle.
      await until(async () => {
        await page.keyboard.press('Control+Enter')
        return becomesVisible(output.getByText('cell 42'), 5000)
      })
      await screenshot(page, 'jupyterlab-cell')
      t.match(await output.textContent(), /cell 42 \S+/)
    })

    await t.test('keeps working in the open tab after the node is killed', async (t) => {
      await other.goto(atelier.address)
      await other.getByRole('row', { name: 'analysis', exact: true }).waitFor()
      await other.route(`${atelier.address}/api/**`, (route) => route.abort())
      await atelier.kill('node')
      await other.getByText('The server cannot be reached.').waitFor()
      // Adds a new cell.
      for (const key of ['Escape', 'b', 'Enter']) await page.keyboard.press(key)
      await page.keyboard.type('print("again", 6 * 9)')
      const output = page.locator('.jp-OutputArea-output', { hasText: 'again 54' }).first()
      await until(async () => {
        await page.keyboard.press('Control+Enter')
        return becomesVisible(output, 3000)
      })
      await screenshot(page, 'jupyterlab-after-kill')
      t.pass('the cell ran in the same page, without a reload')
      await other.unrouteAll()
      await other.getByRole('button', { name: 'Retry now' }).press('Enter')
      await other.getByText('Connected again.').waitFor()
    })

    await t.test('runs a command in the terminal of VS Code', async (t) => {
      await startSession(other, 'VS Code', '')
      await other.waitForURL(/\/s\/[a-z0-9]+\//)
      const terminal = await openTerminal(other)
      // VS Code may still open another view, which takes the focus.
      await until(async () => {
        await other.locator('.terminal-wrapper.active textarea.xterm-helper-textarea').focus()
        await other.keyboard.type('echo terminal-$((6*7)) $(id -un)\n')
        return becomesVisible(terminal.getByText(/^terminal-42 /).first(), 5000)
      })
      await screenshot(other, 'vscode-terminal')
      t.match(await terminal.textContent(), /terminal-42/)
    })

    await t.test('keeps the session in use, while the idle session stops', async (t) => {
      const { address } = atelier
      const cookies = (await context.cookies(address)).map(({ name, value }) => `${name}=${value}`)
      const user = new ApiUser({ address, cookie: cookies.join('; ') })
      const states = async () => {
        const { body } = await user.request<{ items: SessionResponse[] }>('GET', '/api/v1/sessions')
        return Object.fromEntries(body.items.map(({ ide, state }) => [ide, state]))
      }
      await stopAfter(20)
      atelier.hangUp()
      await until(async () => {
        await other.keyboard.type('a')
        return (await states())['jupyterlab'] === 'Stopped'
      })
      t.equal((await states())['vscode'], 'Active')
      await stopAfter(0)
      atelier.hangUp()
    })

    await t.test('sees both sessions on the home page and stops the running one', async () => {
      await page.goto(atelier.address)
      const stopped = page.getByRole('row', { name: 'analysis', exact: true })
      await stopped.getByText('Stopped after 20 seconds of inactivity.').waitFor()
      const row = page.getByRole('row', { name: 'VS Code', exact: true })
      await row
        .getByText(/MB|MiB/)
        .first()
        .waitFor()
      await screenshot(page, 'home-two-sessions')
      await page.getByRole('button', { name: 'Stop VS Code', exact: true }).click()
      const question = page.getByRole('dialog', { name: 'Stop VS Code?' })
      await question.getByRole('button', { name: 'Stop', exact: true }).click()
      await row.getByText('Stopped').first().waitFor()
      await screenshot(page, 'home-stopped')
      await until(async () => (await jobProcesses(atelier.directory)).length === 0)
    })

    await t.test('signs out in one tab, and other tabs follow', async (t) => {
      await other.goto(`${atelier.address}/settings`)
      await other.getByRole('heading', { name: 'Settings', exact: true }).waitFor()
      await page.getByRole('button', { name: /: menu$/ }).click()
      await page.getByRole('menuitem', { name: 'Sign out', exact: true }).press('Enter')
      await page.getByText('You are signed out.').waitFor()
      await other.getByText('You signed out in another tab.').waitFor()
      t.equal(new URL(other.url()).pathname, '/sign-in')
    })

    t.strictSame(
      ownErrors.filter(
        (error) => !/ERR_(CONNECTION_REFUSED|INCOMPLETE_CHUNKED|FAILED)|status of 401/.test(error),
      ),
      [],
      'no console errors, except those of the cut connection and the sign-out',
    )

    async function startSession(page: Page, ide: string, name: string): Promise<void> {
      await page.getByRole('button', { name: 'New session' }).first().click()
      const dialog = page.getByRole('dialog', { name: 'New session' })
      await dialog.getByRole('radio', { name: ide, exact: true }).focus()
      await page.keyboard.press('Space')
      await dialog.getByRole('textbox', { name: 'Name (optional)' }).fill(name)
      await screenshot(page, `new-session-${ide.toLowerCase().replaceAll(' ', '-')}`)
      await dialog.getByRole('button', { name: 'Start session' }).click()
      await screenshot(page, `starting-${ide.toLowerCase().replaceAll(' ', '-')}`)
    }
  },
)
