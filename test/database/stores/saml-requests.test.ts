import { randomBytes } from 'node:crypto'
import t from 'tap'
import { ClusterKey } from '../../../src/auth/cluster-key.ts'
import { SamlSignIn } from '../../../src/auth/saml/saml-sign-in.ts'
import { PostgresSamlRequests } from '../../../src/database/stores/auth/saml-requests.ts'
import { database, migrated } from '../../fixtures/database.ts'
import {
  privateFile,
  PROVIDER_ID,
  providerMetadata,
  PUBLIC_URL,
  samlConfig,
  samlResponse,
} from '../../fixtures/identity/saml-provider.ts'
import { silent } from '../../fixtures/silent-log.ts'

t.test('a SAML response signs in the browser that began, once, at any node', async (t) => {
  const db = await migrated(t, await database(t))
  const parts = {
    live: { config: samlConfig({ saml_metadata_file: privateFile(t, providerMetadata()) }) },
    clusterKey: new ClusterKey(randomBytes(32)),
    answered: new PostgresSamlRequests({ database: db }),
    log: silent,
  }
  const [one, two] = [new SamlSignIn(parts), new SamlSignIn(parts)]
  const begin = async () => {
    const wanted = { address: PUBLIC_URL, next: undefined, mayChange: false }
    const { url, cookies } = await one.begin({ headers: {}, secure: true }, wanted)
    const state = new URL(url).searchParams.get('RelayState') ?? ''
    return { state, browser: { headers: { cookie: cookies[0]?.split(';')[0] }, secure: true } }
  }
  const [{ state, browser }, other] = [await begin(), await begin()]
  const response = samlResponse({ requestId: state })

  t.equal(await two.findAttempt(other.browser, state), undefined)
  await t.rejects(two.finish(other, response), { message: /began in another browser/ })
  t.strictSame(await two.findAttempt(browser, state), { state })
  const outcomes = [one, two, one].map((node) =>
    node.finish({ state }, response).then(
      ({ identity, person }) => `${identity.user} is ${person.subject} at ${person.issuer}`,
      (error: Error) => error.message,
    ),
  )
  const used = 'This sign-in was already used. Sign in again.'
  t.strictSame((await Promise.all(outcomes)).toSorted(), [
    used,
    used,
    `ada is person-1 at ${PROVIDER_ID}`,
  ])

  await parts.answered.add('_expired', 0)
  await parts.answered.add('_later', 60)
  const rows = await db.query<{ id: string }>('select id from atelier.saml_requests')
  t.strictSame(rows.map(({ id }) => id).toSorted(), [state, '_later'].toSorted())
})
