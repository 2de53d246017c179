import t from 'tap'
import { until } from '../../fixtures/until.ts'
import { has } from '../admin-scenes.ts'
import { someProjects } from '../dashboard-scenes.ts'
import { mockResponses, sessionView } from '../scenes.ts'
import { sharedBrowser } from '../shared-browser.ts'

t.test('the dashboard in the browser', async (t) => {
  const { page, context, user, address, screenshot, errors } = await sharedBrowser(t)

  await t.test('an administrator opens it from the menu and sees data of the cluster', async () => {
    await page.goto(address)
    await page.getByRole('button', { name: /: menu$/ }).click()
    await page.getByRole('menuitem', { name: 'Dashboard' }).click()
    await page.getByRole('heading', { name: 'Dashboard', level: 1 }).waitFor()
    await page.getByRole('heading', { name: 'Running now' }).waitFor()
    // The node may not have taken its first sample yet.
    await page.getByText('No data yet').or(page.getByRole('figure').first()).waitFor()
    await page.reload()
    await page.getByRole('figure', { name: 'Nodes alive' }).getByText('Nodes: 1 now').waitFor()
    await page
      .getByRole('region', { name: 'Memory', exact: true })
      .getByText(/ of \d.* [GT]iB$/)
      .waitFor()
    await screenshot(page, 'dashboard-real')
  })

  await t.test(
    'all open pages show a new notice, and a dismissed notice after a change',
    async (t) => {
      const other = await context.newPage()
      await other.goto(`${address}/settings`)
      await other.getByRole('heading', { name: 'Settings' }).waitFor()
      await page.getByRole('link', { name: 'Notices' }).click()
      await page.getByLabel('Message').fill('Lunch <b>time</b>')
      await page.getByLabel('Severity').selectOption('warning')
      await page.getByRole('button', { name: 'Publish notice' }).click()
      for (const each of [page, other]) {
        await each
          .getByRole('region', { name: 'Notices', exact: true })
          .getByText('Lunch <b>time</b>')
          .waitFor()
      }
      await other.getByRole('button', { name: 'Dismiss this notice' }).click()
      await other.getByText('Lunch').waitFor({ state: 'detached' })
      // The notice also disappears from the other page of this browser.
      await page
        .getByRole('region', { name: 'Notices', exact: true })
        .getByText('Lunch')
        .waitFor({ state: 'detached' })
      await other.reload()
      await other.getByRole('heading', { name: 'Settings' }).waitFor()
      t.equal(await other.getByText('Lunch').count(), 0)
      const { items } = (await other.evaluate(
        `fetch('/api/v1/notices').then((answer) => answer.json())`,
      )) as {
        items: { id: string }[]
      }
      await user.request('PATCH', `/api/v1/notices/${items[0]?.id}`, { text: 'Dinner' })
      await other.getByText('Dinner').waitFor()
      await page
        .getByRole('button', { name: 'Remove: Dinner' })
        .or(page.getByRole('button', { name: 'Remove: Lunch' }))
        .first()
        .click()
      await other.getByText('Dinner').waitFor({ state: 'detached' })
      await other.close()
      t.strictSame(errors(), [])
    },
  )

  await t.test('the form of notices checks its times, and is fresh afterwards', async (t) => {
    const [from, end] = [page.getByLabel('Show from'), page.getByLabel('Until')]
    const problem = page.getByText('Choose a time after “Show from”.')
    await page.getByLabel('Message').fill('Next week')
    await from.fill('2099-01-08T08:00')
    await end.fill('2099-01-01T08:00')
    await problem.waitFor()
    await end.fill('2099-01-09T08:00')
    await problem.waitFor({ state: 'detached' })
    await page.getByRole('button', { name: 'Publish notice' }).click()
    await until(async () => (await page.getByLabel('Message').inputValue()) === '')
    t.strictSame([await from.inputValue(), await end.inputValue()], ['', ''])
  })

  await t.test('work and users are sorted by memory', async (t) => {
    const page = await context.newPage()
    await mockResponses(page, has({ series: 'none' }))
    await page.goto(`${address}/admin`)
    const order = { label: 'Most memory first' }
    await Promise.all([
      page.waitForRequest(/\/dashboard\/work\?sort=-memoryBytes/),
      page.getByLabel('Order of the sessions and jobs').selectOption(order),
    ])
    const rows = page.getByRole('table', { name: 'Users' }).getByRole('row')
    const before = await rows.allTextContents()
    await page.getByLabel('Order of the users').selectOption(order)
    t.notSame(await rows.allTextContents(), before)
    await page.close()
  })

  await t.test('an account that is not in the list is locked by its name', async () => {
    const page = await context.newPage()
    await page.route('**/api/v1/users/ada/lock', (route) => route.fulfill({ json: {} }))
    await page.goto(`${address}/admin/users`)
    await page.getByRole('button', { name: 'Lock an account…' }).click()
    const lock = page.getByRole('button', { name: 'Lock', exact: true })
    await lock.click()
    await page.getByText('Enter the name of the account.').waitFor()
    await page.getByLabel('User name').fill('ada')
    await lock.click()
    await page.waitForURL('**/admin/user?name=ada')
    await page.close()
  })

  await t.test(
    'a user filters the history by keyboard, and the URL contains the filter',
    async (t) => {
      const page = await context.newPage()
      await mockResponses(page, has({}))
      await page.goto(`${address}/admin/history`)
      await page.getByRole('button', { name: 'Show more' }).click()
      await until(async () => (await page.getByRole('row').count()) === 15)
      await page.getByLabel('Final state').focus()
      for (const _ of [1, 2, 3]) await page.keyboard.press('ArrowDown')
      await until(async () => (await page.getByRole('row').count()) < 10)
      await until(() => page.url().endsWith('/admin/history?state=Failed'))
      const csv = page.getByRole('link', { name: 'Download as CSV' })
      t.equal(await csv.getAttribute('href'), '/api/v1/history?user=*&state=Failed&format=csv')
      await page.close()
    },
  )

  await t.test('an administrator must confirm to stop the job of another user', async (t) => {
    const page = await context.newPage()
    const asked: string[] = []
    await mockResponses(page, has({ series: 'none' }))
    await page.route('**/api/v1/jobs/*/stop', (route) => {
      asked.push(`${new URL(route.request().url()).pathname} ${route.request().postData() ?? ''}`)
      return route.fulfill({ status: 202, contentType: 'application/json', body: '{}' })
    })
    await page.goto(`${address}/admin`)
    await page
      .getByRole('button', { name: /^Stop the job “nightly report” of bob/ })
      .first()
      .click()
    await page.getByRole('button', { name: 'Cancel' }).click()
    t.strictSame(asked, [])
    await page
      .getByRole('button', { name: /^Stop the job “nightly report” of bob/ })
      .first()
      .click()
    await page.getByLabel('Force stop, without a chance to save').check()
    await page.getByLabel('Reason').fill('Use Slurm')
    await page.getByRole('button', { name: 'Stop job' }).click()
    await until(() => asked.length === 1)
    t.match(asked[0], /\/jobs\/work\d\/stop {"force":true,"reason":"Use Slurm"}$/)
    await page.close()
  })

  await t.test('a project opens in a new session in its folder', async (t) => {
    const page = await context.newPage()
    await mockResponses(page, { ...has({ projects: someProjects() }), sessions: [] })
    let body: unknown
    await page.route(/\/api\/v1\/sessions$/, (route) => {
      if (route.request().method() !== 'POST') return route.fallback()
      body = route.request().postDataJSON()
      const started = sessionView('new', { state: 'Starting' })
      return route.fulfill({
        status: 201,
        contentType: 'application/json',
        body: JSON.stringify(started),
      })
    })
    await page.goto(address)
    await page.getByRole('button', { name: 'Open in JupyterLab: notes' }).click()
    await until(() => body !== undefined)
    t.match(body, { ide: 'jupyterlab', folder: '/home/alice/notes', name: 'notes' })
    await page.close()
  })

  await t.test('the home page does not load the charts', async (t) => {
    const page = await context.newPage()
    const loaded: string[] = []
    page.on('request', (request) => void loaded.push(request.url()))
    await page.goto(address)
    await page.getByRole('heading', { name: 'Recent projects' }).waitFor()
    t.strictSame(
      loaded.filter((url) => /chart/i.test(url)),
      [],
    )
    await page.close()
  })
})
