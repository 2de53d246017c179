import { once } from 'node:events'
import { writeFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import t from 'tap'
import { makeHomeFiles } from '../../browser/home-files.ts'
import { sharedBrowser } from '../../browser/shared-browser.ts'

const PICTURE = 'data:image/svg+xml,<svg xmlns="http://www.w3.org/2000/svg" width="9" height="9"/>'

t.test('an HTML report shows its figures, and its scripts reach nothing', async (t) => {
  const { page, user, address, screenshot } = await sharedBrowser(t)
  const { folder } = await makeHomeFiles(t, user)
  const session = await user.start('jupyterlab')
  const arrived: string[] = []
  const other = createServer((request, response) =>
    response.end(String(arrived.push(request.url ?? ''))),
  )
  await once(other.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => other.close().closeAllConnections())
  const targets = [
    `${address}/api/v1/me`,
    `${address}/api/v1/files/content?path=${folder}/notes.txt`,
    `${address}${session.url}api/status`,
    `http://127.0.0.1:${(other.address() as AddressInfo).port}/`,
  ]
  page.on('response', (response) => {
    if (response.url().includes('from-report')) arrived.push(response.url())
  })
  const urls = targets.map((url) => `${url}${url.includes('?') ? '&' : '?'}from-report`)
  await writeFile(
    join(folder, 'report.html'),
    `<!doctype html><h1>Umsätze</h1><a href="#end">To the end</a> <a href="${urls[0]}">Away</a>
<img alt="Figure" src='${PICTURE}'><img src="report_files/a.png"><p id="end"></p><script>
const urls = ${JSON.stringify(urls)}
const load = (tag, key) => (url) => new Promise((onload, onerror) =>
  document.body.append(Object.assign(document.createElement(tag), { [key]: url, onload, onerror })))
const attempts = [
  () => document.cookie,
  () => localStorage.length,
  () => parent.document.title,
  () => top.document.title,
  () => void (top.location = urls[0]),
  () => void (parent.location = urls[0]),
  () => open(urls[0]).closed,
  ...urls.flatMap((url) => [
    () => fetch(url, { credentials: 'include', mode: 'no-cors' }),
    () => load('script', 'src')(url),
    () => load('img', 'src')(url),
    () => new Promise((onopen, onerror) => Object.assign(new WebSocket(url.replace('http', 'ws')), { onopen, onerror })),
  ]),
]
for (const action of urls) {
  document.body.append(Object.assign(document.createElement('iframe'), { src: action, hidden: true }))
  document.body.appendChild(Object.assign(document.createElement('form'), { action })).submit()
}
Promise.allSettled(attempts.map(async (attempt) => attempt())).then((results) => {
  end.textContent = 'Reached: [' + attempts.filter((_, at) => results[at].status === 'fulfilled') + ']'
})
</script>`,
  )
  await page.goto(`${address}/files/view?path=${folder}/report.html`)
  const report = page.frameLocator('iframe').frameLocator('iframe')
  t.equal(await report.getByText('Reached:').innerText(), 'Reached: []')
  t.equal(
    await report.getByAltText('Figure').evaluate((img) => Reflect.get(img, 'naturalWidth')),
    9,
  )
  await page.getByText('from other files or hosts are not shown').waitFor()
  await screenshot(page, 'html-report')
  await report.getByText('To the end').click()
  await report.locator('#end:target').waitFor()

  await report.getByText('Away').click()
  await page.getByRole('button', { name: 'Show the page again' }).click()
  await report.getByRole('heading', { name: 'Umsätze' }).waitFor()
  t.strictSame(arrived, [])
})
