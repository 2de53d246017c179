import { copyFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Test } from 'tap'
import { openBrowser } from '../../fixtures/browser.ts'
import type { DebianHost } from '../../fixtures/hosts/debian-host.ts'
import { type Installation, SITE } from '../../fixtures/hosts/installation.ts'
import { nextCell, openNotebook, run } from '../../fixtures/sessions/notebook-cells.ts'
import { until } from '../../fixtures/until.ts'

/** Adds the server balancer-2 to an installed site by the manual, and lets each balancer fail below an open notebook. */
export async function checkTwoBalancers(
  t: Test,
  site: Installation,
  folder: string,
): Promise<void> {
  const first = site.server('balancer')
  const second = site.server('balancer-2')
  const FLOATING = first.address.replace(/\d+$/, '100')
  for (const section of ['1. What you fill in', '7. The load balancer']) {
    await site.follow('install-behind-load-balancer.md', {
      folder,
      section,
      aliases: { balancer: second.name },
    })
  }
  for (const file of ['/etc/ssl/certs/atelier.pem', '/etc/ssl/private/atelier.key']) {
    copyFileSync(join(first.root, file), join(second.root, file))
  }
  await second.run('systemctl reload nginx')
  await site.follow('two-balancers.md', { folder, values: { FLOATING } })
  const hasAddress = async (server: DebianHost) =>
    (await server.run(`ip address show to ${FLOATING}`)).stdout !== ''

  const ada = await site.ada(FLOATING)
  const { url } = await ada.start('jupyterlab')
  const { page } = await openBrowser(t, { trustsAll: true, hosts: { [SITE]: FLOATING } })
  const [name = '', value = ''] = ada.cookie.split(/=(.*)/)
  await page.context().addCookies([{ name, value, url: ada.address }])
  let kernelSockets = 0
  page.on('websocket', (socket) => {
    if (socket.url().includes('/channels')) socket.once('framereceived', () => kernelSockets++)
  })
  await page.goto(ada.address + url)
  await openNotebook(page)
  await run(page, 'kept = 41; print("first", kept + 1)', 'first 42')

  const failOver = async (what: string, fail: () => Promise<unknown>, to: DebianHost) => {
    t.notOk(await hasAddress(to), `${to.name} is the standby`)
    const [socketsBefore, since] = [kernelSockets, performance.now()]
    const note = (event: string) =>
      t.comment(`${what}: ${event} after ${Math.round(performance.now() - since)} ms`)
    await fail()
    await until(() => hasAddress(to))
    note('the address moved')
    await until(() => kernelSockets > socketsBefore)
    note('the notebook reconnected')
    await nextCell(page)
    await run(page, `print("${what}", kept + 1)`, `${what} 42`)
  }
  const [active, standby] = (await hasAddress(first)) ? [first, second] : [second, first]
  await failOver('power cut', () => active.kill(), standby)
  await active.boot()
  await failOver('no nginx', () => standby.run('systemctl stop nginx'), active)
}
