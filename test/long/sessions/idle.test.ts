import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import t from 'tap'
import { signIn } from '../../fixtures/api.ts'
import { dataDirectory, startTestAtelier } from '../../fixtures/atelier.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { until } from '../../fixtures/until.ts'
import { openTerminal } from '../../browser/vscode-terminal.ts'

const PATIENT = 150_000
/** So long that also a busy browser shows the notice in time, which says "less than a minute". */
const STOP_SECONDS = 55

t.test('an open tab does not keep a session running, but typing does', async (t) => {
  const directory = await dataDirectory(t)
  const configFile = join(directory, 'atelier.toml')
  const stopAfter = (seconds: number) =>
    writeFile(
      configFile,
      `[sessions]\nidle_after_seconds = 5\nstop_idle_after_seconds = ${seconds}\n`,
    )
  await stopAfter(0)
  const atelier = await startTestAtelier(t, [], { configFile })
  const user = await signIn(atelier.signInLink)
  const browser = await openBrowser(t)
  const { context, page: home, screenshot } = browser
  await browser.signIn(user)

  const [jupyter, vscode, control] = await Promise.all([
    user.start('jupyterlab', 'Active', { name: 'Lab' }),
    user.start('vscode', 'Active', { name: 'Code' }),
    user.start('jupyter-notebook', 'Active', { name: 'Nobody' }),
  ])
  const lab = await context.newPage()
  await lab.goto(`${user.address}${jupyter.url}lab?reset`)
  await lab.locator('.jp-LauncherCard[data-category="Other"]').first().click()
  await lab.locator('.jp-Terminal .xterm-screen').first().click()
  const code = await context.newPage()
  await code.goto(user.address + vscode.url)
  await openTerminal(code)
  await code.locator('.terminal-wrapper.active textarea.xterm-helper-textarea').focus()

  await home.goto(user.address)
  const row = home.getByRole('row', { name: 'Nobody', exact: true })
  await row.waitFor()

  const began = Date.now()
  let isTyping = true
  const typing = until(async () => {
    for (const page of [lab, code]) {
      await page.locator('textarea.xterm-helper-textarea').first().focus()
      await page.keyboard.type('a')
    }
    return !isTyping
  }, 2 * PATIENT)
  // If the test fails earlier, an unhandled rejection would end the process before its server.
  typing.catch(() => undefined)
  // A session that was idle for longer than the new limit would be stopped after a quarter of it.
  await user.fetch(`${control.url}tree`)
  await stopAfter(STOP_SECONDS)
  atelier.hangUp()
  await row.getByText(/Stops in less than a minute \(idle\)/).waitFor()
  await screenshot(home, 'home-stops-soon')

  await t.test('a session in which a user types is not stopped', async (t) => {
    await until(async () => (await user.session(control.id)).state === 'Stopped', PATIENT)
    for (const { id } of [jupyter, vscode]) {
      const { state, lastUsedAt } = await user.session(id)
      // On a busy machine, a session may become idle between two keys.
      t.match(state, /^(Active|Idle)$/)
      t.ok(Date.parse(lastUsedAt) - began > 20_000, 'key presses count as use')
    }
    isTyping = false
    await typing
  })

  await t.test(
    'after the user stops typing, both sessions stop although their tabs are open',
    async (t) => {
      const idle = await until(async () => {
        const both = await Promise.all([jupyter, vscode].map(({ id }) => user.session(id)))
        return both.every(({ state }) => state === 'Idle') && both
      }, PATIENT)
      t.comment(
        'CPU of idle sessions with an open tab',
        idle.map(({ ide, cpuPercent }) => [ide, cpuPercent]),
      )
      for (const { id } of [jupyter, vscode]) {
        await until(async () => (await user.session(id)).state === 'Stopped', PATIENT)
        t.equal(
          (await user.session(id)).reason,
          `Stopped after ${STOP_SECONDS} seconds of inactivity.`,
        )
      }
      t.ok(!lab.isClosed() && !code.isClosed())
      await home.getByText(`Stopped after ${STOP_SECONDS} seconds of inactivity.`).first().waitFor()
    },
  )
})
