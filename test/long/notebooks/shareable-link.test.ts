import { chmod } from 'node:fs/promises'
import type { Page } from 'playwright-core'
import t from 'tap'
import type { SessionResponse } from '../../fixtures/api.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { makeAccount, runAs } from '../../fixtures/identity/accounts.ts'
import { signInByPassword } from '../../fixtures/identity/sign-in.ts'
import { until } from '../../fixtures/until.ts'
import { startNotebookUser } from './notebook-user.ts'

const NAME = 'Größe #1 100% a%20b?.txt'

const base = await dataDirectory(t)
await chmod(base, 0o777)
const TEAM = `${base}/teams/lab`
const OUTSIDE = `${base}/R&D #2 ü 5%/-`
const ada = await startNotebookUser(t, [`teams.directory="${base}/teams"`])
const { address } = ada.atelier
const account = await makeAccount(t)
const ben = await signInByPassword(address, account)
const visitor = await openBrowser(t)
const { page } = visitor

await ada.user.request('POST', '/api/v1/teams', { name: 'lab' })
await until(() =>
  ada.write(`${TEAM}/plan.txt`, 'of the team').then(
    () => true,
    () => false,
  ),
)
await ada.write(`study/${NAME}`, 'of Ada')
await ada.write(`${OUTSIDE}/${NAME}`, 'of everyone')
await ada.write(`${OUTSIDE}/private.txt`, 'private')
await ada.shell(`chmod -R a+rX '${base}'/R*; chmod 600 '${OUTSIDE}/private.txt'`)
const script = 'cd "$0" && mkdir study && echo "of Ben" >"study/$1"'
await runAs(account, ['sh', '-c', script, account.home, NAME])
await ada.browser.context.grantPermissions(['clipboard-read'])
const inStudy = await ada.user.start('jupyterlab', 'Active', { folder: `${ada.home}/study` })

t.afterEach(async (t) => {
  if (!t.passing()) await visitor.showFailure(t.name)
})

/** Returns the link that Ada copies for an entry of the folder that this page of her session shows. */
async function copyLink({ url }: SessionResponse, name: string, below = ''): Promise<string> {
  const tab = await ada.browser.context.newPage()
  await tab.goto(address + url + below)
  await tab.locator('.jp-DirListing-item', { hasText: name }).click({ button: 'right' })
  await tab.getByRole('menuitem', { name: 'Copy Shareable Link' }).click()
  const link = await tab.evaluate<string>('navigator.clipboard.readText()')
  await tab.close()
  return link
}

/** Waits until JupyterLab shows this text, and returns the id of its session. */
async function sessionThatShows(text: string, tab: Page = page): Promise<string | undefined> {
  await tab.locator('.jp-FileEditor:visible').getByText(text).waitFor()
  return new URL(tab.url()).pathname.split('/')[2]
}

const start = () => page.getByRole('button', { name: 'Start JupyterLab' }).click()
const problem = (text: string) => page.getByRole('alert').getByText(text).waitFor()

let inHome: string | undefined

t.test("a link into the home opens the visitor's own file, after the sign-in", async (t) => {
  const link = await copyLink(inStudy, NAME)
  t.equal(link, `${address}/user-redirect/lab/tree/study/${encodeURIComponent(NAME)}`)
  await page.goto(link)
  await page.getByLabel('User name').fill(account.name)
  await page.getByLabel('Password', { exact: true }).fill(account.password)
  await page.keyboard.press('Enter')
  await start()
  inHome = await sessionThatShows('of Ben')

  const tab = await visitor.context.newPage()
  await tab.goto(link.replace('/user-redirect/lab/', '/hub/user-redirect/doc/'))
  t.equal(await sessionThatShows('of Ben', tab), inHome, 'a second tab uses the running session')
  await tab.close()
})

t.test("a link to a team's file works for members", async (t) => {
  const link = await copyLink(inStudy, 'plan.txt', `lab/workspaces/${inStudy.id}/tree/teams/lab`)
  await page.goto(link)
  await problem(`${account.home}/teams/lab/plan.txt does not exist`)

  await ada.user.request('PUT', `/api/v1/teams/lab/members/${account.name}`, { role: 'reader' })
  await page.getByRole('button', { name: 'Try again' }).click()
  await start()
  const inTeam = await sessionThatShows('of the team')
  t.match((await ben.request('GET', `/api/v1/sessions/${inTeam}`)).body, { folder: TEAM })
  await ben.request('DELETE', `/api/v1/sessions/${inTeam}`)
  await ben.untilState(inTeam ?? '', 'Stopped')

  await page.goto(`${address}/user-redirect/in${TEAM}/-/lab/tree/plan.txt`)
  t.equal(await sessionThatShows('of the team'), inHome, 'once the home has the link to the team')
})

t.test('a link from a folder outside the home opens the same file', async (t) => {
  const session = await ada.user.start('jupyterlab', 'Active', { folder: OUTSIDE })
  await page.goto(await copyLink(session, 'private.txt'))
  await problem(`You are not allowed to read ${OUTSIDE}/private.txt.`)
  await visitor.screenshot(page, 'file-link-refused')

  await page.goto(await copyLink(session, NAME))
  await start()
  t.not(await sessionThatShows('of everyone'), inHome)
})

t.test('a link opens a folder, and never leaves its root', async (t) => {
  await page.goto(`${address}/user-redirect/tree/study`)
  await page.locator('.jp-DirListing-item', { hasText: NAME }).waitFor()
  await page.goto(`${address}/user-redirect/lab/tree/..%2F..%2F..%2F..%2Fapi%2Fstatus`)
  await page.getByRole('heading', { name: 'This link cannot be opened' }).waitFor()
  const { body } = await ben.request<{ items: unknown[] }>('GET', '/api/v1/sessions')
  t.equal(body.items.length, 3, 'each click on the button has started one session')
})
