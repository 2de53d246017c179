import t from 'tap'
import type { SessionResponse } from '../../fixtures/api.ts'
import { until } from '../../fixtures/until.ts'
import { sharedBrowser } from '../shared-browser.ts'

t.test('a user keeps a session for an hour, and then cancels this', async (t) => {
  const { page, user, address, screenshot, errors } = await sharedBrowser(t)
  const session = await user.start('jupyterlab', 'Active', { name: 'Kept' })
  await page.goto(address)
  const kept = page.getByRole('row', { name: 'Kept', exact: true })
  await kept.getByRole('button', { name: 'More actions for Kept' }).click()
  await page.getByRole('menuitem', { name: 'Keep until…' }).click()
  const dialog = page.getByRole('dialog', { name: 'Keep Kept until…' })
  await dialog.getByRole('button', { name: /^For 1 hour/ }).waitFor()
  await screenshot(page, 'home-keep')
  await dialog.getByRole('button', { name: /^For 1 hour/ }).click()
  await kept.getByText(/^Kept until /).waitFor()
  const { keepUntil } = await user.session(session.id)
  t.ok(Date.parse(keepUntil ?? '') > Date.now() + 3_000_000)
  await kept.getByRole('button', { name: 'Undo: do not keep Kept any longer' }).click()
  await until(async () => (await user.session(session.id)).keepUntil === null)
  await kept.getByText(/^Kept until /).waitFor({ state: 'detached' })
  t.strictSame(errors(), [])
})

t.test('a user changes the profile of a running session', async (t) => {
  const { page, user, address, screenshot, errors } = await sharedBrowser(t)
  const { id } = await user.start('jupyterlab', 'Active', { name: 'Grown', profile: 'small' })
  await page.goto(address)
  await page.getByRole('button', { name: 'More actions for Grown' }).click()
  await page.getByRole('menuitem', { name: 'Change profile…' }).click()
  const dialog = page.getByRole('dialog')
  await dialog.getByLabel('New profile').selectOption('huge')
  await screenshot(page, 'home-profile')
  await dialog.getByRole('button', { name: 'Start again' }).click()
  await until(async () => (await user.session(id)).profile === 'huge')
  t.strictSame(errors(), [])
  await page.goto('about:blank')
  const restarted = await until(async () => {
    const session = await user.session(id)
    return session.state === 'Active' && session
  })
  t.match(restarted, { profile: 'huge', resumed: undefined }, 'the server finishes the change')
})

t.test('a user opens the web app of a session from its menu', async (t) => {
  const { page, context, user, address, changeIde, screenshot } = await sharedBrowser(t)
  const idle = await user.start('jupyterlab', 'Active', { name: 'no app' })
  const app = `require('node:http').createServer((_, answer) => answer.end('squares')).listen(0, '127.0.0.1')`
  await changeIde(`"${process.execPath}" -e "${app}" &\nexec "$(dirname "$0")/stand-in"`)
  const session = await user.start('jupyterlab', 'Active', { name: 'squares' })
  const openWebApps = async (name: string) => {
    await page.getByRole('button', { name: `More actions for ${name}` }).click()
    await page.getByRole('menuitem', { name: 'Web apps…' }).click()
  }
  await page.goto(address)
  await openWebApps(idle.name ?? '')
  await page.getByText('No web app is running in this session.').waitFor()
  await page.keyboard.press('Escape')
  await openWebApps('squares')
  const link = page.getByRole('dialog').getByRole('link', { name: /^Port \d+/ })
  await link.waitFor()
  await screenshot(page, 'web-apps')
  const opened = context.waitForEvent('page')
  await link.click()
  const served = await opened
  await served.getByText('squares').waitFor()
  t.match(served.url(), new RegExp(`^http://\\d+--${session.id}\\.localhost:\\d+/$`))
  await served.goto(`${address}${session.url}p/1/`)
  await served.getByText('No program in this session listens on port 1.').waitFor()
  t.match(await served.title(), /^No program in this session listens on port 1\. · Atelier$/)
})

t.test('the dialog for new sessions shows the limits of the user', async (t) => {
  const { page, user, address, configure, screenshot, errors } = await sharedBrowser(t)
  const { body } = await user.request<{ items: SessionResponse[] }>('GET', '/api/v1/sessions')
  for (const { id } of body.items) await user.request('DELETE', `/api/v1/sessions/${id}?force=true`)
  await configure(`[limits."*"]
sessions = 2
cpus = 4
memory_mib = 4096
ides = ["jupyterlab", "jupyter-notebook"]
profiles = ["large", "small"]
`)
  // The node reloads the configuration later than `atelier start`.
  await until(async () => {
    const limits = await user.request<{ sessions: object }>('GET', '/api/v1/limits')
    return JSON.stringify(limits.body.sessions) === '{"used":0,"most":2}'
  })
  const newSession = page.getByRole('button', { name: 'New session' }).first()
  const dialog = page.getByRole('dialog')
  const start = dialog.getByRole('button', { name: 'Start session' })
  await page.goto(address)

  await t.test('it offers only allowed IDEs and profiles, within the limits', async (t) => {
    await newSession.click()
    await dialog.getByText('You can have 2 sessions at a time.').waitFor()
    await dialog.getByRole('radio').first().waitFor()
    t.equal(await dialog.getByRole('radio', { name: /Jupyter/ }).count(), 2)
    t.equal(await dialog.getByRole('radio').count(), 2)
    const profiles = dialog.getByLabel('Resources').locator('option')
    await profiles.first().waitFor({ state: 'attached' })
    t.same(await profiles.allTextContents(), [
      'large: 4 processors, 4 GiB memory',
      'small: 4 processors, 1 GiB memory',
    ])
    await screenshot(page, 'limits-dialog')
    await start.click()
    await page.waitForURL(/\/s\/[a-z0-9]+\//)
  })

  await t.test('it shows how many more sessions the user can start', async (t) => {
    await page.goto(address)
    const row = page.getByRole('row', { name: 'JupyterLab', exact: true }).first()
    await row.getByText(/ of 4 GiB$/).waitFor()
    await row.getByText(/ of 4 CPUs$/).waitFor()
    await newSession.click()
    await dialog.getByText('You have 1 of 2 sessions. You can start 1 more.').waitFor()
    t.ok(await until(() => start.isEnabled()))
  })

  await t.test('it explains a reached limit, and updates when a session stops', async (t) => {
    const last = await user.start('jupyterlab', 'Active', { name: 'last' })
    await dialog.getByText('You have 2 of 2 sessions; stop one first.').waitFor()
    t.ok(await start.isDisabled())
    await screenshot(page, 'limits-reached')
    await user.request('DELETE', `/api/v1/sessions/${last.id}?force=true`)
    await dialog.getByText('You have 1 of 2 sessions. You can start 1 more.').waitFor()
    t.ok(await start.isEnabled())
  })
  // A session may stop while the page asks for its web apps.
  t.same(
    errors().filter((error) => !/\/ports: .* 409 /.test(error)),
    [],
  )
})

t.test('the UI ignores invalid data in the browser storage', async (t) => {
  const { page, address } = await sharedBrowser(t)
  await page.goto(`${address}/settings`)
  await page.evaluate(`localStorage.setItem('atelier-settings', '{"colours":[7]')`)
  await page.reload()
  await page.getByRole('radio', { name: 'Dark' }).check()
  t.equal(await page.locator('html').getAttribute('data-mantine-color-scheme'), 'dark')
})
