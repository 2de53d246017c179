import t from 'tap'
import { Misconfigured } from '../../src/auth/openid/failures.ts'
import { userIn } from '../../src/auth/saml/assertion.ts'
import { UnknownSignature } from '../../src/auth/saml/response.ts'
import { verifyInThread } from '../../src/auth/saml/verify-in-thread.ts'
import {
  keyPair,
  PROVIDER_ID,
  REQUEST_ID,
  samlConfig,
  samlResponse,
} from '../fixtures/identity/saml-provider.ts'

t.test('the built program verifies SAML responses in a thread', async (t) => {
  const verify = verifyInThread(new URL('../../dist/src/saml-thread.js', import.meta.url))
  const provider = { entityId: PROVIDER_ID, signInUrl: '', certificates: [keyPair().certificate] }
  const config = samlConfig()
  const outcome = (response: string, of = config) =>
    verify(response, REQUEST_ID, { config: of, provider })

  t.equal(userIn(await outcome(samlResponse()), config).identity.user, 'ada')
  const unsigned = await outcome(samlResponse({ signed: 'nothing' })).catch((error: Error) => error)
  t.ok(unsigned instanceof UnknownSignature)
  await t.rejects(outcome(samlResponse({ secondsAhead: 3600 })), {
    code: 'SIGN_IN_FAILED',
    message: /clocks/,
  })
  const keyless = samlConfig({ saml_key_file: '/nowhere', saml_certificate_file: '/nowhere' })
  await t.rejects(outcome(samlResponse(), keyless), Misconfigured)
  const missing = verifyInThread(new URL('missing.js', import.meta.url))
  await t.rejects(missing('', REQUEST_ID, { config, provider }), { code: 'INTERNAL' })
})
