import { chmod } from 'node:fs/promises'
import type { Page } from 'playwright-core'
import type { Test } from 'tap'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { until } from '../../fixtures/until.ts'

const ATTEMPT_MS = 5000

/** Waits until the page of a desktop shows a screen of the page's own width on which a program has drawn. */
export async function untilDrawn(page: Page): Promise<void> {
  await until(() =>
    page.evaluate<boolean>(`(() => {
      const canvas = document.querySelector('main canvas')
      if (canvas?.width !== innerWidth) return false
      const { data } = canvas.getContext('2d').getImageData(canvas.width / 2, canvas.height / 2, 1, 1)
      return data[0] + data[1] + data[2] > 600
    })()`),
  )
}

/**
 * Waits until the editor that fills the desktop has this text, which reaches the clipboard of the browser. `enter` replaces
 * the text in each attempt, because a window that has just appeared may not take keys yet.
 */
export async function untilEditorHas(
  page: Page,
  text: string,
  enter?: () => Promise<void>,
): Promise<void> {
  await page.evaluate('navigator.clipboard.writeText("")')
  const hasArrived = async () => (await page.evaluate('navigator.clipboard.readText()')) === text
  await until(async () => {
    if (enter) await page.keyboard.press('Control+a').then(enter)
    for (const keys of ['Control+a', 'Control+c', 'Control+End']) await page.keyboard.press(keys)
    return until(hasArrived, ATTEMPT_MS).catch(() => false)
  })
}

/** Returns the variables that keep the settings and drafts of desktop programs out of the home that all tests share. */
export async function ownSettings(t: Test): Promise<readonly string[]> {
  const folder = await dataDirectory(t)
  await chmod(folder, 0o777)
  return ['CONFIG', 'DATA', 'CACHE'].map((kind) => `XDG_${kind}_HOME=${folder}/${kind}`)
}

/** Presses keys with these letters. Playwright sends no key events for letters outside the US layout. */
export async function typeLetters(page: Page, letters: string): Promise<void> {
  const devTools = await page.context().newCDPSession(page)
  for (const key of letters) {
    for (const type of ['rawKeyDown', 'keyUp'] as const)
      await devTools.send('Input.dispatchKeyEvent', { type, key, code: 'KeyQ' })
  }
  await devTools.detach()
}
