import { join } from 'node:path'
import t from 'tap'
import { ApiUser } from '../../fixtures/api.ts'
import { startTestCluster } from '../../fixtures/cluster.ts'
import { makeAccount } from '../../fixtures/identity/accounts.ts'
import {
  CLIENT,
  clientSecretFile,
  startIdentityProvider,
} from '../../fixtures/identity/identity-provider.ts'
import { signIn } from '../../fixtures/identity/openid-steps.ts'
import { publish, visit, writeFiles } from '../../fixtures/publications.ts'
import { findAccount } from '../../../src/system/accounts/accounts.ts'
import { until } from '../../fixtures/until.ts'

const ALLOWED = /^\/(?:me$|publications(?:\/\{id\})?$|site|sign-|health|openapi)/

t.test('a group of the identity provider can only read', async (t) => {
  const provider = await startIdentityProvider(t)
  const [ann, bob] = [await makeAccount(t), await makeAccount(t)]
  const name = `board-${process.pid}`
  provider.users
    .set('ann', { preferred_username: ann.name, groups: ['staff', 'admins'] })
    .set('bob', { preferred_username: bob.name, groups: ['company'] })
    .set('eva', { preferred_username: name, groups: ['company', 'finance'] })
    .set('out', { preferred_username: 'outsider', groups: ['finance'] })
  const auth = {
    method: 'openid',
    openid_issuer: provider.issuer,
    openid_client_id: CLIENT.id,
    openid_client_secret_file: await clientSecretFile(t),
    openid_scopes: ['openid', 'profile', 'groups'],
    required_group: 'staff',
    admin_group: 'admins',
    reader_group: 'company',
  }
  const cluster = await startTestCluster(t, {
    nodes: 1,
    settings: { auth, api: { sign_ins_per_minute: 1000 } },
  })
  const address = cluster.nodes[0]?.address ?? ''
  provider.register(address)
  const signInAs = async (login: string) =>
    new ApiUser({ address, cookie: (await signIn(provider, address, login)).browser.cookie })
  const [owner, reader, withAccount] = [
    await signInAs('ann'),
    await signInAs('eva'),
    await signInAs('bob'),
  ]
  const path = join(await writeFiles(ann.home, { 'sales.html': 'January' }, ann), 'sales.html')
  const { url } = await publish(owner, { path, readers: ['@finance'] })

  await t.test('its members open what is published for them, and get no account', async (t) => {
    t.match((await visit(reader, url)).body, /January$/)
    t.equal((await visit(withAccount, url)).status, 404)
    t.match((await reader.request('GET', '/api/v1/me')).body, { user: name, onlyReads: true })
    t.equal(await findAccount(name), undefined)
    t.not((await signIn(provider, address, 'out')).result.status, 204)
  })

  await t.test(
    'every other route refuses them, even if the server has an account of that name',
    async (t) => {
      const { body } = await owner.request<{ paths: Record<string, object> }>(
        'GET',
        '/api/v1/openapi.json',
      )
      const answered = []
      for (const [route, methods] of Object.entries(body.paths))
        for (const [method, { security }] of Object.entries(methods)) {
          const plain = route.replace('/api/v1', '')
          if (
            security?.length === 0 ||
            (ALLOWED.test(plain) && (method === 'get' || plain.startsWith('/si')))
          )
            continue
          const response = await withAccount.request<{ error?: { code: string } }>(
            method.toUpperCase(),
            `/api/v1${plain.replaceAll(/\{\w+\}/g, '1')}`,
            method === 'get' ? undefined : {},
          )
          if (response.body?.error?.code !== 'ONLY_READING')
            answered.push(`${method} ${plain}: ${response.status}`)
        }
      t.same(answered, [])
    },
  )

  await t.test('a lock ends their reading', async (t) => {
    t.match(await owner.request('PUT', `/api/v1/users/${name}/lock`, {}), { status: 200 })
    await until(async () => !(await visit(reader, url)).body.includes('January'))
  })
})
