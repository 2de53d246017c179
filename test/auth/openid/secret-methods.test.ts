import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import { OpenIdProvider } from '../../../src/auth/openid/provider.ts'
import { loadConfig } from '../../../src/config/load.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import {
  CLIENT,
  PlainBrowser,
  startIdentityProvider,
} from '../../fixtures/identity/identity-provider.ts'

const ADDRESS = 'http://127.0.0.1:1'

async function connect(t: Test, secret: string) {
  const server = await startIdentityProvider(t)
  server.users.set('ann', { preferred_username: 'ann' })
  server.issuesRefreshTokens = true
  server.register(ADDRESS)
  const file = join(await dataDirectory(t), 'secret')
  writeFileSync(file, secret, { mode: 0o600 })
  const settings = [
    'auth.method=openid',
    `auth.openid_issuer=${server.issuer}`,
    `auth.openid_client_id=${CLIENT.id}`,
    `auth.openid_client_secret_file=${file}`,
    `routing.public_url=${ADDRESS}`,
  ]
  const config = loadConfig({ settings, dataDirectory: '/nowhere' })
  const provider = new OpenIdProvider({ live: { config } })
  const signIn = async () => {
    const { url, attempt } = await provider.begin(`${ADDRESS}/sign-in`, { mayChange: false })
    const back = await new PlainBrowser().signInAt(server, url, 'ann')
    return provider.finish(attempt, new URL(back).searchParams)
  }
  return { server, provider, signIn }
}

for (const [first, second] of [
  ['client_secret_post', 'client_secret_basic'],
  ['client_secret_basic', 'client_secret_post'],
] as const) {
  t.test(`a sign-in works with only ${first}, and its renewal after a change`, async (t) => {
    const { server, provider, signIn } = await connect(t, CLIENT.secret)
    server.secretMethod = first
    const { person, refresh } = await signIn()
    t.equal(person.subject, 'ann')
    server.secretMethod = second
    t.match(await provider.renew(refresh?.token ?? '', 'ann'), { claims: { sub: 'ann' } })
  })
}

t.test('a wrong secret fails with both methods, and is no refusal of a user', async (t) => {
  const { server, provider, signIn } = await connect(t, 'wrong')
  server.secretMethod = 'client_secret_basic'
  await t.rejects(signIn(), { code: 'SIGN_IN_UNAVAILABLE', message: /do not work together/ })
  t.match(await provider.renew('token', 'ann'), { failure: Error, mayBeUsed: false })
})
