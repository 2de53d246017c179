import t from 'tap'
import { signIn } from '../../fixtures/api.ts'
import { startTestAtelier } from '../../fixtures/atelier.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { jobFromSession } from '../../fixtures/jobs/job-from-session.ts'
import { until } from '../../fixtures/until.ts'

t.test('atelier job submit works in a terminal of VS Code', async (t) => {
  const atelier = await startTestAtelier(t)
  const user = await signIn(atelier.signInLink)
  const code = await user.start('vscode')
  const job = await jobFromSession(t, user)
  const { page, context, screenshot } = await openBrowser(t)
  const [name = '', value = ''] = user.cookie.split(/=(.*)/)
  await context.addCookies([{ name, value, url: user.address }])
  await page.goto(user.address + code.url)
  await page.locator('.monaco-workbench .explorer-folders-view').waitFor()
  await page.keyboard.press('Control+Backquote')
  const terminal = '.terminal-wrapper.active'
  await page.locator(`${terminal} .xterm-rows`).getByText('$').first().waitFor()
  // VS Code may still open another view, which takes the focus.
  await until(async () => {
    await page.locator(`${terminal} textarea.xterm-helper-textarea`).focus()
    await page.keyboard.type(`${job.line}\n`)
    return until(() => job.isDone(), 20_000).catch(() => false)
  })
  await screenshot(page, 'vscode-job-submit')
  await job.check(code)
})
