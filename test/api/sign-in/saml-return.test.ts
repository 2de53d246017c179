import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import Koa from 'koa'
import t, { type Test } from 'tap'
import { errorMiddleware, ownOrigin } from '../../../src/api/middleware.ts'
import { samlReturn } from '../../../src/api/sign-in/saml-return.ts'
import { silent } from '../../fixtures/silent-log.ts'

const STATE = `_${'a'.repeat(40)}`

/** Returns a function that posts a form from another site to a server with this method. */
async function poster(t: Test, method: 'saml' | 'openid') {
  const webDirectory = t.testdir({ 'index.html': '<head></head>' })
  const ways = () => ({ method, signInUrl: null, signOutUrl: null, linkCommand: '' })
  const app = new Koa()
  app.use(errorMiddleware(silent)).use(samlReturn({ webDirectory, ways })).use(ownOrigin())
  const server = app.listen(0, '127.0.0.1')
  await once(server, 'listening')
  t.teardown(() => void server.close().closeAllConnections())
  return (fields: Record<string, string>, path = '/sign-in') =>
    fetch(`http://127.0.0.1:${(server.address() as AddressInfo).port}${path}`, {
      method: 'POST',
      headers: { origin: 'https://sso.example.com' },
      body: new URLSearchParams(fields),
      redirect: 'manual',
    })
}

async function returnIn(response: Response): Promise<unknown> {
  const page = /^<head><meta name="saml-return" content="([^"<>&]*)" \/><\/head>$/
  return JSON.parse(decodeURIComponent(page.exec(await response.text())?.[1] ?? ''))
}

t.test("the provider's form gets the sign-in page with the response as data", async (t) => {
  const post = await poster(t, 'saml')
  const response = await post({ SAMLResponse: `ab+/\r\n"><b>$'`, RelayState: STATE })
  t.equal(response.headers.get('cache-control'), 'no-store')
  t.strictSame(await returnIn(response), { state: STATE, response: `ab+/"><b>$'` })
  t.match(await returnIn(await post({ RelayState: STATE })), { problem: /no SAML response/ })
  for (const size of [530_000, 700_000]) {
    const large = await post({ SAMLResponse: 'a'.repeat(size), RelayState: STATE })
    t.match(await returnIn(large), { problem: /too large/ })
  }
})

t.test('a response without a request begins a new sign-in, but never in circles', async (t) => {
  const post = await poster(t, 'saml')
  const unasked = await post({ SAMLResponse: btoa('<Response/>'), RelayState: 'portal' })
  t.strictSame([unasked.status, unasked.headers.get('location')], [303, '/sign-in'])
  t.equal((await post({ SAMLResponse: btoa('<Response InResponseTo="_a"/>') })).status, 200)
  t.equal((await post({ SAMLResponse: btoa('<Response/>'), RelayState: STATE })).status, 200)
})

t.test('other sites cannot post to other paths, or with another method', async (t) => {
  const fields = { SAMLResponse: 'abcd', RelayState: STATE }
  t.equal((await (await poster(t, 'saml'))(fields, '/api/v1/sign-in/saml')).status, 403)
  t.equal((await (await poster(t, 'openid'))(fields)).status, 403)
})
