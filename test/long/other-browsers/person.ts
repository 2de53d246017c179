import { mkdir, writeFile } from 'node:fs/promises'
import { fileURLToPath } from 'node:url'
import { until, WAIT_LIMIT_MS } from '../../fixtures/until.ts'
import type { Driver } from './driver.ts'

const SCREENSHOTS = fileURLToPath(new URL('../../screenshots', import.meta.url))
const KEYS: Readonly<Record<string, string>> = {
  '\n': '\uE006',
  Control: '\uE009',
  Escape: '\uE00C',
  Shift: '\uE008',
}

/**
 * A function for the page that returns the middle of an element that stands still, or false. Until `endAim()`, which
 * returns whether the click has missed, a click beside the element has no effect.
 */
const AIM = `async (found) => {
  found.scrollIntoView({ block: 'nearest' })
  const middle = (box) => ({ x: Math.round(box.x + box.width / 2), y: Math.round(box.y + box.height / 2) })
  const before = middle(found.getBoundingClientRect())
  await new Promise((resolve) => setTimeout(resolve, 100))
  const { x, y } = middle(found.getBoundingClientRect())
  if (x !== before.x || y !== before.y || !found.contains(document.elementFromPoint(x, y))) return false
  const aiming = new AbortController()
  let hasMissed
  for (const type of ['pointerdown', 'mousedown', 'pointerup', 'mouseup', 'click']) {
    addEventListener(type, (event) => {
      hasMissed ??= !found.contains(event.target)
      if (hasMissed) (event.preventDefault(), event.stopImmediatePropagation())
    }, { capture: true, signal: aiming.signal })
  }
  window.endAim = () => (aiming.abort(), hasMissed)
  return { x, y }
}`

/** Returns an expression for the last rendered element with this selector whose label or text is `text`, or else contains it. */
function element(selector: string, text: string): string {
  return `((all, text) => {
    const namesOf = (each) => [each.getAttribute('aria-label'), each.labels?.[0]?.textContent, each.textContent]
      .map((name) => (name ?? '').replace(/\\s+/g, ' '))
    const shown = all.filter((each) => each.getClientRects().length > 0 && !each.disabled)
    return shown.findLast((each) => text !== '' && namesOf(each).includes(text)) ??
      shown.findLast((each) => namesOf(each).join().includes(text))
  })([...document.querySelectorAll(${JSON.stringify(selector)})], ${JSON.stringify(text)})`
}

/** Uses a browser with mouse and keyboard, and waits as a person does. */
export class Person {
  readonly driver: Driver

  constructor(driver: Driver) {
    this.driver = driver
  }

  /** Returns the value of an expression in the page. */
  async value<T>(expression: string): Promise<T> {
    return JSON.parse(await this.driver.evaluate(expression)) as T
  }

  /** Waits until an expression is truthy. It may fail meanwhile, as it does while a page loads. */
  until<T>(expression: string, what = expression) {
    return until(() => this.value<T>(expression).catch(() => undefined), WAIT_LIMIT_MS, what)
  }

  /** Returns whether the page shows this element now. */
  sees(selector: string, text = ''): Promise<boolean> {
    return this.value<boolean>(`${element(selector, text)} !== undefined`).catch(() => false)
  }

  async waitFor(selector: string, text = ''): Promise<void> {
    await until(() => this.sees(selector, text), WAIT_LIMIT_MS, `${selector} with "${text}"`)
  }

  /** Repeats an action until the page shows this element, because IDEs drop input while they start. */
  async repeat(action: () => Promise<void>, selector: string, text = ''): Promise<void> {
    const attempt = async () => {
      await action()
      return until(() => this.sees(selector, text), 15_000).catch(() => false)
    }
    await until(attempt, WAIT_LIMIT_MS, `${selector} with "${text}"`)
  }

  /** Clicks the middle of an element, once nothing covers it. Tries again if the element has moved meanwhile. */
  async click(selector: string, text = ''): Promise<void> {
    const press = ['pointerDown', 'pointerUp'].map((type) => ({ type, button: 0 }))
    do {
      const aim = `(${AIM})(${element(selector, text)})`
      const place = await this.until<object>(aim, `a click on ${selector} with "${text}"`)
      const actions = [{ type: 'pointerMove', duration: 0, ...place }, ...press]
      await this.driver.perform({ type: 'pointer', id: 'mouse', actions })
    } while (await this.value(`window.endAim?.()`).catch(() => false))
  }

  /** Replaces the text of the field with this label. A dialog may still move the focus while it opens. */
  async fill(label: string, text: string): Promise<void> {
    await until(async () => {
      await this.click('input', label)
      await this.press('Control', 'a')
      await this.type(text)
      return (await this.value(`${element('input', label)}.value`)) === text
    })
  }

  /** Types a text, in which a line break is the key Enter. */
  type(text: string): Promise<void> {
    return this.#keys(
      text.split('').flatMap((key) => [['keyDown', key] as const, ['keyUp', key] as const]),
    )
  }

  /** Presses keys together. */
  press(...keys: readonly string[]): Promise<void> {
    const down = keys.map((key) => ['keyDown', key] as const)
    return this.#keys([...down, ...keys.toReversed().map((key) => ['keyUp', key] as const)])
  }

  /** Opens an address in a new tab, and returns the id of that tab. */
  async openTab(url: string): Promise<string> {
    const tab = await this.driver.newTab()
    await this.driver.show(tab)
    await this.driver.navigate(url)
    return tab
  }

  /** Does something that opens a tab, and shows that tab. */
  async follow(action: () => Promise<void>): Promise<void> {
    const before = await this.driver.tabs()
    await action()
    const isNew = (tab: string) => !before.includes(tab)
    await this.driver.show(await until(async () => (await this.driver.tabs()).find(isNew)))
  }

  /** Closes all tabs but this one, and shows it. */
  async keepOnly(kept: string): Promise<void> {
    for (const tab of await this.driver.tabs()) {
      if (tab === kept) continue
      await this.driver.show(tab)
      await this.driver.closeTab()
    }
    await this.driver.show(kept)
  }

  /** Saves a picture of the tab in test/screenshots/. */
  async screenshot(name: string): Promise<void> {
    await mkdir(SCREENSHOTS, { recursive: true })
    const file = `${SCREENSHOTS}/${name.replaceAll(/[^a-z0-9]+/gi, '-').slice(0, 80)}.png`
    await writeFile(file, await this.driver.screenshot(), 'base64')
  }

  #keys(steps: readonly (readonly [type: string, key: string])[]): Promise<void> {
    const actions = steps.map(([type, key]) => ({ type, value: KEYS[key] ?? key }))
    return this.driver.perform({ type: 'key', id: 'keyboard', actions })
  }
}
