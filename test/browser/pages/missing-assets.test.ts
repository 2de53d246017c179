import type { Page } from 'playwright-core'
import t from 'tap'
import { goTo, sharedBrowser } from '../shared-browser.ts'

/** Responds with 404 to requests for the asset with this name, until load number `untilLoad` of the page. */
async function lose(page: Page, name: string, untilLoad: number): Promise<void> {
  let loads = 0
  page.on('request', (request) => {
    if (request.isNavigationRequest() && request.redirectedFrom() === null) loads += 1
  })
  await page.route(`**/assets/${name}-*.js`, (route) =>
    loads < untilLoad
      ? route.fulfill({ status: 404, contentType: 'application/json', body: '{}' })
      : route.continue(),
  )
}

t.test('pages whose scripts are missing, as after an upgrade', async (t) => {
  const { address, context } = await sharedBrowser(t)
  const home = (tab: Page) => tab.getByRole('button', { name: 'New session' }).first().waitFor()

  await t.test('a page that cannot start reloads automatically', async () => {
    const tab = await context.newPage()
    await lose(tab, 'index', 2)
    await tab.goto(address)
    await home(tab)
  })

  await t.test('a page that cannot start after a reload shows an error', async () => {
    const tab = await context.newPage()
    await lose(tab, 'index', Infinity)
    await tab.goto(address)
    await tab.getByText('Atelier could not be loaded').waitFor()
  })

  await t.test('a tab from before the upgrade reloads to open another page', async () => {
    const tab = await context.newPage()
    await tab.goto(address)
    await home(tab)
    await lose(tab, 'history-page', 1)
    await goTo(tab, '/history')
    await tab.getByRole('heading', { name: 'History', level: 1 }).waitFor()
  })

  await t.test('if the reload does not help, an error offers another reload', async () => {
    const tab = await context.newPage()
    await tab.goto(address)
    await home(tab)
    await lose(tab, 'history-page', 2)
    await goTo(tab, '/history')
    await tab.getByText('This could not be loaded').waitFor()
    await tab.getByRole('button', { name: 'Try again' }).click()
    await tab.getByRole('heading', { name: 'History', level: 1 }).waitFor()
  })
})
