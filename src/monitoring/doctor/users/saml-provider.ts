import { X509Certificate } from 'node:crypto'
import { describeFailure } from '../../../auth/openid/failures.ts'
import { ownAddresses } from '../../../auth/saml/own-side.ts'
import type { ProviderMetadata } from '../../../auth/saml/provider-metadata.ts'
import { SamlProvider } from '../../../auth/saml/provider.ts'
import type { Config } from '../../../config.ts'
import { failed, ok, warning } from '../check.ts'
import { unreadableByNode } from './provider-files.ts'

const SOON_MS = 30 * 86_400_000

/** Checks the metadata of a SAML provider, and shows what administrators register there. */
export async function checkSamlProvider(config: Config, isRoot: boolean) {
  let provider: ProviderMetadata
  try {
    provider = await new SamlProvider({ live: { config } }).check()
  } catch (error) {
    return failed(
      `Nobody can sign in: ${describeFailure(error)}`,
      'Check the keys that begin with auth.saml_, and the network between this server and the provider.',
    )
  }
  const { saml_metadata_file: file, saml_key_file: key, saml_certificate_file: own } = config.auth
  const closed = isRoot ? await unreadableByNode(config, [file, key, own]) : undefined
  if (closed !== undefined) return closed
  const { entityId, certificates } = provider
  const end = Math.max(...certificates.map((each) => Date.parse(new X509Certificate(each).validTo)))
  if (end < Date.now() + SOON_MS) {
    const day = new Date(end).toISOString().slice(0, 10)
    return warning(
      `The newest certificate of ${entityId} is valid only until ${day}.`,
      `Create a new certificate at the provider${file === undefined ? '' : `, and replace ${file} before the provider uses it`}.`,
    )
  }
  const ours = ownAddresses(config)
  return ok(
    `The metadata of ${entityId} is valid. Register Atelier there with ${ours.metadataUrl}, or with the entity id ${ours.entityId} and the assertion consumer service ${ours.returnUrl}`,
  )
}
