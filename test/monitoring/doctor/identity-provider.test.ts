import { chmod, chown } from 'node:fs/promises'
import t from 'tap'
import { isRoot } from '../../fixtures/identity/accounts.ts'
import {
  CLIENT,
  clientSecretFile,
  startIdentityProvider,
} from '../../fixtures/identity/identity-provider.ts'
import { examined } from './doctor.ts'

t.test('the doctor checks the identity provider', { skip: !isRoot }, async (t) => {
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
  t.match(await look(publicUrl), /^failed: Nobody can sign in at http:.* ECONNREFUSED/)
})
