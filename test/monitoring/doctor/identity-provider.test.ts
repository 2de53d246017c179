import { chmod, chown } from 'node:fs/promises'
import t from 'tap'
import {
  CLIENT,
  clientSecretFile,
  startIdentityProvider,
} from '../../fixtures/identity/identity-provider.ts'
import {
  keyPair,
  OWN_ID,
  privateFile,
  PROVIDER_ID,
  providerMetadata,
  PUBLIC_URL,
} from '../../fixtures/identity/saml-provider.ts'
import { examined } from './doctor.ts'

t.test('the doctor checks the identity provider', async (t) => {
  const provider = await startIdentityProvider(t)
  const file = await clientSecretFile(t)
  const set = {
    'auth.method': 'openid',
    'auth.openid_issuer': provider.issuer,
    'auth.openid_client_id': CLIENT.id,
    'auth.openid_client_secret_file': file,
  }
  const look = async (more: object = {}) =>
    (await examined(['identity-provider'], { ...set, ...more })).of('identity-provider')
  const publicUrl = { 'routing.public_url': 'https://workbench.example.com' }

  t.equal(
    await look(publicUrl),
    `ok: ${provider.issuer} responds. Its redirect URI for Atelier must be https://workbench.example.com/sign-in`,
  )
  t.match(await look(), /^warning: .* Set routing\.public_url/)
  t.match(await look({ 'auth.method': 'pam' }), /^skipped/)
  t.match(await look({ 'auth.openid_issuer': `${provider.issuer}/other` }), /^failed: Nobody can/)
  await chown(file, 0, 0)
  t.match(
    await look(publicUrl),
    `failed: Nobody can sign in, because the node cannot read ${file}.`,
  )
  await chmod(file, 0o644)
  t.match(await look(publicUrl), /^failed: .* Every user of this server can read/)
  await provider.stop()
  // The check may still use a connection that the provider has just closed.
  t.match(await look(publicUrl), /^failed: Nobody can sign in at http:.* (ECONN|UND_ERR_SOCKET)/)
})

t.test('the doctor checks the metadata of a SAML provider', async (t) => {
  const look = async (metadata: string, mode = 0o644) => {
    const file = privateFile(t, metadata)
    await chmod(file, mode)
    const set = {
      'auth.method': 'saml',
      'auth.saml_metadata_file': file,
      'routing.public_url': PUBLIC_URL,
    }
    return (await examined(['identity-provider'], set)).of('identity-provider')
  }
  t.match(
    await look(providerMetadata([keyPair('old'), keyPair()])),
    `ok: The metadata of ${PROVIDER_ID} is valid. Register Atelier there with ${OWN_ID}`,
  )
  t.match(
    await look(providerMetadata([keyPair('old')])),
    /^warning: .* valid only until .* replace /,
  )
  t.match(await look(providerMetadata([])), /^failed: .* no readable certificate/)
  t.match(await look(providerMetadata(), 0o600), /^failed: .* the node cannot read/)
})
