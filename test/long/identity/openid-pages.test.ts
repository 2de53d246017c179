import type { Page } from 'playwright-core'
import t from 'tap'
import { makeAccount } from '../../fixtures/identity/accounts.ts'
import { startBalancer } from '../../fixtures/network/balancers.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { startTestCluster } from '../../fixtures/cluster.ts'
import {
  CLIENT,
  clientSecretFile,
  startIdentityProvider,
} from '../../fixtures/identity/identity-provider.ts'

t.test('users sign in at an identity provider', async (t) => {
  const provider = await startIdentityProvider(t)
  const account = await makeAccount(t)
  provider.users
    .set('ann', { preferred_username: account.name })
    .set('new', { preferred_username: 'no-such-account' })
  const { nodes } = await startTestCluster(t, {
    nodes: 2,
    settings: {
      auth: {
        method: 'openid',
        openid_issuer: provider.issuer,
        openid_client_id: CLIENT.id,
        openid_client_secret_file: await clientSecretFile(t),
      },
    },
  })
  const [one = '', two = ''] = nodes.map(({ address }) => new URL(address).host)
  const address = await startBalancer(t, 'nginx', [one, two])
  provider.register(address)
  const browser = await openBrowser(t)
  const { page, context } = browser
  const headingOf = (on: Page, name: string) => on.getByRole('heading', { name, exact: true })
  const signInAt = async (on: Page, user: string) => {
    const name = on.locator('input[name=login]')
    await name.waitFor()
    await name.fill(user)
    await name.press('Enter')
  }
  const answers: string[] = []
  page.on('request', (request) => {
    if (request.url().startsWith(`${address}/sign-in?code=`)) answers.push(request.url())
  })

  await t.test('through a load balancer, and then see the page that they requested', async (t) => {
    await page.goto(`${address}/settings`)
    await signInAt(page, 'ann')
    await headingOf(page, 'Settings').waitFor()
    t.equal(page.url(), `${address}/settings`)
  })

  await t.test('the back button leads to no error', async (t) => {
    t.equal(answers.length, 1)
    await page.goto(answers[0] ?? '')
    await headingOf(page, 'Sessions').waitFor()
    t.equal(page.url(), `${address}/`)
  })

  await t.test('signing out also ends the sign-in at the provider', async (t) => {
    await page.getByRole('button', { name: /: menu$/ }).click()
    await page.getByRole('menuitem', { name: 'Sign out', exact: true }).click()
    await page.locator('button[name=logout]').click()
    await page.getByText('You are signed out. Your sessions keep running.').waitFor()
    await browser.screenshot(page, 'signed-out-of-provider')
    await page.getByRole('button', { name: 'Sign in' }).click()
    await page.locator('input[name=login]').waitFor()
    t.equal(new URL(page.url()).origin, provider.issuer)
  })

  await t.test('in two tabs, each of which returns to its own page', async () => {
    const tabs = [await context.newPage(), await context.newPage()]
    const paths = ['/settings', '/tokens']
    for (const [at, tab] of tabs.entries()) {
      await tab.goto(`${address}${paths[at]}`)
      await tab.locator('input[name=login]').waitFor()
    }
    for (const [at, tab] of tabs.entries()) {
      await signInAt(tab, 'ann')
      await tab.waitForURL(`${address}${paths[at]}`)
      await tab.getByRole('button', { name: /: menu$/ }).waitFor()
    }
  })

  await t.test('users without an account read what to do, and can use another one', async (t) => {
    await context.clearCookies()
    await page.goto(`${address}/`)
    await signInAt(page, 'new')
    await page
      .getByRole('alert')
      .getByText(/Ask your administrator to create the account/)
      .waitFor()
    await browser.screenshot(page, 'no-account')
    await page.getByRole('link', { name: 'Use another account' }).click()
    await page.locator('button[name=logout]').click()
    await page.getByRole('button', { name: 'Sign in' }).click()
    await signInAt(page, 'ann')
    await headingOf(page, 'Sessions').waitFor()
    t.equal(page.url(), `${address}/`)
  })

  await t.test('a browser that keeps no cookies is not sent in circles', async () => {
    await context.clearCookies()
    await page.route('**/api/v1/sign-in/openid?queue=true', (route) =>
      route.fulfill({ status: 204 }),
    )
    await page.goto(`${address}/settings`)
    await signInAt(page, 'ann')
    await page.getByRole('alert').getByText('your browser did not keep the sign-in').waitFor()
    await page.unroute('**/api/v1/sign-in/openid?queue=true')
  })

  await t.test('the sign-in page says that the provider is away', async () => {
    await provider.stop()
    await page.getByRole('button', { name: 'Try again' }).click()
    await page
      .getByRole('alert')
      .getByText(/does not respond/)
      .waitFor()
    await browser.screenshot(page, 'provider-away')
    await provider.start()
    // The provider remembers the user, so it shows no form.
    await page.getByRole('button', { name: 'Try again' }).click()
    await page.waitForURL(`${address}/settings`)
  })
})
