// Uses Chromium on two nodes that setup has given TLS, single sign-on and a domain for apps. Browsers enter through node-1, and
// all sessions run on node-2.
import { chmodSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { Page, WebSocket as PageSocket } from 'playwright-core'
import t from 'tap'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { builtPackage } from '../../fixtures/hosts/built-package.ts'
import { installation, SITE } from '../../fixtures/hosts/installation.ts'
import { CLIENT } from '../../fixtures/identity/identity-provider.ts'
import { signInAtKeycloak } from '../../fixtures/identity/keycloak-realm.ts'
import { publish } from '../../fixtures/publications.ts'
import { nextCell, run } from '../../fixtures/sessions/notebook-cells.ts'
import { RStudioPage } from '../../fixtures/sessions/rstudio-page.ts'
import { siteConnection } from '../../fixtures/site.ts'
import { until } from '../../fixtures/until.ts'
import { openUniversity, signIn } from '../course/university.ts'
import { strictRun } from '../limits/server.ts'
import { notebookText } from '../notebooks/notebook-user.ts'
import { PACKAGES } from './packages.ts'

const ADDRESS = `https://${SITE}`
/** For browsers this is another site than Atelier, so they apply their strictest rules to cookies. */
const APPS = 'apps.example.org'
const APP_PORT = 8050
const CERTIFICATE = '/etc/ssl/certs/atelier.pem'
const FOLDER = '/srv/first'
const HOME = '/srv/atelier/homes/ada'
const LOCKED = 'An administrator has locked this user.'
/** Opens a WebSocket in the page of web-app.py, and resolves with the echo of a message. */
const ECHO = `new Promise((resolve, reject) => {
  window.socket = new WebSocket('/echo')
  socket.onopen = () => socket.send('hello')
  socket.onmessage = ({ data }) => resolve(data)
  socket.onerror = () => reject(new Error('The WebSocket has failed.'))
})`

const storage = await dataDirectory(t)
chmodSync(storage, 0o755)
const programs = join(import.meta.dirname, '../../fixtures/sessions')
const site = await installation(t, {
  names: ['node-1', 'node-2'],
  site: { server: 'node-1', certificate: CERTIFICATE },
  packages: {
    '/srv/app': join(programs, 'web-app.py'),
    '/srv/published': join(programs, 'published-app.py'),
  },
  transcript: 'setup-browser.txt',
  atHand: PACKAGES,
  shared: {
    '/srv/atelier': storage,
    [FOLDER]: dirname(await builtPackage(await dataDirectory(t))),
  },
})
const [first, second] = [site.server('node-1'), site.server('node-2')]
const [onFirst, onSecond] = [strictRun(first), strictRun(second)]
const install = `DEBIAN_FRONTEND=noninteractive apt-get install -y ${FOLDER}/*.deb`
const [realm] = await Promise.all([
  openUniversity(t, [first, second]),
  onFirst(install),
  onSecond(install),
])
await realm.addUser('grace', ['atelier-admins'])
for (const name of ['ada', 'bob', 'eve']) await realm.addUser(name, ['lab'])
await onFirst(`echo ${first.address} ${SITE} >> /etc/hosts && cat > secret`, CLIENT.secret)
await onFirst(
  `atelier setup --site ${SITE} --certificate self-signed --app-domain ${APPS} --homes ${dirname(HOME)} \\
    --issuer ${realm.issuer} --client-id ${CLIENT.id} --client-secret-file secret --groups lab \\
    --cluster --network ${first.address}/24 --site-file ${FOLDER}/site.atelier`,
)
await onSecond(`atelier setup --join ${FOLDER}/site.atelier`)

const ca = await onFirst(`cat ${CERTIFICATE}`)
const connection = siteConnection({ ca, address: first.address })
await signIn('grace', connection)
await onFirst('atelier node drain node-1 --user grace')
const adaApi = await signIn('ada', connection)
const jupyter = await adaApi.start('jupyterlab', 'Active', { name: 'thesis' })
const rSession = await adaApi.start('rstudio')
const browserOptions = {
  trustsAll: true,
  hosts: { [SITE]: first.address, [`*.${APPS}`]: first.address },
}
const { context: adaBrowser, page: home } = await openBrowser(t, browserOptions)
const { context: otherBrowser, page: other } = await openBrowser(t, browserOptions)
const lab = await adaBrowser.newPage()
const labSockets: PageSocket[] = []
lab.on('websocket', (socket) => labSockets.push(socket))
const rstudio = new RStudioPage(await adaBrowser.newPage())
let app: Page
let publicationUrl = ''

const asAda = (command: string, input?: string) =>
  onFirst(`runuser --login ada --command '${command}'`, input)
const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true })
const menu = (page: Page) => page.getByRole('button', { name: /: menu$/ })
const fetchStatus = (page: Page, path: string) =>
  page.evaluate<number>(`fetch('${path}', { cache: 'no-store' }).then(({ status }) => status)`)
const appReport = async (page: Page) => JSON.parse(await page.locator('body').innerText())

/** Opens an address in the second browser, which has no sign-in until this user signs in at Keycloak. */
async function arrive(name: string, url: string): Promise<void> {
  await other.goto('about:blank')
  await otherBrowser.clearCookies()
  await other.goto(url)
  await signInAtKeycloak(other, name)
}

/** Requests a page's host with curl, because Chromium accepts all certificates here. */
async function isCertified(page: Page): Promise<boolean> {
  const { origin, host } = new URL(page.url())
  return (await first.run(`curl --resolve ${host}:443:${first.address} ${origin}`)).code === 0
}

await t.test('open IDEs continue after their user has signed in again', async (t) => {
  t.strictSame([jupyter.node, rSession.node], ['node-2', 'node-2'])
  await asAda('cat > a.ipynb', notebookText(['', '']))
  await lab.goto(`${ADDRESS}${jupyter.url}lab/tree/a.ipynb`)
  await signInAtKeycloak(lab, 'ada')
  const cells = lab.locator('.jp-CodeCell .cm-content')
  await lab.getByText('| Idle').waitFor()
  await cells.first().click()
  await run(lab, 'kept = 41; print("before", kept)', 'before 41')
  await RStudioPage.open(rstudio.page, adaApi, rSession)
  await rstudio.value('kept <- 41')

  await home.goto(ADDRESS)
  await menu(home).click()
  await home.getByRole('menuitem', { name: 'Sign out', exact: true }).click()
  await button(home, 'Sign in').waitFor()
  await cells.nth(1).click()
  await lab.keyboard.type('after = kept + 1')
  await lab.keyboard.press('Control+s')
  await rstudio.enter('cat("meanwhile", kept, "\\n")')
  await button(rstudio.page, 'Sign in again').waitFor()

  const offer = lab.getByRole('link', { name: 'Sign in again' })
  const [tab] = await Promise.all([adaBrowser.waitForEvent('page'), offer.click()])
  await signInAtKeycloak(tab, 'ada')
  await menu(tab).waitFor()
  await tab.close()
  await offer.waitFor({ state: 'detached' })
  await until(async () => (await asAda('cat a.ipynb')).includes('after = kept + 1'))
  await cells.nth(1).press('End')
  await run(lab, '; print("after", after)', 'after 42')
  t.equal(await lab.locator('.jp-Dialog').count(), 0)
  await rstudio.untilOutput('meanwhile 41')
  t.equal(await rstudio.value('kept + 1'), '42')
})

await t.test('a web app of a session opens on its own domain, with WebSockets', async (t) => {
  await nextCell(lab)
  const command = `['python3', '/srv/app/web-app.py', '${APP_PORT}', 'of-ada']`
  await run(lab, `import subprocess; subprocess.Popen(${command})`, 'returncode')
  await home.goto(ADDRESS)
  await button(home, 'More actions for thesis').click()
  await home.getByRole('menuitem', { name: 'Web apps…' }).click()
  const link = home.getByRole('dialog').getByRole('link', { name: `Port ${APP_PORT}` })
  ;[app] = await Promise.all([adaBrowser.waitForEvent('page'), link.click()])
  await home.keyboard.press('Escape')
  await app.waitForURL(`https://${APP_PORT}--${jupyter.id}.${APPS}/`)
  t.match(await appReport(app), { mark: 'of-ada' })
  t.equal(await app.evaluate(ECHO), 'hello')
  t.ok(await isCertified(app))
})

await t.test("a published app opens on its own domain after its reader's sign-in", async (t) => {
  await asAda('mkdir board && cp /srv/published/*.py board/serve.py')
  const { url } = await publish(adaApi, {
    path: `${HOME}/board`,
    command: 'exec python3 serve.py',
    readers: ['@lab'],
  })
  publicationUrl = new URL(url, ADDRESS).href
  await arrive('bob', publicationUrl)
  await other.waitForURL(({ host, pathname }) => host.endsWith(`.${APPS}`) && pathname === '/')
  t.match(await appReport(other), { headers: { 'x-atelier-user': 'bob' } })
  t.ok(await isCertified(other))
})

await t.test('a lock ends the access of open tabs, and Keycloak cannot restore it', async (t) => {
  const published = await adaBrowser.newPage()
  await published.goto(publicationUrl)
  const statuses = async () => [
    await fetchStatus(lab, `${jupyter.url}api/status`),
    await fetchStatus(app, '/'),
    await fetchStatus(published, '/'),
  ]
  t.strictSame(await statuses(), [200, 200, 200])
  t.equal(await app.evaluate('socket.readyState'), WebSocket.OPEN)
  const openSockets = labSockets.filter((socket) => !socket.isClosed())
  t.match(openSockets.map((socket) => socket.url()).join(), '/api/kernels/')

  await arrive('grace', `${ADDRESS}/admin/users`)
  await other.getByRole('link', { name: 'ada', exact: true }).click()
  await button(other, 'Lock…').click()
  await button(other, 'Lock').click()
  await button(other, 'Unlock').waitFor()

  await until(async () => (await app.evaluate('socket.readyState')) === WebSocket.CLOSED)
  await until(() => openSockets.every((socket) => socket.isClosed()))
  await menu(home).waitFor({ state: 'detached' })
  await button(rstudio.page, 'Sign in again').waitFor()
  const offer = lab.getByRole('link', { name: 'Sign in again' })
  const [tab] = await Promise.all([adaBrowser.waitForEvent('page'), offer.click()])
  await signInAtKeycloak(tab, 'ada')
  await tab.getByRole('alert').getByText(LOCKED).waitFor()
  // The IDE gets the status that makes it wait for a sign-in. Apps look as if they did not exist.
  t.strictSame(await statuses(), [424, 404, 404])
})

await t.test(
  'a person is locked by name before the sign-in that creates the account',
  async (t) => {
    await arrive('grace', `${ADDRESS}/admin/users`)
    await button(other, 'Lock an account…').click()
    await other.getByLabel('User name').fill('eve')
    await button(other, 'Lock').click()
    await button(other, 'Unlock').waitFor()
    await t.rejects(signIn('eve', connection), { message: `403 ${LOCKED}` })
    t.not((await first.run('id eve')).code, 0, 'she gets no account')
  },
)

await t.test('a node retires on the page Cluster once its sessions have stopped', async (t) => {
  const row = other.getByRole('row', { name: 'node-2' })
  await other.goto(`${ADDRESS}/cluster`)
  await button(other, 'Undrain node-1').click()
  await button(other, 'Retire node-2').click()
  await button(other, 'Retire').click()
  await row.getByText(/It retires once it is empty, and still has \d sessions/).waitFor()
  await onFirst('atelier user lock ada --stop')
  await row.getByText('Retired', { exact: true }).waitFor()
  t.match(await onFirst('atelier node list --user grace'), /node-2 +retired/)
})
