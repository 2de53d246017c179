import t from 'tap'
import { withBuiltInDatabase } from '../../fixtures/postgres/built-in-database.ts'
import { until } from '../../fixtures/until.ts'
import { SPREAD_SESSIONS, THREE_NODES } from '../cluster-scenes.ts'
import { clusterNode, nodeSessions } from '../node-scenes.ts'
import { mockResponses } from '../scenes.ts'
import { sharedBrowser } from '../shared-browser.ts'

t.test('a cluster in the browser', async (t) => {
  const { atelier, page, context, address, errors } = await sharedBrowser(t)

  await t.test('the page shows new nodes and hides removed nodes without a reload', async (t) => {
    const tell = (sql: string) =>
      withBuiltInDatabase(atelier.directory, (client) => client.query(sql))
    const row = page.getByRole('row', { name: 'node-gone' })
    await page.goto(address)
    await page.getByRole('button', { name: /: menu$/ }).click()
    await page.getByRole('menuitem', { name: 'Cluster' }).click()
    await page.getByRole('heading', { name: 'Cluster' }).waitFor()
    await tell(
      `insert into atelier.nodes (name, installation, boot_id, url, version, lease_until, left_at)
       values ('node-gone', 'x', 'y', 'http://127.0.0.1:1', '1.0.0', now(), now())`,
    )
    await row.getByText('Off', { exact: true }).waitFor()
    await page.getByRole('button', { name: '0 sessions of node-gone' }).click()
    await page.getByText('No sessions.').waitFor()
    await page.getByRole('button', { name: 'Remove node-gone' }).click()
    await page.getByRole('button', { name: 'Remove', exact: true }).click()
    await row.waitFor({ state: 'detached' })
    t.strictSame(errors(), [])
  })

  await t.test('a node is drained and undrained with the keyboard alone', async () => {
    const page = await context.newPage()
    await mockResponses(page, { nodes: THREE_NODES })
    await page.goto(`${address}/cluster`)
    await page.getByRole('button', { name: 'Drain node-1', exact: true }).focus()
    await page.keyboard.press('Enter')
    await page.getByText('No other node accepts new sessions').waitFor()
    const focused = async (label: string) => {
      const code = 'document.activeElement.ariaLabel ?? document.activeElement.textContent'
      return (await page.evaluate<string>(code)) === label
    }
    await until(() => focused('Cancel'))
    await page.keyboard.press('Tab')
    await until(() => focused('Drain'))
    await page.keyboard.press('Enter')
    await until(() => focused('Undrain node-1'))
    await page.keyboard.press('Enter')
    await until(() => focused('Drain node-1'))
    await page.close()
  })

  await t.test('a drain names jobs, and asks for the time of a date', async (t) => {
    const page = await context.newPage()
    await mockResponses(page, { nodes: [clusterNode('node-1', { sessions: 0, jobs: 1 })] })
    await page.goto(`${address}/cluster`)
    await page.getByRole('row', { name: 'node-1' }).getByText('and 1 job').waitFor()
    await page.getByRole('button', { name: 'Drain node-1' }).click()
    const dialog = page.getByRole('dialog')
    await dialog.getByText('Its 1 job keeps running.').waitFor()
    await dialog.getByLabel('Deadline').pressSequentially('01012099')
    await dialog.getByRole('button', { name: 'Drain' }).click()
    await dialog.getByText('Enter both the date and the time').waitFor()
    t.equal(await page.getByRole('button', { name: 'Undrain node-1' }).count(), 0)
    await dialog.getByLabel('Deadline').fill('2099-01-01T18:00')
    await dialog.getByText('No other node accepts new sessions').waitFor()
    await page.close()
  })

  await t.test('a node retires after a question', async () => {
    const page = await context.newPage()
    await mockResponses(page, { nodes: [clusterNode('node-1'), clusterNode('node-2')] })
    await page.route('**/api/v1/nodes/node-2/retire*', (route) =>
      route.fulfill({ json: clusterNode('node-2', { draining: true, retiring: true }) }),
    )
    await page.goto(`${address}/cluster`)
    await page.getByRole('button', { name: 'Retire node-2' }).click()
    await page.route('**/api/v1/nodes/events', () => undefined)
    await page.getByRole('button', { name: 'Retire', exact: true }).click()
    await page.getByText('It retires once it is empty').waitFor()
    await page.close()
  })

  await t.test('a dialog opens with its defaults and without an earlier error', async (t) => {
    const page = await context.newPage()
    await mockResponses(page, { nodes: [clusterNode('node-1')], nodeSessions: nodeSessions() })
    await page.goto(`${address}/cluster`)
    await page.getByRole('button', { name: '4 sessions of node-1' }).click()
    const open = page.getByRole('button', { name: /^Stop / }).first()
    const dialog = page.getByRole('dialog')
    await open.click()
    await dialog.getByRole('checkbox').check()
    await dialog.getByRole('button', { name: 'Stop session' }).click()
    await dialog.getByText('could not be stopped').waitFor()
    await dialog.getByLabel('Reason').fill('Too large')
    await dialog.getByText('could not be stopped').waitFor({ state: 'detached' })
    await dialog.getByRole('button', { name: 'Stop session' }).click()
    await dialog.getByText('could not be stopped').waitFor()
    await dialog.getByRole('button', { name: 'Cancel' }).click()
    await dialog.waitFor({ state: 'detached' })
    await open.click()
    t.notOk(await dialog.getByRole('checkbox').isChecked())
    t.equal(await dialog.getByText('could not be stopped').count(), 0)
    await page.close()
  })

  await t.test('one click restarts a lost session on another node', async () => {
    const page = await context.newPage()
    await mockResponses(page, { sessions: SPREAD_SESSIONS })
    await page.goto(address)
    await page.getByText(/^Server node-2 has been lost since/).waitFor()
    await page
      .getByText('Server node-4 does not respond. Atelier keeps trying to reconnect.')
      .first()
      .waitFor()
    await page.getByRole('button', { name: 'Start again elsewhere: thesis' }).click()
    await page.getByRole('heading', { name: 'Starting thesis' }).waitFor()
    await page.close()
  })
})
