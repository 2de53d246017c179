import type { Test } from 'tap'
import { isFinal } from '../../src/placement/session-state.ts'
import { until } from '../fixtures/until.ts'
import { mockResponses, manySessions } from './scenes.ts'
import { sharedBrowser } from './shared-browser.ts'

/** Shows `count` sessions on the home page, searches them, and selects some of them to stop them together. */
export async function stopSeveral(t: Test, count: number): Promise<void> {
  const { page, address } = await sharedBrowser(t)
  const sessions = manySessions(count)
  const running = sessions.filter(({ state }) => !isFinal(state))
  await mockResponses(page, { sessions, failing: ['many1'] })
  await page.goto(`${address}/?state=running`)
  await page.getByText(`${running.length} of ${count} sessions`).waitFor()
  await page.keyboard.press('/')
  await page
    .locator(':focus')
    .and(page.getByRole('textbox', { name: 'Search sessions' }))
    .waitFor()
  await page.keyboard.type('plots')
  await until(() => page.url().endsWith('/?q=plots&state=running'))
  await page.reload()
  await page.getByText(new RegExp(`^\\d+ of ${count} sessions$`)).waitFor()
  t.equal(await page.getByRole('textbox', { name: 'Search sessions' }).inputValue(), 'plots')

  await page.goto(`${address}/?sort=name`)
  await page.getByRole('row', { name: 'analysis 0', exact: true }).waitFor()
  await page.getByRole('checkbox', { name: 'Select analysis 0', exact: true }).click()
  await page
    .getByRole('checkbox', { name: 'Select analysis 16', exact: true })
    .click({ modifiers: ['Shift'] })
  await page.getByText('5 selected').waitFor()
  await page.goto(`${address}/?q=thesis`)
  await page.getByRole('checkbox', { name: 'Select all shown' }).check()
  await page.getByRole('button', { name: /^Stop \d+ sessions…$/ }).press('Enter')
  const dialog = page.getByRole('dialog')
  await dialog.getByText('Running code ends').waitFor()
  await dialog.getByText('Still computing').waitFor()
  await dialog.getByRole('button', { name: /^Stop \d+ sessions$/ }).press('Enter')
  await dialog.getByText('1 session failed').waitFor()
  t.match(await dialog.textContent(), /wrap 1: The Launcher is unavailable/)
}
