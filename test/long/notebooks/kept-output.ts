import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { isThere } from '../../browser/vscode-terminal.ts'
import { until } from '../../fixtures/until.ts'
import type { NotebookPage } from './notebook-page.ts'

/** A cell of a notebook file, with the texts of its outputs joined. */
export interface StoredCell {
  readonly source: string
  readonly text: string
  readonly count: number | null
}

interface FileCell {
  readonly source: string | string[]
  readonly execution_count?: number | null
  readonly outputs?: { text?: string[]; data?: { 'text/plain': string[] }; ename?: string }[]
}

/** Returns Python code that waits until the test creates this file in the notebook's folder. */
export function waitFor(file: string): string {
  return `import os, time\nwhile not os.path.exists('${file}'): time.sleep(0.05)`
}

/** Returns the cells of a notebook below the home, or none while it is missing or being written. */
export function storedCells(home: string, path: string): StoredCell[] {
  try {
    const { cells } = JSON.parse(readFileSync(join(home, path), 'utf8')) as { cells: FileCell[] }
    return cells.map(({ source, outputs = [], execution_count: count = null }) => ({
      source: [source].flat().join(''),
      text: outputs
        .flatMap(({ text, data, ename }) => text ?? data?.['text/plain'] ?? ename)
        .join(''),
      count,
    }))
  } catch {
    return []
  }
}

/** Waits until the output of a cell in the file contains this text, and returns all cells. */
export function untilStored(home: string, path: string, text: string): Promise<StoredCell[]> {
  return until(() => {
    const cells = storedCells(home, path)
    return cells.some((cell) => cell.text.includes(text)) && cells
  })
}

/** Runs all cells, and waits until the page shows this text. */
export async function runAll({ page }: NotebookPage, text: string): Promise<void> {
  // The page ignores the command until the kernel is ready.
  await until(async () => {
    await page.getByRole('menuitem', { name: 'Run', exact: true }).click()
    await page.locator('.lm-Menu').getByText('Run All Cells', { exact: true }).click()
    return isThere(page.locator('.jp-InputPrompt').getByText('*').first(), 10_000)
  })
  await page.locator('.jp-OutputArea').getByText(text).first().waitFor()
}

/** Saves the notebook, and returns the dialog that appears instead, if any. */
export async function dialogAtSave(notebook: NotebookPage): Promise<string | undefined> {
  // The field of `input()` would swallow the keys.
  await notebook.cell(0).locator('.cm-content').click()
  const dialog = notebook.page.getByRole('dialog')
  return Promise.race([notebook.save().then(() => undefined), dialog.innerText()])
}

/** Returns what the prompts of the visible notebook show, such as `[1]:`. */
export function prompts(page: Page): Promise<string[]> {
  return page.locator('.jp-NotebookPanel:visible .jp-CodeCell .jp-InputPrompt').allInnerTexts()
}
