import type { Page } from 'playwright-core'
import t from 'tap'
import { makeAccount } from '../../fixtures/identity/accounts.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { startTestCluster } from '../../fixtures/cluster.ts'
import { makePamService, OATH, withCodeFor } from '../../fixtures/identity/pam-service.ts'
import { signInByPassword } from '../../fixtures/identity/sign-in.ts'
import { json, refuse } from '../../browser/answers.ts'
import { checkPage } from '../../browser/scene-check.ts'

t.test('users sign in with user name and password', async (t) => {
  const account = await makeAccount(t)
  const withCode = await makeAccount(t)
  const message = 'Open the app <b>Codes</b> on your phone.'
  const { nodes } = await startTestCluster(t, {
    nodes: 1,
    settings: {
      auth: { method: 'pam' },
      launcher: { pam_service: makePamService(t, ...withCodeFor(t, withCode.name, message)) },
    },
  })
  const address = nodes[0]?.address ?? ''
  const browser = await openBrowser(t)
  const { page, ownErrors } = browser
  const heading = (name: string) => page.getByRole('heading', { name, exact: true })
  const password = page.getByLabel('Password', { exact: true })

  await t.test('by keyboard, and then see the page that they requested', async (t) => {
    await page.goto(`${address}/settings`)
    await heading('Sign in to Atelier').waitFor()
    const user = page.getByLabel('User name')
    t.equal(await user.getAttribute('autocomplete'), 'username')
    t.equal(await password.getAttribute('autocomplete'), 'current-password')
    await user.focus()
    await page.keyboard.type(account.name)
    await page.keyboard.press('Enter')
    t.equal(await focused(page), 'password', 'the focus moves to the missing field')
    await page.keyboard.type('wrong')
    await page.keyboard.press('Enter')
    await page.getByRole('alert').getByText('The user name or password is wrong.').waitFor()
    t.equal(await focused(page), 'password', 'the focus returns to the wrong password')
    await checkPage(t, {
      screenshot: browser.screenshot,
      page,
      name: 'sign-in-refused',
      complete: () => heading('Sign in to Atelier').waitFor(),
    })
    await page.keyboard.type(account.password)
    await page.keyboard.press('Enter')
    await heading('Settings').waitFor()
    t.equal(new URL(page.url()).pathname, '/settings')
  })

  await t.test('see their name and role, but not the cluster', async (t) => {
    await page.getByRole('button', { name: /: menu$/ }).click()
    await page.getByText(`${account.name}, user`).waitFor()
    await page.getByRole('menuitem', { name: 'API tokens' }).waitFor()
    t.equal(await page.getByRole('menuitem', { name: 'Cluster' }).count(), 0)
    await browser.screenshot(page, 'menu-of-a-user')
    await page.goto(`${address}/cluster`)
    await heading('This page is for administrators').waitFor()
  })

  await t.test('see a message after a sign-out elsewhere, and sign in again', async (t) => {
    await page.goto(`${address}/tokens`)
    await heading('You have no tokens').or(page.getByText('no tokens').first()).waitFor()
    const other = await signInByPassword(address, account)
    const { status } = await other.request('POST', '/api/v1/sign-out', { everywhere: true })
    t.equal(status, 204)
    await page.getByText('Your sign-in has ended.').waitFor()
    await browser.screenshot(page, 'signed-out-elsewhere')
    await page.getByLabel('User name').fill(account.name)
    await password.fill(account.password)
    await page.getByRole('button', { name: 'Sign in' }).click()
    await page.getByRole('heading', { level: 1, name: /tokens/i }).waitFor()
    t.equal(new URL(page.url()).pathname, '/tokens')
  })

  await t.test('sign out everywhere', async (t) => {
    await page.getByRole('button', { name: /: menu$/ }).click()
    await page.getByRole('menuitem', { name: 'Sign out everywhere' }).click()
    await page.getByText('You are signed out in this browser and in all others.').waitFor()
    await page.goto(`${address}/`)
    await heading('Sign in to Atelier').waitFor()
    t.equal(
      await page
        .context()
        .cookies()
        .then((all) => all.length),
      0,
    )
  })

  await t.test('with a one-time code', async (t) => {
    const code = page.getByLabel('One-time password (OATH)')
    const enterPassword = async () => {
      await password.fill(withCode.password)
      await password.press('Enter')
      await code.waitFor()
    }
    await page.goto(`${address}/settings`)
    await page.getByLabel('User name').fill(withCode.name)
    await enterPassword()
    t.equal(await focused(page), 'answer')
    const complete = () => page.getByText(message).waitFor()
    await checkPage(t, { screenshot: browser.screenshot, page, name: 'sign-in-code', complete })
    await code.fill('000000')
    await code.press('Enter')
    await page.getByRole('alert').getByText('The user name, password or code is wrong.').waitFor()
    await enterPassword()
    await code.fill(OATH.codes[0])
    await code.press('Enter')
    await heading('Settings').waitFor()
    await page.context().clearCookies()
    await page.goto('about:blank')
  })

  await t.test('through a proxy, without a click', async (t) => {
    let signedIn = false
    const proxied = await browser.context.newPage()
    await proxied.route('**/api/v1/sign-in', (route) =>
      json(route, 200, {
        method: 'proxied',
        signInUrl: 'https://sso.example.com/',
        signOutUrl: null,
      }),
    )
    await proxied.route('**/api/v1/sign-in/proxied?*', async (route) => {
      if (!signedIn) return refuse(route, 'NOT_SIGNED_IN')
      const { cookie } = await signInByPassword(address, account)
      return route.fulfill({ status: 204, headers: { 'set-cookie': `${cookie}; Path=/` } })
    })
    await proxied.goto(`${address}/settings`)
    const link = proxied.getByRole('link', { name: 'Go to the sign-in page' })
    await link.waitFor()
    t.equal(await link.getAttribute('href'), 'https://sso.example.com/')
    await proxied.getByRole('button', { name: 'Try again' }).waitFor()
    signedIn = true
    await proxied.reload()
    await proxied.getByRole('heading', { name: 'Settings', exact: true }).waitFor()
  })

  t.strictSame(
    ownErrors.filter((error) => !/status of (401|403)|INCOMPLETE_CHUNKED/.test(error)),
    [],
    'no error in the console',
  )
})

async function focused(page: Page): Promise<string | null> {
  return page.locator(':focus').getAttribute('name')
}
