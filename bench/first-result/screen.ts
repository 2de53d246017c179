// Playwright's own waits check only twice a second after the first moments. These functions check in the page, more often.
import type { Locator, Page } from 'playwright-core'

/** An element to wait for. */
interface Sought {
  readonly selector: string
  /** A regular expression for its text. */
  readonly text?: string
  /** True if nothing may cover the element, such as a splash screen. */
  readonly isOnTop?: boolean
}

interface Point {
  readonly x: number
  readonly y: number
}

interface PageElement {
  readonly textContent: string
  contains(other: PageElement | null): boolean
  getBoundingClientRect(): Point & { readonly width: number; readonly height: number }
}

declare const document: {
  querySelectorAll(selector: string): Iterable<PageElement>
  elementFromPoint(x: number, y: number): PageElement | null
}

/** The limit for a step that never ends. */
export const LIMIT_MS = 180_000

/** Waits for an element, also while the page is replaced, and returns its centre. */
export async function see(page: Page, sought: Sought): Promise<Point> {
  const found = await seeWithin(page, sought, LIMIT_MS)
  if (found === null) throw new Error(`${page.url()} does not show ${JSON.stringify(sought)}`)
  return found
}

/** Like `see`, but returns null if the element is still missing after `ms`. */
export async function seeWithin(page: Page, sought: Sought, ms: number): Promise<Point | null> {
  const until = Date.now() + ms
  for (;;) {
    try {
      return await page.evaluate(findInPage, { ...sought, until })
    } catch (error) {
      if (!String(error).includes('context was destroyed')) throw error
    }
  }
}

/** Waits until an element can be clicked, and returns a click on it that checks nothing more. */
export async function clickOn(locator: Locator): Promise<() => Promise<void>> {
  await locator.click({ trial: true })
  return () => locator.click({ force: true, noWaitAfter: true })
}

/** Runs in the page. */
async function findInPage(sought: Sought & { readonly until: number }): Promise<Point | null> {
  const text = new RegExp(sought.text ?? '')
  do {
    for (const element of document.querySelectorAll(sought.selector)) {
      if (!text.test(element.textContent)) continue
      const box = element.getBoundingClientRect()
      const [x, y] = [box.x + box.width / 2, box.y + box.height / 2]
      if (sought.isOnTop !== true || element.contains(document.elementFromPoint(x, y))) {
        return { x, y }
      }
    }
    await new Promise((resolve) => setTimeout(resolve, 20))
  } while (Date.now() < sought.until)
  return null
}
