import t from 'tap'
import { openBrowser } from '../../fixtures/browser.ts'
import { startTestCluster } from '../../fixtures/cluster.ts'
import { threeOf } from '../../fixtures/clients/three-of.ts'
import { startBalancer } from '../../fixtures/network/balancers.ts'
import { openNotebook, run } from '../../fixtures/sessions/notebook-cells.ts'

const token = 'the-token-of-the-metrics'
const ANSWERS = /^atelier_http_answer_duration_seconds_count\{.*plane="sessions".*\} (\d+)$/gm

t.test('the requests of an open JupyterLab reach its node directly', async (t) => {
  const cluster = await startTestCluster(t, { settings: { metrics: { token } } })
  const nodes = threeOf(cluster.nodes)
  const direct = await cluster.signIn(nodes[0])
  const { url } = await direct.start('jupyterlab')
  const counts = async () => {
    const sums = { here: 0, forwarded: 0 }
    for (const { address } of nodes) {
      const headers = { authorization: `Bearer ${token}` }
      const text = await (await fetch(`${address}/metrics`, { headers })).text()
      for (const [line, count] of text.matchAll(ANSWERS)) {
        sums[line.includes('hop="here"') ? 'here' : 'forwarded'] += Number(count)
      }
    }
    return sums
  }
  const places = nodes.map(({ address }) => new URL(address).host)
  for (const name of ['nginx', 'haproxy'] as const) {
    await t.test(name, async (t) => {
      const user = direct.at(await startBalancer(t, name, places))
      const { page, signIn } = await openBrowser(t)
      page.on('dialog', (dialog) => void dialog.accept())
      await signIn(user)
      await page.goto(`${user.address}${url}lab?reset`)
      await page.locator('.jp-LauncherCard').first().waitFor()
      const before = await counts()
      await openNotebook(page)
      await run(page, '7 * 1001', '7007')
      // Each page load sends dozens of requests.
      while ((await counts()).here - before.here < 100) {
        await page.reload()
        await page.locator('.jp-LauncherCard, .jp-Notebook').first().waitFor({ state: 'attached' })
      }
      const after = await counts()
      const [here, forwarded] = [after.here - before.here, after.forwarded - before.forwarded]
      t.ok(forwarded <= here / 100, `${forwarded} of ${here} requests were forwarded`)
    })
  }
})
