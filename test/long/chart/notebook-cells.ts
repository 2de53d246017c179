import type { Page } from 'playwright-core'
import { until } from '../../fixtures/until.ts'

/** Opens a new notebook in JupyterLab, and starts to edit its first cell. */
export async function openNotebook(page: Page): Promise<void> {
  await page.locator('.jp-LauncherCard[data-category="Notebook"]').first().click()
  await page.locator('.jp-Notebook .jp-CodeCell .cm-content').first().click()
  await page.locator('.jp-Notebook-ExecutionIndicator[data-status="idle"]').waitFor()
}

/** Adds a cell below the current one, and starts to edit it. */
export async function nextCell(page: Page): Promise<void> {
  for (const key of ['Escape', 'b', 'Enter']) await page.keyboard.press(key)
}

/** Types code into the current cell, and runs it until it prints this text. */
export async function run(page: Page, code: string, printed: string): Promise<void> {
  await page.keyboard.type(code)
  const output = page.locator('.jp-OutputArea-output', { hasText: printed }).first()
  // While the page reconnects, JupyterLab ignores the keys.
  await until(async () => {
    await page.keyboard.press('Control+Enter')
    return output.waitFor({ timeout: 3000 }).then(
      () => true,
      () => false,
    )
  })
}
