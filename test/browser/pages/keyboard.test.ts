import type { Page } from 'playwright-core'
import t from 'tap'
import { until, WAIT_LIMIT_MS } from '../../fixtures/until.ts'
import { sharedBrowser } from '../shared-browser.ts'
import { stopSeveral } from '../stop-several.ts'

t.test('the UI works with the keyboard alone', async (t) => {
  const { page, address, screenshot, changeIde, errors } = await sharedBrowser(t)
  // If the IDE never responds, its start page stays open and the session stops quickly.
  await changeIde('exec sleep 1000')

  await t.test('a link skips the header', async (t) => {
    await page.goto(address)
    await page.getByRole('button', { name: 'New session' }).first().waitFor()
    await tabTo(page, 'Skip to content', 'Shift+Tab')
    await page.keyboard.press('Enter')
    await tabTo(page, 'New session')
    t.pass('Tab then reaches the button')
  })

  await t.test('starts and stops a session', async (t) => {
    await page.keyboard.press('n')
    const dialog = page.getByRole('dialog', { name: 'New session' })
    await dialog.locator('button[type=submit]:not([disabled])').waitFor()
    await tabTo(page, 'Name (optional)')
    await page.keyboard.type('keys n / ?')
    t.equal(await page.getByRole('dialog').count(), 1, 'no shortcut fires while typing')
    await page.keyboard.press('Enter')
    await page.getByRole('heading', { name: 'Starting keys n / ?' }).waitFor()
    await tabTo(page, 'Back to my sessions')
    await page.keyboard.press('Enter')
    await page.getByRole('row', { name: 'keys n / ?' }).waitFor()
    await tabTo(page, 'More actions for keys n / ?')
    await page.keyboard.press('Enter')
    await page.getByRole('menuitem', { name: 'Force stop' }).waitFor()
    await focused(page, 'Force stop…')
    await page.keyboard.press('Enter')
    await page.getByRole('dialog', { name: 'Force stop' }).waitFor()
    await tabTo(page, 'Force stop')
    await page.keyboard.press('Enter')
    await page.getByRole('row', { name: 'keys n / ?' }).getByText('Stopped').first().waitFor()
    await until(() => page.evaluate<boolean>('document.activeElement !== document.body'))
    t.pass('an element of the page still has the focus')
  })

  await t.test('creates and revokes a token that works', async (t) => {
    await tabTo(page, /: menu$/, 'Shift+Tab')
    await page.keyboard.press('Enter')
    await page.getByRole('menuitem', { name: 'API tokens' }).waitFor()
    await pressUntil(page, 'ArrowDown', 'API tokens')
    await page.keyboard.press('Enter')
    await page.getByRole('heading', { name: 'You have no tokens' }).waitFor()
    await tabTo(page, 'New token')
    await page.keyboard.press('Enter')
    await page.getByRole('dialog', { name: 'New token' }).waitFor()
    await focused(page, 'Name')
    await page.keyboard.type('by keys')
    await tabTo(page, 'Sessions')
    await page.keyboard.press('Space')
    await page.keyboard.press('Enter')
    await page.getByRole('button', { name: 'Copy token' }).waitFor()
    const token = (await page.getByRole('dialog').locator('code').first().textContent()) ?? ''
    await screenshot(page, 'token-created')
    const asked = () =>
      fetch(`${address}/api/v1/sessions`, { headers: { authorization: `Bearer ${token}` } })
    t.equal((await asked()).status, 200, 'the API accepts the token')
    await tabTo(page, 'I have copied it')
    await page.keyboard.press('Enter')
    await page.getByRole('row', { name: 'by keys' }).waitFor()
    await until(async () => !(await page.content()).includes(token))
    t.pass('the token is shown once')

    await tabTo(page, 'Revoke by keys')
    await page.keyboard.press('Enter')
    await page.getByRole('dialog', { name: 'Revoke by keys?' }).waitFor()
    await tabTo(page, 'Revoke')
    await page.keyboard.press('Enter')
    await page.getByRole('heading', { name: 'You have no tokens' }).waitFor()
    t.equal((await asked()).status, 401, 'the API refuses the revoked token')
    await until(() => page.evaluate<boolean>('document.activeElement.tagName === "H1"'))
    t.pass('the focus is on the heading')
  })

  t.strictSame(
    errors().filter((error) => !/status of (401|404|503)/.test(error)),
    [],
    'no error in the console',
  )
})

t.test('a user searches many sessions and stops several at once', (t) => stopSeveral(t, 28))

/** Presses Tab until the element with this name has the focus. */
async function tabTo(page: Page, name: string | RegExp, key = 'Tab'): Promise<void> {
  await pressUntil(page, key, name)
}

async function pressUntil(page: Page, key: string, name: string | RegExp): Promise<void> {
  const seen: string[] = []
  for (let presses = 0; presses < 80; presses += 1) {
    await page.keyboard.press(key)
    const now = await focusedName(page)
    seen.push(now)
    if (typeof name === 'string' ? now === name : name.test(now)) return
  }
  throw new Error(`${key} did not reach ${name}, but: ${seen.join(', ')}`)
}

async function focused(page: Page, name: string): Promise<void> {
  await until(async () => (await focusedName(page)) === name, WAIT_LIMIT_MS, `the focus on ${name}`)
}

function focusedName(page: Page): Promise<string> {
  return page.evaluate<string>(`(() => {
    const it = document.activeElement
    return it.getAttribute('aria-label') ?? it.labels?.[0]?.textContent.replace(/ ?\\*$/, '') ?? it.textContent.trim()
  })()`)
}
