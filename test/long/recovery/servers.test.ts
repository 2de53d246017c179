// Servers with systemd that crash, shut down or lose their homes, while a user works in open tabs.
import t from 'tap'
import type { NodeJson } from '../../../src/api/nodes/node-json.ts'
import { until } from '../../fixtures/until.ts'
import { rebootingSite } from '../maintenance/rebooting-site.ts'
import { workingUser } from '../maintenance/working-user.ts'
import { SLOW_SAVE } from '../rstudio/slow-save.ts'
import type { SessionResponse } from '../../fixtures/api.ts'

const site = await rebootingSite(t)
const { ada, on } = site
const user = await workingUser(t, site)
const { rstudio, lab, page, screenshot } = user
const sessions = Object.values(user.sessions)
const atelier = (words: string) => on('node-1', `atelier ${words} --user ada`)
const untilHealth = (health: string) =>
  until(async () => {
    const { body } = await ada.request<{ items: NodeJson[] }>('GET', '/api/v1/nodes')
    return body.items[1]?.state === 'alive' && body.items[1].health?.state === health
  })
const untilAll = async (state: string, node: string) => {
  for (const session of sessions) {
    await until(() => user.read(session).then((now) => now.state === state && now.node === node))
  }
}
await page.goto(`${ada.address}/cluster`)
// A tab that is still loading when its server fails needs a reload.
await user.code.locator('.statusbar').getByText('Atelier').waitFor()

await t.test('after a power cut, sessions start again and open tabs continue', async (t) => {
  await atelier('node drain node-1')
  const switchOn = await site.cutPower('node-2')
  await untilAll('Lost', 'node-2')
  await lab.getByText('The server of this session is lost').first().waitFor()
  await switchOn()
  await untilAll('Active', 'node-2')
  // RStudio reports the crash of R itself.
  await rstudio.page.addLocatorHandler(rstudio.page.getByRole('button', { name: 'OK' }), (ok) =>
    ok.click(),
  )
  await user.untilBack()
  await screenshot(lab, 'recovery-jupyter')
  t.match((await user.read(user.sessions.vscode)).resumed, 'because its server failed')
  t.equal(await rstudio.value('6 * 7'), '42')
  await atelier('node undrain node-1')
})

await t.test('in a reboot without a drain, no session starts before R has saved', async (t) => {
  const { id } = user.sessions.rstudio
  await rstudio.value(`x <- "a week of work"; ${SLOW_SAVE}`)
  const rebooting = site.reboot('node-2')
  await rstudio.message(/server shuts down.*R is saving its workspace/).waitFor()
  await screenshot(rstudio.page, 'recovery-rstudio-saves')
  // At 5 MB in a second, this takes longer than the lease and the timeout of the node's unit.
  await until(async () => Number(/(\d+) MB/.exec((await ada.session(id)).reason ?? '')?.[1]) > 250)
  t.match(await ada.request('POST', `/api/v1/sessions/${id}/restart`), { status: 409 })
  await on('node-1', 'touch /home/ada/finish')
  await rebooting
  await untilAll('Active', 'node-1')
  await user.untilBack()
  t.equal(await rstudio.value('x'), 'a week of work')
  for (const tab of [rstudio.page, lab, user.code]) await tab.close()
})

await t.test('a job whose folder is missing on one server runs on the other', async (t) => {
  await untilHealth('healthy')
  await on('node-1', 'install -d -o ada /srv/data && echo hostname > /srv/data/where.sh')
  const printed = await on(
    'node-1',
    'cd /srv/data && atelier job submit --user ada --follow where.sh',
  )
  t.equal(printed.trim(), 'node-1')
  t.match(
    await on('node-2', 'journalctl -u atelier'),
    'a job failed to start, and tries another node',
  )
})

/** The session that ends the demotion of node-2, and then keeps running there. */
let trial: SessionResponse

await t.test('a server without an IDE is demoted, until a start succeeds there', async (t) => {
  await on('node-2', 'mv /var/lib/atelier/ides/jupyter /root/')
  t.equal((await ada.start('jupyterlab')).node, 'node-1')
  await untilHealth('demoted')
  t.equal((await ada.start('ssh')).node, 'node-1')
  await on('node-2', 'mv /root/jupyter /var/lib/atelier/ides/')
  trial = await ada.start('jupyterlab', 'Active', { node: 'node-2' })
  await untilHealth('healthy')
})

await t.test('a server without its homes gets no work, and says why', async (t) => {
  const why = /not mounted: \/home\/\.atelier-homes is missing/
  await on('node-2', 'mount -t tmpfs -o mode=755 tmpfs /home')
  t.equal((await ada.start('ssh')).node, 'node-1', 'also before its check has noticed')
  await untilHealth('unhealthy')
  t.match(await atelier('node list'), why)
  t.match(await on('node-1', 'atelier doctor --only node-health || true'), /node-2 is unhealthy/)
  await page.getByText(why).waitFor()
  await screenshot(page, 'recovery-unhealthy')
  t.equal((await ada.fetch(`${trial.url}api/status`)).status, 200)
  await on('node-2', 'umount -l /home')
  await page.getByText(why).waitFor({ state: 'detached' })
})

await t.test('an administrator declares a server dead on the page Cluster', async (t) => {
  await site.cutPower('node-2')
  await ada.untilState(trial.id, 'Lost')
  await page.getByRole('button', { name: 'Declare dead: node-2' }).click()
  await screenshot(page, 'recovery-declare-dead')
  await page.getByRole('dialog').getByRole('button', { name: 'Declare dead' }).click()
  await until(async () => (await user.read(trial)).resumed)
  t.equal((await user.read(trial)).node, 'node-1')
})
