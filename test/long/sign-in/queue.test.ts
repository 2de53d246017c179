import { randomBytes } from 'node:crypto'
import { EventEmitter, once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import type { SignInWait } from '../../../src/api/sign-in/sign-in-wait.ts'
import { json } from '../../browser/answers.ts'
import { checkPage } from '../../browser/scene-check.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { startTestCluster } from '../../fixtures/cluster.ts'
import {
  CLIENT,
  clientSecretFile,
  PlainBrowser,
  startIdentityProvider,
} from '../../fixtures/identity/identity-provider.ts'
import { begin, finish } from '../../fixtures/identity/openid-steps.ts'

const FAILURES_PER_MINUTE = 12
const CLASS_SIZE = 60

t.test('first sign-ins wait for their turn', async (t) => {
  const provider = await startIdentityProvider(t)
  const folder = await dataDirectory(t)
  const program = join(folder, 'create-account')
  const script = `until [ -e "${folder}/$1" ]; do sleep 0.1; done; exec useradd --create-home "$1"`
  writeFileSync(program, `#!/bin/sh\n${script}\n`, { mode: 0o755 })
  const letThrough = (name: string) => writeFileSync(join(folder, name), '')
  const newStudent = () => {
    const name = `t-${randomBytes(4).toString('hex')}`
    t.teardown(() => execa('userdel', ['--force', '--remove', name], { reject: false }))
    provider.users.set(name, { preferred_username: name, groups: ['students'] })
    return name
  }
  const { nodes } = await startTestCluster(t, {
    nodes: 2,
    settings: {
      auth: {
        method: 'openid',
        openid_issuer: provider.issuer,
        openid_client_id: CLIENT.id,
        openid_client_secret_file: await clientSecretFile(t),
        openid_scopes: ['openid', 'profile', 'groups'],
        required_group: 'students',
      },
      api: { sign_ins_per_minute: FAILURES_PER_MINUTE },
      launcher: { account_program: program },
    },
  })
  const [one = '', two = ''] = nodes.map(({ address }) => address)
  provider.register(one)
  const returnFromProvider = async (user: string) => {
    const browser = new PlainBrowser()
    return { browser, answer: await browser.signInAt(provider, await begin(browser, one), user) }
  }

  await t.test('another node continues the sign-in, once', async (t) => {
    const user = newStudent()
    const { browser, answer } = await returnFromProvider(user)
    const post = (url: string, body: object) =>
      browser.fetch(url, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify(body),
      })
    const query = new URL(answer).search.slice(1)
    let response = await post(`${one}/api/v1/sign-in/openid?queue=true`, { query })
    t.equal(response.status, 202)
    const { node, ticket } = (await response.json()) as SignInWait
    t.equal((await browser.fetch(`${one}/api/v1/me`)).status, 401)
    letThrough(user)
    const poll = () => post(`${two}/api/v1/sign-in/queue?node=${node}`, { ticket })
    while (response.status === 202) response = await poll()
    t.match(await (await browser.fetch(`${one}/api/v1/me`)).json(), { user })
    t.equal((await poll()).status, 410)
  })

  await t.test('a class behind one address does not count as failed sign-ins', async (t) => {
    const returned = []
    for (let index = 0; index < CLASS_SIZE; index++) {
      // Guests need no account, and are refused only after the provider has confirmed them.
      provider.users.set(`guest${index}`, { preferred_username: `guest${index}`, groups: [] })
      returned.push(await returnFromProvider(`guest${index}`))
    }
    const results = await Promise.all(
      returned.map(({ browser, answer }) => finish(browser, one, answer)),
    )
    t.strictSame([...new Set(results.map(({ code }) => code))], ['ACCOUNT_REFUSED'])
  })

  await t.test('the page shows the position, and then opens', async (t) => {
    const user = newStudent()
    const { page, screenshot } = await openBrowser(t)
    const checked = new EventEmitter()
    const isChecked = once(checked, 'done')
    let polls = 0
    await page.route('**/api/v1/sign-in/queue?*', async (route) => {
      if (++polls > 1) return isChecked.then(() => route.continue())
      const { ticket } = route.request().postDataJSON() as SignInWait
      return json(route, 202, { node: nodes[0]?.name, ticket, ahead: 41 })
    })
    await page.goto(`${one}/settings`)
    await page.locator('input[name=login]').fill(user)
    await page.keyboard.press('Enter')
    const complete = () => page.getByRole('status').getByText('You are number 42').waitFor()
    await complete()
    letThrough(user)
    await checkPage(t, { screenshot, page, name: 'sign-in-queue', complete })
    checked.emit('done')
    await page.getByRole('heading', { name: 'Settings', exact: true }).waitFor()
  })

  await t.test('the page signs in again if a restart has emptied the queue', async (t) => {
    const user = newStudent()
    const { page } = await openBrowser(t)
    let polls = 0
    await page.route('**/api/v1/sign-in/queue?*', (route) => {
      if (++polls === 1) return route.abort()
      if (polls > 2) return route.continue()
      letThrough(user)
      return route.continue({ postData: { ticket: 'of-the-previous-start' } })
    })
    await page.goto(`${one}/settings`)
    await page.locator('input[name=login]').fill(user)
    await page.keyboard.press('Enter')
    await page.getByRole('heading', { name: 'Settings', exact: true }).waitFor()
    t.ok(polls >= 2)
  })
})
