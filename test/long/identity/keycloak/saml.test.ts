import { chown, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import { ensureAccount } from '../../../../src/system/accounts/accounts.ts'
import { dataDirectory } from '../../../fixtures/atelier.ts'
import { openBrowser } from '../../../fixtures/browser.ts'
import { startTestCluster, type TestNode } from '../../../fixtures/cluster.ts'
import { makeAccount } from '../../../fixtures/identity/accounts.ts'
import { createRealm, signInAtKeycloak } from '../../../fixtures/identity/keycloak-realm.ts'
import { keyPair } from '../../../fixtures/identity/saml-provider.ts'
import { tcpRelay } from '../../../fixtures/network/tcp-relay.ts'
import { until } from '../../../fixtures/until.ts'

const USERS = 'CO:members:active'
const ADMINS = 'urn:mace:example.com:atelier#admins'

/** Writes a file that only root and the nodes can read. */
async function fileForNodes(t: Test, content: string): Promise<string> {
  const file = join(await dataDirectory(t), 'file')
  await writeFile(file, content, { mode: 0o640 })
  await chown(file, 0, (await ensureAccount('atelier', 'service')).account.gid)
  return file
}

t.test('users sign in at Keycloak by SAML', async (t) => {
  const realm = await createRealm()
  const [ada, eve] = [(await makeAccount(t)).name, (await makeAccount(t)).name]
  const many = Array.from({ length: 300 }, (_, at) => `urn:mace:example.com:project-${at}`)
  await realm.addUser(ada, [USERS, ADMINS])
  await realm.addUser(eve, many)
  // A balancer without sticky sessions, whose choice the test makes.
  const balancer = await tcpRelay(t, { to: { path: '/nowhere' } })
  const address = `http://127.0.0.1:${balancer.port}`
  const { nodes } = await startTestCluster(t, {
    nodes: 2,
    settings: {
      routing: { public_url: address },
      auth: {
        method: 'saml',
        saml_metadata_url: `${realm.issuer}/protocol/saml/descriptor`,
        saml_key_file: await fileForNodes(t, keyPair().key),
        saml_certificate_file: await fileForNodes(t, keyPair().certificate),
        required_group: USERS,
        admin_group: ADMINS,
      },
      limits: { [`@${USERS}`]: { sessions: 7 } },
    },
  })
  const [one, two] = nodes as [TestNode, TestNode]
  const leadTo = (node: TestNode) =>
    balancer.leadTo({ host: '127.0.0.1', port: Number(new URL(node.address).port) })
  const metadata = await fetch(`${one.address}/api/v1/sign-in/saml/metadata`)
  const clientId = await realm.addSamlClient(await metadata.text())
  const change = (attributes: object) => realm.changeClient(clientId, { attributes })
  await change({ 'saml.encrypt': 'false' })

  const browser = await openBrowser(t)
  const { page, context } = browser
  const menu = page.getByRole('button', { name: /: menu$/ })
  const alert = page.getByRole('alert')
  const get = async (path: string): Promise<unknown> =>
    (await context.request.get(`${one.address}/api/v1${path}`)).json()
  /** Begins at one node in a browser without cookies, and returns to the other node. */
  const signIn = async (user: string, path = '/') => {
    await page.goto('about:blank')
    await context.clearCookies()
    leadTo(one)
    await page.goto(address + path)
    await page.locator('input[name=username]').waitFor()
    leadTo(two)
    await signInAtKeycloak(page, user)
  }

  await t.test('from one node to another, and the response works only once', async (t) => {
    const sent = page.waitForRequest(`${address}/api/v1/sign-in/saml?queue=true`)
    await signIn(ada, '/settings')
    await menu.waitFor()
    t.equal(page.url(), `${address}/settings`)
    t.has(await get('/me'), { user: ada, role: 'administrator' })
    t.has(await get('/limits'), { sessions: { most: 7 } })
    await page.reload()
    await menu.waitFor()

    const request = await sent
    const { cookie = '' } = await request.allHeaders()
    const again = async (node: TestNode, headers: object) => {
      const response = await fetch(`${node.address}/api/v1/sign-in/saml`, {
        method: 'POST',
        headers: { 'content-type': 'application/json', ...headers },
        body: request.postData() ?? '',
      })
      return `${response.status} ${await response.text()}`
    }
    for (const node of nodes) t.match(await again(node, { cookie }), /^401 .*already used/)
    t.match(await again(one, {}), /^401 .*another browser/)
    t.match(await again(one, { cookie, origin: 'http://localhost' }), /^403 .*FOREIGN_ORIGIN/)
  })

  await t.test('after signing out, Keycloak asks for the password again', async () => {
    await menu.click()
    await page.getByRole('menuitem', { name: 'Sign out', exact: true }).click()
    await page.getByRole('button', { name: 'Sign in', exact: true }).click()
    await page.locator('input[name=password]').waitFor()
  })

  await t.test('a link at Keycloak leads into Atelier', async () => {
    await change({ saml_idp_initiated_sso_url_name: 'atelier' })
    await page.goto(`${realm.issuer}/protocol/saml/clients/atelier`, { waitUntil: 'commit' })
    await menu.waitFor()
  })

  await t.test('users with 300 groups need the required one', async () => {
    await signIn(eve)
    await alert.getByText(`Only members of the group ${USERS}`).waitFor()
    await browser.screenshot(page, 'saml-refused')
    await realm.join(eve, USERS)
    await signIn(eve)
    await menu.waitFor()
    await until(async () => ((await get('/me')) as { user?: string }).user === eve)
  })

  await t.test('after Keycloak has changed to a new certificate', async () => {
    const [{ parentId }] = await realm.admin<[{ parentId: string }]>(
      'GET',
      '/components?name=rsa-generated',
    )
    await realm.admin('POST', '/components', {
      name: 'next',
      parentId,
      providerId: 'rsa-generated',
      providerType: 'org.keycloak.keys.KeyProvider',
      config: { priority: ['1000'] },
    })
    await signIn(ada)
    await menu.waitFor()
  })

  await t.test('unsigned responses are refused', async () => {
    await change({ 'saml.server.signature': 'false', 'saml.assertion.signature': 'false' })
    await signIn(ada)
    await alert.getByText('is not signed with a certificate from its metadata').waitFor()
    await change({ 'saml.server.signature': 'true' })
  })

  await t.test('a new user with the name of a deleted one is refused', async () => {
    await realm.deleteUser(ada)
    await realm.addUser(ada, [USERS])
    await signIn(ada)
    await alert.getByText('belongs to another identity').waitFor()
  })

  await t.test('a transient NameID is refused with what to configure', async () => {
    await change({ saml_name_id_format: 'transient', saml_force_name_id_format: 'true' })
    await signIn(eve)
    await alert.getByText('auth.saml_subject_attribute').waitFor()
  })

  await t.test('with an encrypted assertion', async () => {
    await change({
      saml_name_id_format: 'persistent',
      'saml.encrypt': 'true',
      // The library cannot decrypt keys that Keycloak encrypts with its default algorithm.
      'saml.encryption.keyAlgorithm': 'http://www.w3.org/2001/04/xmlenc#rsa-oaep-mgf1p',
      'saml.encryption.digestMethod': 'http://www.w3.org/2000/09/xmldsig#sha1',
    })
    await signIn(eve)
    await menu.waitFor()
  })
})
