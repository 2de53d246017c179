import type { Locator, Page } from 'playwright-core'
import { until } from '../fixtures/until.ts'

/** Waits until a page of VS Code is complete, opens a terminal, and returns the element with its text. */
export async function openTerminal(page: Page): Promise<Locator> {
  await page.locator('.monaco-workbench .explorer-folders-view').waitFor()
  const text = page.locator('.terminal-wrapper.active .xterm-rows')
  await until(async () => {
    // VS Code may have missed an earlier press. A press while the terminal is shown would hide it.
    if (!(await text.isVisible())) await page.keyboard.press('Control+Backquote')
    return becomesVisible(text.getByText('$').first(), 15_000)
  })
  return text
}

/** Returns true if an element becomes visible within `timeout` ms. */
export function becomesVisible(locator: Locator, timeout: number): Promise<boolean> {
  return locator.waitFor({ timeout }).then(
    () => true,
    () => false,
  )
}
