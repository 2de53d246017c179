import t from 'tap'
import { openBrowser } from '../../../fixtures/browser.ts'
import { startTestCluster } from '../../../fixtures/cluster.ts'
import { makeAccount } from '../../../fixtures/identity/accounts.ts'
import { CLIENT, clientSecretFile } from '../../../fixtures/identity/identity-provider.ts'
import { createRealm, signInAtKeycloak } from '../../../fixtures/identity/keycloak-realm.ts'
import { startBalancer } from '../../../fixtures/network/balancers.ts'

t.test('users sign in at Keycloak by OpenID Connect', async (t) => {
  const realm = await createRealm()
  const [ada, eve] = [(await makeAccount(t)).name, (await makeAccount(t)).name]
  await realm.addUser(ada, ['workbench', 'atelier-admins'])
  await realm.addUser(eve)
  const { nodes } = await startTestCluster(t, {
    nodes: 2,
    settings: {
      auth: {
        method: 'openid',
        openid_issuer: realm.issuer,
        openid_client_id: CLIENT.id,
        openid_client_secret_file: await clientSecretFile(t),
        required_group: 'workbench',
        admin_group: 'atelier-admins',
      },
    },
  })
  const [one = '', two = ''] = nodes.map(({ address }) => new URL(address).host)
  const address = await startBalancer(t, 'nginx', [one, two], { isPatient: true })
  await realm.addOpenIdClient(address)
  const { page, context } = await openBrowser(t)
  const menu = page.getByRole('button', { name: /: menu$/ })

  await t.test('and both nodes know them, with the role of their groups', async (t) => {
    await page.goto(`${address}/settings`)
    await signInAtKeycloak(page, ada)
    await menu.waitFor()
    t.equal(page.url(), `${address}/settings`)
    for (const node of nodes) {
      const me = await context.request.get(`${node.address}/api/v1/me`)
      t.has(await me.json(), { user: ada, role: 'administrator' })
    }
  })

  await t.test('signing out also ends the sign-in at Keycloak', async () => {
    await menu.click()
    await page.getByRole('menuitem', { name: 'Sign out', exact: true }).click()
    await page.getByRole('button', { name: 'Sign in', exact: true }).click()
    await page.locator('input[name=username]').waitFor()
  })

  await t.test('users get access when they join the required group', async () => {
    await signInAtKeycloak(page, eve)
    await page.getByRole('alert').getByText('Only members of the group workbench').waitFor()
    await realm.join(eve, 'workbench')
    await page.getByRole('button', { name: 'Try again' }).click()
    // With offline_access, Keycloak keeps no session for the browser.
    await signInAtKeycloak(page, eve)
    await menu.waitFor()
  })
})
