import { randomUUID } from 'node:crypto'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { BrowserContext, Locator, Page } from 'playwright-core'
import type { Test } from 'tap'
import { becomesVisible } from '../../browser/vscode-terminal.ts'
import type { ApiUser, SessionResponse } from '../../fixtures/api.ts'
import { until } from '../../fixtures/until.ts'
import { NotebookPage } from './notebook-page.ts'
import { notebookText } from './notebook-user.ts'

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

/** Returns the paths below the home of a notebook's unsaved versions. */
export function unsavedVersions(home: string, path: string): string[] {
  const folder = '.local/share/atelier/jupyter/unsaved'
  const pages = existsSync(join(home, folder)) ? readdirSync(join(home, folder)) : []
  const paths = pages.map((page) => join(folder, page, home, path))
  return paths.filter((each) => existsSync(join(home, each)))
}

/** Waits until an unsaved version has a finished cell with this output, and returns its cells. */
export function untilUnsaved(home: string, path: string, text: string): Promise<StoredCell[]> {
  return until(() =>
    unsavedVersions(home, path)
      .map((each) => storedCells(home, each))
      .find((cells) => cells.some((cell) => isFinishedWith(cell.text, text))),
  )
}

/** Returns the dialog that offers an unsaved version. */
export function recoveryDialog(page: Page): Locator {
  return page.getByRole('dialog').filter({ hasText: 'This notebook has an unsaved version' })
}

/** Waits until the output of a cell in the file contains this text, and returns all cells. */
export function untilStored(home: string, path: string, text: string): Promise<StoredCell[]> {
  return until(() => {
    const cells = storedCells(home, path)
    return cells.some((cell) => cell.text.includes(text)) && cells
  })
}

/** Waits until the file holds this text as the output of a finished cell, and returns all cells. */
export function untilFinished(home: string, path: string, text: string): Promise<StoredCell[]> {
  return until(() => {
    const cells = storedCells(home, path)
    return cells.some((cell) => isFinishedWith(cell.text, text)) && cells
  })
}

/** The server may write a cell between its last output and its end. It then adds that the cell is still running. */
function isFinishedWith(output: string, text: string): boolean {
  return output.includes(text) && !output.includes('still running')
}

/** Runs all cells, and waits until the page shows this text. */
export async function runAll({ page }: NotebookPage, text: string): Promise<void> {
  // The page ignores the command until the kernel is ready.
  await until(async () => {
    await page.getByRole('menuitem', { name: 'Run', exact: true }).click()
    await page.locator('.lm-Menu').getByText('Run All Cells', { exact: true }).click()
    return becomesVisible(page.locator('.jp-InputPrompt:visible').getByText('*').first(), 10_000)
  })
  await page.locator('.jp-OutputArea:visible').getByText(text).first().waitFor()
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

/** Checks that a session keeps the result of a closed tab. It reaches files through Jupyter, so the home can be anywhere. */
export async function keepsOutput(
  t: Test,
  context: BrowserContext,
  user: ApiUser,
  session: SessionResponse,
): Promise<void> {
  const folder = `kept-${randomUUID()}`
  const url = `${session.url}api/contents/${folder}`
  const write = (name: string, content: string) =>
    user.request('PUT', `${url}/${name}`, { type: 'file', format: 'text', content })
  await user.request('PUT', url, { type: 'directory' })
  await write('n.ipynb', notebookText([`print('begun')\n${waitFor('go')}\nprint(6 * 7)`]))
  const notebook = new NotebookPage(await context.newPage())
  await notebook.open(user, session, `${folder}/n.ipynb`)
  await runAll(notebook, 'begun')
  await notebook.page.close()
  await write('go', '')
  const outputs = await until(async () => {
    const { body } = await user.request<{ content?: { cells: FileCell[] } }>(
      'GET',
      `${url}/n.ipynb`,
    )
    const found = body.content?.cells[0]?.outputs
    return isFinishedWith(JSON.stringify(found ?? []), '42') && found
  })
  t.strictSame(outputs, [{ output_type: 'stream', name: 'stdout', text: 'begun\n42\n' }])
  await user.request('DELETE', url)
}
