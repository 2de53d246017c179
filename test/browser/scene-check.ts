import type { Page } from 'playwright-core'
import type { Test } from 'tap'
import { axeViolations, overflowOf, type RuleSet } from '../fixtures/clients/axe.ts'
import type { TestBrowser } from '../fixtures/browser.ts'
import { mockResponses, type MockResponses } from './scenes.ts'
import { sharedBrowser } from './shared-browser.ts'

const LARGE = { width: 1280, height: 800 }
const SMALL = { width: 320, height: 800 }

/** A page or dialog of the UI, with its path, the API responses and the steps that show it. */
export interface Scene {
  readonly name: string
  readonly path: string
  readonly responses?: MockResponses
  readonly show?: (page: Page) => Promise<void>
  /** The name of a heading or dialog that is visible when the scene is complete. */
  readonly heading: string | RegExp
}

/** The window size, the colour scheme and the axe rules of one check. */
interface Look {
  readonly size: typeof LARGE
  readonly colorScheme: 'light' | 'dark'
  readonly rules: readonly RuleSet[]
}

/** The checks of a page. The small size is that of a window at 400 % zoom. */
const LOOKS = {
  /** Colours do not depend on the size, and the structure does not depend on the colour scheme. */
  thorough: [
    { size: LARGE, colorScheme: 'light', rules: ['structure', 'colours'] },
    { size: LARGE, colorScheme: 'dark', rules: ['colours'] },
    { size: SMALL, colorScheme: 'light', rules: ['structure'] },
  ],
  brief: [
    { size: LARGE, colorScheme: 'light', rules: ['structure'] },
    { size: SMALL, colorScheme: 'light', rules: [] },
  ],
} as const satisfies Record<string, readonly Look[]>

/** Shows each scene and checks its accessibility. */
export async function checkScenes(
  t: Test,
  scenes: readonly Scene[],
  looks: keyof typeof LOOKS = 'thorough',
): Promise<void> {
  for (const scene of scenes) {
    await t.test(scene.name, async (t) => {
      const { page, address, screenshot } = await sharedBrowser(t)
      await mockResponses(page, scene.responses ?? {})
      await page.goto(address + scene.path)
      await page.getByRole('heading').first().waitFor()
      await scene.show?.(page)
      const complete = () => page.getByRole('heading', { name: scene.heading }).waitFor()
      await checkPage(t, { screenshot, page, name: scene.name, looks, complete })
    })
  }
}

/**
 * Checks that axe finds no violations and that the page is not wider than the window. `complete` waits until the page
 * has adapted to its new width.
 */
export async function checkPage(
  t: Test,
  deps: {
    readonly screenshot: TestBrowser['screenshot']
    readonly page: Page
    readonly name: string
    readonly looks?: keyof typeof LOOKS
    readonly complete: () => Promise<unknown>
  },
): Promise<void> {
  const { screenshot, page, name, looks = 'thorough', complete } = deps
  for (const { size, colorScheme, rules } of LOOKS[looks]) {
    await page.setViewportSize(size)
    await page.emulateMedia({ colorScheme })
    await complete()
    const look = `${name} in ${colorScheme} at ${size.width} px`
    if (rules.length > 0) t.strictSame(await axeViolations(page, rules), [], look)
    t.equal(await overflowOf(page), 0, `${look} is not wider than the window`)
    await screenshot(page, `a11y-${name}-${size.width}-${colorScheme}`)
  }
  t.equal(await page.getByRole('heading', { level: 1 }).count(), 1, `${name} has one h1`)
  await page.setViewportSize(LARGE)
  await page.emulateMedia({ colorScheme: 'light' })
}
