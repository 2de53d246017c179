import { basename } from 'node:path'
import type { Locator, Page } from 'playwright-core'
import { becomesVisible } from '../../browser/vscode-terminal.ts'
import type { ApiUser, SessionResponse } from '../../fixtures/api.ts'
import { until } from '../../fixtures/until.ts'

/** A notebook in a page of JupyterLab or Jupyter Notebook. Cells count from 0. */
export class NotebookPage {
  readonly page: Page
  #panel: Locator

  constructor(page: Page) {
    this.page = page
    this.#panel = page.locator('.jp-NotebookPanel:visible')
  }

  /** Opens the notebook at this path below the home, and waits until it has a kernel. */
  async open(user: ApiUser, { ide, id, url }: SessionResponse, path: string): Promise<void> {
    const place = ide === 'jupyterlab' ? `lab/workspaces/${id}/tree` : 'notebooks'
    await this.page.goto(`${user.address}${url}${place}/${path}`, { waitUntil: 'commit' })
    // JupyterLab first shows the notebooks that were open before.
    this.#panel =
      ide === 'jupyterlab'
        ? this.page.getByRole('tabpanel', { name: basename(path) })
        : this.page.locator('.jp-NotebookPanel')
    await this.#untilKernel()
  }

  /** Saves the notebook, and loads the page again. */
  async reload(): Promise<void> {
    await this.save()
    await this.page.reload({ waitUntil: 'commit' })
    await this.#untilKernel()
  }

  /** Saves the notebook, and waits until the server has written it. */
  async save(): Promise<void> {
    const saved = this.page.waitForResponse(
      (response) => response.request().method() === 'PUT' && response.url().includes('.ipynb'),
    )
    await this.page.keyboard.press('Control+s')
    await saved
  }

  cell(at: number): Locator {
    return this.#panel.locator('.jp-Notebook .jp-CodeCell').nth(at)
  }

  output(at: number): Locator {
    return this.cell(at).locator('.jp-OutputArea').first()
  }

  /** Runs a cell, and waits only until the page has sent it to the kernel. */
  async start(at: number): Promise<void> {
    const prompt = this.#prompt(at)
    const before = await prompt.innerText()
    const sent = prompt.filter({ hasText: /\[(\*|\d+)\]/ }).filter({ hasNotText: before })
    // The page ignores the keys until the kernel is ready.
    await until(async () => {
      await this.cell(at).locator('.cm-content').first().click()
      await this.page.keyboard.press('Control+Enter')
      return becomesVisible(sent, 5000)
    })
  }

  /** Runs a cell to its end, and returns the text of its output. */
  async run(at: number): Promise<string> {
    await this.start(at)
    await this.#prompt(at).getByText(/\d/).waitFor()
    return this.#paintedText(this.output(at))
  }

  /** JupyterLab paints text in later frames than the cell's number, and only while it is in view. */
  async #paintedText(output: Locator): Promise<string> {
    const blank = output.locator('.jp-RenderedText').filter({ hasNotText: /[^]/ })
    const { text } = await until(async () => {
      if ((await blank.count()) > 0) {
        await output.scrollIntoViewIfNeeded()
        return undefined
      }
      const before = await output.innerText()
      await this.page.evaluate(
        'new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))',
      )
      return before === (await output.innerText()) && { text: before }
    })
    return text
  }

  #prompt(at: number): Locator {
    return this.cell(at).locator('.jp-InputPrompt')
  }

  async #untilKernel(): Promise<void> {
    const indicator = '.jp-Notebook-ExecutionIndicator'
    await this.#panel
      .locator(`${indicator}:is([data-status="idle"], [data-status="busy"])`)
      .first()
      .waitFor({ state: 'attached' })
  }
}
