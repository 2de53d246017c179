import type { Page } from 'playwright-core'
import { becomesVisible } from '../../browser/vscode-terminal.ts'
import { until } from '../../fixtures/until.ts'

/** Opens a new notebook in JupyterLab at this URL of a session. */
export async function openNotebook(page: Page, url: string): Promise<void> {
  // Without the reset, JupyterLab may open the workspace of an earlier run instead of the launcher.
  await page.goto(`${url}lab?reset`, { waitUntil: 'commit' })
  await page.locator('.jp-LauncherCard[data-category="Notebook"]').first().click()
  await page.locator('.jp-Notebook .jp-CodeCell .cm-content').first().click()
  await page.locator('.jp-Notebook-ExecutionIndicator[data-status="idle"]').waitFor()
}

/** Runs code in a new cell of the open notebook, until the page shows the output. */
export async function runCell(page: Page, code: string, output: RegExp): Promise<void> {
  for (const key of ['Escape', 'b', 'Enter']) await page.keyboard.press(key)
  await page.keyboard.type(code)
  const shown = page.locator('.jp-OutputArea-output', { hasText: output }).first()
  // JupyterLab ignores the keys until the kernel is ready, but may already show the kernel as idle.
  await until(async () => {
    await page.keyboard.press('Control+Enter')
    return becomesVisible(shown, 3000)
  })
}
