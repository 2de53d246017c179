import { join } from 'node:path'
import t from 'tap'
import { signIn } from '../../fixtures/identity/openid-steps.ts'
import { startReaderSite } from '../../fixtures/identity/reader-site.ts'
import { publish, visit, writeFiles } from '../../fixtures/publications.ts'
import { findAccount } from '../../../src/system/accounts/accounts.ts'
import { until } from '../../fixtures/until.ts'

const ALLOWED = /^\/(?:me$|publications(?:\/\{id\})?$|site|sign-|health|openapi)/

t.test('a group of the identity provider can only read', async (t) => {
  const { provider, address, ann, name, owner, reader, withAccount } = await startReaderSite(t)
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
