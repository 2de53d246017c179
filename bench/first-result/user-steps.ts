import type { Page } from 'playwright-core'
import type { Ide } from './host.ts'
import { LIMIT_MS, see, seeWithin } from './screen.ts'

/** The moments of a visit, in their order. The "kernel" of VS Code is the shell of a terminal, and that of RStudio is R. */
export const MOMENTS = ['server ready', 'page usable', 'kernel ready', 'first output'] as const

/** A moment of a visit. */
export type Moment = (typeof MOMENTS)[number]

type Steps = (page: Page, reached: (moment: Moment) => void) => Promise<void>

/** What a user does in each IDE until it shows the result of 1+1. The steps are the same for all contenders. */
export const USER_STEPS: Readonly<Record<Ide, Steps>> = {
  async jupyterlab(page, reached) {
    const card = await see(page, {
      selector: '.jp-LauncherCard[data-category="Notebook"]',
      text: 'Python',
      isOnTop: true,
    })
    reached('page usable')
    await page.mouse.click(card.x, card.y)
    const cell = await see(page, { selector: '.jp-CodeCell .cm-content', isOnTop: true })
    await page.mouse.click(cell.x, cell.y)
    await page.keyboard.insertText('1+1')
    // The notebook's own indicator is idle before there is a kernel. A cell that runs then would start a second kernel.
    await see(page, { selector: '.jp-StatusBar-TextItem', text: '\\| Idle' })
    reached('kernel ready')
    // JupyterLab may show the kernel as idle a moment before it accepts cells.
    await pressUntil(page, 'Control+Enter', { selector: '.jp-InputPrompt', text: '[*\\d]' }, 100)
    await see(page, { selector: '.jp-OutputArea-output', text: '^2\\s*$' })
    reached('first output')
  },

  async vscode(page, reached) {
    await see(page, { selector: '.monaco-workbench .explorer-folders-view' })
    reached('page usable')
    await pressUntil(page, 'Control+Backquote', { selector: '.terminal-wrapper' }, 30_000)
    const rows = '.terminal-wrapper.active .xterm-rows > div'
    const prompt = await see(page, { selector: rows, text: '\\$' })
    reached('kernel ready')
    await page.mouse.click(prompt.x, prompt.y)
    await page.keyboard.insertText('echo $((1+1))')
    await page.keyboard.press('Enter')
    await see(page, { selector: rows, text: '^2\\s*$' })
    reached('first output')
  },

  async rstudio(page, reached) {
    const input = await see(page, { selector: '#rstudio_console_input', isOnTop: true })
    reached('page usable')
    await see(page, { selector: '#rstudio_console_output', text: "Type 'q\\(\\)'" })
    reached('kernel ready')
    await page.mouse.click(input.x, input.y)
    await page.keyboard.insertText('1+1')
    await page.keyboard.press('Enter')
    await see(page, { selector: '#rstudio_console_output', text: '\\[1\\] 2' })
    reached('first output')
  },
}

/** Presses a key, and presses it again if the page has not reacted after `ms`. */
async function pressUntil(
  page: Page,
  key: string,
  reaction: Parameters<typeof see>[1],
  ms: number,
): Promise<void> {
  for (const until = Date.now() + LIMIT_MS; Date.now() < until;) {
    await page.keyboard.press(key)
    if ((await seeWithin(page, reaction, ms)) !== null) return
  }
  throw new Error(`${page.url()} does not react to ${key}`)
}
