import { execa } from 'execa'
import type { Page } from 'playwright-core'
import t, { type Test } from 'tap'
import { ApiUser } from '../../../fixtures/api.ts'
import { dataDirectory } from '../../../fixtures/atelier.ts'
import { openBrowser } from '../../../fixtures/browser.ts'
import { axeViolations, overflowOf } from '../../../fixtures/clients/axe.ts'
import { startTestCluster } from '../../../fixtures/cluster.ts'
import { makeAccount } from '../../../fixtures/identity/accounts.ts'
import { CLIENT, clientSecretFile } from '../../../fixtures/identity/identity-provider.ts'
import { createRealm, signInAtKeycloak } from '../../../fixtures/identity/keycloak-realm.ts'
import {
  newToken,
  openAt,
  statusEverywhere,
  untilStatus,
} from '../../../fixtures/identity/user-access.ts'
import { JobScripts } from '../../../fixtures/jobs/jobs.ts'
import { startBalancer } from '../../../fixtures/network/balancers.ts'
import { placePlainIde } from '../../../fixtures/sessions/plain-ide.ts'
import { until, WAIT_LIMIT_MS } from '../../../fixtures/until.ts'

/** Starts two nodes behind nginx, and a realm as the manual describes it. */
async function startSite(t: Test, isOffline: boolean, renewSeconds: number) {
  const realm = await createRealm()
  const place = await dataDirectory(t)
  const { nodes, db } = await startTestCluster(t, {
    nodes: 2,
    settings: {
      auth: {
        method: 'openid',
        openid_issuer: realm.issuer,
        openid_client_id: CLIENT.id,
        openid_client_secret_file: await clientSecretFile(t),
        ...(!isOffline && { openid_offline_access: false }),
        openid_renew_seconds: renewSeconds,
        required_group: 'workbench',
        admin_group: 'atelier-admins',
      },
      ides: { directory: await placePlainIde(place) },
      api: { requests_per_minute: 100_000 },
    },
  })
  const addresses = nodes.map(({ address }) => address)
  const [one = '', two = ''] = addresses.map((address) => new URL(address).host)
  const address = await startBalancer(t, 'nginx', [one, two], { isPatient: true })
  await realm.addOpenIdClient(address)
  await realm.changeClient(CLIENT.id, {
    attributes: {
      'backchannel.logout.url': `${address}/api/v1/sign-in/openid/back-channel-logout`,
      'backchannel.logout.session.required': 'true',
    },
  })
  const browser = await openBrowser(t)
  const script = await (await JobScripts.in(place)).write('report.sh', 'true')

  /** Opens Atelier in a new browser, and fills in Keycloak's form. */
  const visit = async (name: string): Promise<Page> => {
    const page = await (await browser.context.browser()?.newContext())?.newPage()
    if (page === undefined) throw new Error('there is no browser')
    page.setDefaultTimeout(WAIT_LIMIT_MS)
    await page.goto(`${address}/schedules`)
    await signInAtKeycloak(page, name)
    return page
  }
  const enter = async (name: string) => {
    const page = await visit(name)
    await menuOf(page).waitFor()
    const cookies = await page.context().cookies(address)
    const cookie = cookies.map((each) => `${each.name}=${each.value}`).join('; ')
    const user = new ApiUser({ address, cookie })
    const token = await newToken(user)
    await untilStatus(addresses, token, 200)
    return { name, page, user, token, cookie: { cookie } }
  }
  /** Creates a person with an account, who signs in and creates a token. */
  const hire = async (...groups: string[]) => {
    const { name } = await makeAccount(t)
    await realm.addUser(name, ['workbench', ...groups])
    return enter(name)
  }
  const schedule = async (user: ApiUser) => {
    const wanted = { cron: '0 4 29 2 *', timeZone: 'UTC', request: { script } }
    return (await user.request<{ id: string }>('POST', '/api/v1/schedules', wanted)).body.id
  }
  /** Lets the time of a schedule come, and returns its problem; null if it has started its job. */
  const tick = async (id: string) => {
    await db.query(
      `update atelier.schedules set next_at = date_trunc('second', now()) where id = $1`,
      [id],
    )
    const done = 'select last_problem from atelier.schedules where id = $1 and next_at > now()'
    return (await until(async () => (await db.query(done, [id]))[0]))['last_problem'] as
      | string
      | null
  }
  const rowOf = async (name: string) =>
    (await db.query('select * from atelier.users where user_name = $1', [name]))[0] ?? {}
  const renewNow = (name: string) =>
    db.query(`update atelier.users set renewal_tried_at = '-infinity' where user_name = $1`, [name])
  return { realm, addresses, address, browser, visit, enter, hire, schedule, tick, rowOf, renewNow }
}

const menuOf = (page: Page) => page.getByRole('button', { name: /: menu$/ })

async function signOut(page: Page): Promise<void> {
  await menuOf(page).click()
  await page.getByRole('menuitem', { name: 'Sign out', exact: true }).click()
  await page.getByRole('button', { name: 'Sign in', exact: true }).waitFor()
}

t.test('by default, Atelier follows Keycloak while users are away', async (t) => {
  const site = await startSite(t, true, 1)
  const { realm, addresses, address, browser, hire, schedule, tick, rowOf } = site

  await t.test('users sign in although Keycloak refuses them offline_access', async (t) => {
    const { name } = await makeAccount(t)
    const mappings = `/users/${await realm.addUser(name, ['workbench'])}/role-mappings/realm`
    await realm.admin('DELETE', mappings, await realm.admin<object[]>('GET', mappings))
    const page = await site.visit(name)
    await menuOf(page).waitFor()
    t.ok((await rowOf(name))['refresh_sign_in'], 'the user lacks the role')

    type Scope = { id: string; name: string }
    const [client] = await realm.admin<Scope[]>('GET', `/clients?clientId=${CLIENT.id}`)
    const scopes = `/clients/${client?.id}/optional-client-scopes`
    const offline = (await realm.admin<Scope[]>('GET', scopes)).find(
      (scope) => scope.name === 'offline_access',
    )
    await realm.admin('DELETE', `${scopes}/${offline?.id}`)
    t.teardown(() => realm.admin('PUT', `${scopes}/${offline?.id}`))
    t.ok((await rowOf((await hire()).name))['refresh_sign_in'], 'the client lacks the scope')
  })

  await t.test('schedules run after a sign-out, and stop when the user is disabled', async (t) => {
    const { name, page, user, token } = await hire()
    const id = await schedule(user)
    await signOut(page)
    const signedOutAt = Date.now()
    await until(async () => Number((await rowOf(name))['confirmed_at']) > signedOutAt)
    t.equal(await tick(id), null)

    await realm.setEnabled(name, false)
    await untilStatus(addresses, token, 403)
    t.match(await tick(id), /identity provider has ended the access/)
    await page.context().close()
  })

  await t.test('a user who leaves a group loses its role, and then all access', async (t) => {
    const { name, page, user, token } = await hire('atelier-admins')
    await realm.leave(name, 'atelier-admins')
    await until(async () => (await user.request('GET', '/api/v1/users')).status === 403)
    await realm.leave(name, 'workbench')
    await untilStatus(addresses, token, 403)
    // With offline_access, Keycloak keeps no session for the browser.
    await signInAtKeycloak(page, name)
    const reason = page.getByRole('alert').getByText('Only members of the group workbench')
    await t.resolves(reason.waitFor(), 'the open page says why')
    await page.context().close()
  })

  const boss = await hire('atelier-admins')
  const openUser = async (name: string) => {
    await boss.page.goto(`${address}/admin/users`)
    await boss.page.getByRole('link', { name, exact: true }).click()
    await boss.page.getByRole('region', { name: 'API tokens' }).waitFor()
  }
  const look = async (t: Test, what: string) => {
    for (const [colorScheme, width] of [
      ['light', 1280],
      ['dark', 360],
    ] as const) {
      await boss.page.emulateMedia({ colorScheme, reducedMotion: 'reduce' })
      await boss.page.setViewportSize({ width, height: 800 })
      t.equal(await overflowOf(boss.page), 0, `${what} at ${width} px`)
      t.strictSame(await axeViolations(boss.page), [], `${what} in ${colorScheme}`)
      await browser.screenshot(boss.page, `${what}-${colorScheme}`)
    }
  }

  await t.test('an administrator locks a user on the page Users, and stops the work', async (t) => {
    const { name, page, user, token } = await hire()
    await schedule(user)
    const session = await user.start('jupyterlab')
    const open = await Promise.all(addresses.map((each) => openAt(t, user.at(each), session.url)))
    await boss.page.goto(`${address}/admin/users`)
    await boss.page.getByRole('row', { name }).waitFor()
    await look(t, 'users')
    await openUser(name)
    await look(t, 'user')
    await boss.page.getByRole('button', { name: 'Lock…' }).click()
    const dialog = boss.page.getByRole('dialog')
    await dialog.getByLabel('Reason').fill('Has left.')
    await dialog.getByLabel('Also stop 1 session and 0 jobs').check()
    await look(t, 'user-lock')
    const began = performance.now()
    await dialog.getByRole('button', { name: 'Lock', exact: true }).click()
    await Promise.all(open.flatMap(({ ended }) => ended))
    await untilStatus(addresses, token, 401)
    t.comment(`all access ended ${Math.round(performance.now() - began)} ms after the click`)
    await page.getByRole('heading', { name: 'Schedules' }).waitFor({ state: 'detached' })
    await boss.page.getByRole('region', { name: 'Sessions' }).getByText('None.').waitFor()
    await page.context().close()
    const again = await site.visit(name)
    await again.getByRole('alert').getByText('An administrator has locked this user.').waitFor()
    await again.context().close()
  })

  await t.test(
    "a new person with a leaver's name gets it only from an administrator",
    async (t) => {
      const { name, page, user, token, cookie } = await hire()
      await schedule(user)
      await page.context().close()
      await realm.deleteUser(name)
      await realm.addUser(name, ['workbench', 'atelier-admins'])
      const newcomer = await site.visit(name)
      await newcomer.getByRole('alert').getByText('belongs to another identity').waitFor()
      await untilStatus(addresses, token, 403)

      await openUser(name)
      await boss.page.getByRole('button', { name: 'Reassign user name…' }).click()
      await look(t, 'user-reassign')
      await boss.page.getByRole('dialog').getByRole('button', { name: 'Reassign' }).click()
      const warning = boss.page.getByRole('alert').filter({ hasText: /home directory \/\S+ stays/ })
      await warning.getByRole('button').click()
      await boss.page.getByRole('region', { name: 'Schedules' }).getByText('None.').waitFor()
      await newcomer.context().close()
      const early = await site.visit(name)
      await early.getByRole('alert').getByText('files of an earlier user').waitFor()
      await early.context().close()
      await execa('sh', ['-c', `find ~${name} -mindepth 1 -delete`])
      const successor = await site.enter(name)
      await successor.page.getByRole('heading', { name: 'Run a job on a schedule' }).waitFor()
      t.strictSame(await statusEverywhere(addresses, cookie), [401, 401])
      t.strictSame(await statusEverywhere(addresses, token), [401, 401])
    },
  )
})

t.test("without offline_access, Atelier follows the user's session at Keycloak", async (t) => {
  // Only the sign-out causes a renewal. If another one overlapped it, the refusal would count as that of a used token.
  const site = await startSite(t, false, 3600)
  const { realm, addresses, browser, hire, schedule, tick, rowOf, renewNow } = site

  await t.test('Keycloak signs a user out of Atelier', async (t) => {
    const { name, page, cookie, token } = await hire()
    await realm.logOut(name)
    await untilStatus(addresses, cookie, 401)
    await page.locator('input[name=username]').waitFor()
    await untilStatus(addresses, token, 403)
    await signInAtKeycloak(page, name)
    await t.resolves(untilStatus(addresses, token, 200), 'tokens work again after the next sign-in')
    await page.context().close()
  })

  await t.test('a user with 300 groups signs out there too, and schedules run on', async (t) => {
    const groups = Array.from({ length: 300 }, (_, at) => `a-project-of-the-institute-${at}`)
    const { name, page, user } = await hire(...groups)
    const id = await schedule(user)
    await page.reload()
    await page
      .getByRole('note')
      .getByText(/Your schedules and API tokens stop at/)
      .waitFor()
    await browser.screenshot(page, 'schedules-stop')
    await signOut(page)
    await page.getByRole('button', { name: 'Sign in', exact: true }).click()
    await page.locator('input[name=username]').waitFor()
    t.has(await rowOf(name), { refresh_token: null, denied_at: null })
    t.equal(await tick(id), null)
    await page.context().close()
  })

  await t.test('the end of the session at Keycloak ends no access', async (t) => {
    await realm.change({ ssoSessionMaxLifespan: 30 })
    const { name, token } = await hire()
    await until(async () => Number((await rowOf(name))['refresh_ends_at']) < Date.now())
    await until(async () => {
      await renewNow(name)
      return (await rowOf(name))['refresh_token'] === null
    })
    t.strictSame(await statusEverywhere(addresses, token), [200, 200])
  })
})
