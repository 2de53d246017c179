import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import { SamlProvider } from '../../../../src/auth/saml/provider.ts'
import { loadConfig } from '../../../../src/config/load.ts'
import { ApiUser } from '../../../fixtures/api.ts'
import { BUILT_PROGRAM, startTestCluster, type TestNode } from '../../../fixtures/cluster.ts'
import { makeAccount } from '../../../fixtures/identity/accounts.ts'
import {
  CLIENT,
  clientSecretFile,
  PlainBrowser,
} from '../../../fixtures/identity/identity-provider.ts'
import { createRealm, postToKeycloak } from '../../../fixtures/identity/keycloak-realm.ts'
import { begin, finish } from '../../../fixtures/identity/openid-steps.ts'
import { newToken, statusEverywhere, untilStatus } from '../../../fixtures/identity/user-access.ts'
import { tcpRelay } from '../../../fixtures/network/tcp-relay.ts'
import { until } from '../../../fixtures/until.ts'

t.test('credentials stay with their person while identities change at Keycloak', async (t) => {
  const realm = await createRealm({ revokeRefreshToken: true, editUsernameAllowed: true })
  // Keycloak names itself after the address of each request, so the relay gives it a second issuer.
  const { port, pathname } = new URL(realm.issuer)
  const relay = await tcpRelay(t, { to: { host: '127.0.0.1', port: Number(port) } })
  const issuer = `http://localhost:${relay.port}${pathname}`
  const { nodes } = await startTestCluster(t, {
    nodes: 1,
    settings: {
      auth: {
        method: 'openid',
        openid_issuer: issuer,
        openid_client_id: CLIENT.id,
        openid_client_secret_file: await clientSecretFile(t),
        openid_scopes: ['openid', 'profile', 'offline_access'],
        openid_renew_seconds: 1,
      },
      api: { sign_ins_per_minute: 1000, requests_per_minute: 100_000 },
    },
  })
  const [node] = nodes as [TestNode]
  let { address } = node
  await realm.addOpenIdClient(address)
  const file = join(node.directory, 'atelier.toml')
  const asRoot = async (...args: string[]) => {
    const where = ['--config', file, '--set', `server.port=${new URL(address).port}`]
    const options = { extendEnv: false, reject: false, all: true } as const
    return (await execa(process.execPath, [BUILT_PROGRAM, ...args, ...where], options)).all
  }
  const attempt = async (name: string) => {
    const browser = new PlainBrowser()
    const answer = await postToKeycloak(browser, await begin(browser, address), name)
    return { ...(await finish(browser, address, answer)), cookie: browser.cookie }
  }
  const hire = async () => {
    const { name } = await makeAccount(t)
    await realm.addUser(name)
    const { cookie } = await attempt(name)
    return { name, token: await newToken(new ApiUser({ address, cookie })) }
  }
  const userOf = async (headers: Readonly<Record<string, string>>) =>
    ((await (await fetch(`${address}/api/v1/me`, { headers })).json()) as { user?: string }).user
  const logged = (msg: RegExp) => until(() => node.log().find((line) => msg.test(line.msg)))

  const ada = await hire()

  await t.test('a lost answer with the next refresh token ends no access', async (t) => {
    relay.trap(/grant_type=refresh_token/, 'after', () => relay.reset())
    const line = await logged(/may have left the identity provider/)
    t.comment(`Keycloak says: ${String(line['reason'])}`)
    t.equal(await userOf(ada.token), ada.name)
    t.match(await asRoot('user', 'show', ada.name), /Warning +The user may have left/)
  })

  await t.test('a renamed person is refused until an administrator decides', async (t) => {
    const { name, token } = await hire()
    const { name: renamed } = await makeAccount(t)
    await realm.rename(name, renamed)
    await untilStatus([address], token, 403)
    t.match(await attempt(renamed), { status: 403, message: `user rename ${name} ${renamed}` })
    t.match(await asRoot('user', 'rename', name, renamed), /another uid.*--keep-account/s)
    await asRoot('user', 'rename', name, renamed, '--keep-account')
    t.equal(await userOf({ cookie: (await attempt(renamed)).cookie }), name)
    t.equal(await userOf(token), name)

    const moved = `${name}-m`
    await realm.rename(renamed, moved)
    await execa('usermod', ['--login', moved, name])
    try {
      t.equal(await asRoot('user', 'rename', name, moved), `${name}  renamed to ${moved}`)
      t.equal(await userOf({ cookie: (await attempt(moved)).cookie }), moved)
      await until(async () => (await userOf(token)) === moved)
    } finally {
      await execa('usermod', ['--login', name, moved])
    }
  })

  await t.test(
    'after a change of issuer, a rebind gives nobody the access of another',
    async (t) => {
      const [locked, left, replaced] = [await hire(), await hire(), await hire()]
      await asRoot('user', 'lock', locked.name)
      await realm.setEnabled(left.name, false)
      await untilStatus([address], left.token, 403)
      await writeFile(file, (await readFile(file, 'utf8')).replace(issuer, realm.issuer))
      await node.stop()
      await node.start()
      address = node.address
      await realm.changeClient(CLIENT.id, { redirectUris: [`${address}/sign-in`] })
      await logged(/the issuer has changed/)
      t.match(
        await asRoot('doctor', '--only', 'confirmations'),
        /auth\.openid_issuer\s+has\s+changed/,
      )

      const rebound = await asRoot('user', 'rebind', '--all')
      t.match(rebound, `${locked.name}  skipped: locked`)
      t.match(rebound, `${left.name}  skipped: denied`)
      for (const { name } of [left, replaced]) {
        await realm.deleteUser(name)
        await realm.addUser(name)
      }
      t.match(await attempt(left.name), { status: 403, message: /another identity/ })
      t.match(await attempt(replaced.name), { status: 204 })
      t.strictSame(await statusEverywhere([address], replaced.token), [401])
      t.match(await attempt(ada.name), { status: 204 })
      t.equal(await userOf(ada.token), ada.name, 'the same subject keeps its token')

      const { name: disguise } = await makeAccount(t)
      await realm.rename(locked.name, disguise)
      t.match(await attempt(disguise), { status: 403, message: /has locked this user/ })
    },
  )
})

t.test('without a key for SAML, Keycloak must not require signed requests', async (t) => {
  const realm = await createRealm()
  const settings = [
    'auth.method=saml',
    `auth.saml_metadata_url=${realm.issuer}/protocol/saml/descriptor`,
    'routing.public_url=http://127.0.0.1:1',
  ]
  const config = loadConfig({ settings, dataDirectory: '/nowhere' })
  const provider = new SamlProvider({ live: { config } })
  const clientId = await realm.addSamlClient(await provider.ownMetadata())
  const page = () => provider.begin('_request', { mayChange: false })
  t.match(await (await fetch(await page())).text(), 'Invalid requester')
  await realm.changeClient(clientId, { attributes: { 'saml.client.signature': 'false' } })
  await realm.addUser('ada')
  const form = await postToKeycloak(new PlainBrowser(), await page(), 'ada')
  const response = /name="SAMLResponse" value="([^"]+)"/.exec(form)?.[1] ?? ''
  t.match(await provider.finish('_request', response), { issuer: realm.issuer })
})
