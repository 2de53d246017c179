import t from 'tap'
import { checkPage } from '../../browser/scene-check.ts'
import { SECRET } from '../../e2e/access/clients.ts'
import { type Person, startScene } from '../../e2e/access/scene.ts'
import { openBrowser } from '../../fixtures/browser.ts'

t.test('the pages show what a role allows', async (t) => {
  const { address, holders, owner, linkOf } = await startScene(t)
  const { page, screenshot } = await openBrowser(t)
  const refused: string[] = []
  page.on('response', (response) => response.status() === 403 && refused.push(response.url()))
  const button = (name: string | RegExp) => page.getByRole('button', { name })
  const tabs = page.getByRole('navigation', { name: 'Administration' }).getByRole('link')
  const check = (name: string, complete: () => Promise<void>) =>
    checkPage(t, { screenshot, page, name, complete, looks: 'brief' })
  const openDashboard = async ({ account }: Person) => {
    await page.goto(`${address}/sign-in#${await linkOf(account.name)}`)
    await button(`${account.name}: menu`).click()
    await page.getByRole('menuitem', { name: 'Dashboard' }).click()
    await page.getByRole('cell', { name: SECRET }).first().waitFor()
  }
  const openOwner = async () => {
    await tabs.getByText('Users').click()
    await page.getByRole('link', { name: owner.account.name }).click()
    await page.getByRole('region', { name: 'Failed sessions' }).getByText('exit code 1').waitFor()
  }

  await openDashboard(holders.helpdesk)
  t.strictSame(await tabs.allTextContents(), ['Dashboard', 'Users', 'History'])
  await check('role-dashboard', () => button(/^Stop /).waitFor())
  await openOwner()
  await check('role-user', () => button('Lock…').waitFor())
  t.equal(await button('Reassign user name…').count(), 0)
  await page.getByText('Limits of each session and job').waitFor()
  t.match(await page.locator('dt:text-is("Groups") + dd').textContent(), owner.account.name)
  await button(/^Show log/).press('Enter')
  await check('role-log', () => page.getByText(`${SECRET} is broken`).waitFor())

  await openDashboard(holders.auditor)
  t.strictSame(await tabs.allTextContents(), [
    'Dashboard',
    'Users',
    'Usage',
    'History',
    'Audit log',
  ])
  t.equal(await button(/^Stop /).count(), 0)
  for (const name of ['Usage', 'History', 'Audit log']) {
    await tabs.getByText(name).click()
    await page.getByRole('heading', { name, level: 1 }).waitFor()
    await page.getByRole('row').getByText(owner.account.name).first().waitFor()
  }
  await openOwner()
  t.equal(await button(/^(Lock|Revoke|Show log|Stop)/).count(), 0)

  await openDashboard(holders.helpdesk)
  await openOwner()
  const { id } = await owner.api.start('jupyterlab', 'Active', { name: 'thesis' })
  await button(/^Stop the session “thesis”/).click()
  await page.getByLabel('Reason').fill('Use the small data set')
  await button('Stop session').click()
  t.match(await owner.api.untilState(id, 'Stopped'), {
    reason: 'Stopped by a user with the role helpdesk. Reason: “Use the small data set”',
  })
  t.strictSame(refused, [], 'no page requests what the role lacks')
})
