import { createPrivateKey, X509Certificate } from 'node:crypto'
import { readFileSync, statSync } from 'node:fs'
import type { SamlConfig } from '@node-saml/node-saml'
import type { Config } from '../../config.ts'
import { closeToOthers, letNodeRead } from '../../system/files/secret-access.ts'
import { Misconfigured } from '../openid/failures.ts'
import { PERSISTENT } from './assertion.ts'

/** The path of Atelier's own metadata, below /api/v1. */
export const METADATA_PATH = '/sign-in/saml/metadata'

/** How the identity provider knows Atelier. */
export interface OwnAddresses {
  readonly entityId: string
  readonly metadataUrl: string
  /** The assertion consumer service, to which browsers post the provider's response. */
  readonly returnUrl: string
}

/**
 * Returns Atelier's addresses. They never come from a request, because a client could otherwise present a response that the
 * provider has issued for another application.
 */
export function ownAddresses(config: Config): OwnAddresses {
  const metadataUrl = new URL(`/api/v1${METADATA_PATH}`, config.routing.public_url).href
  const returnUrl = new URL('/sign-in', config.routing.public_url).href
  return { entityId: config.auth.saml_entity_id ?? metadataUrl, metadataUrl, returnUrl }
}

/** Returns the options that describe Atelier to the SAML library. Throws `Misconfigured`. */
export function ownOptions(config: Config) {
  const { entityId, returnUrl } = ownAddresses(config)
  const pair = ownKeyPair(config)
  return {
    issuer: entityId,
    callbackUrl: returnUrl,
    identifierFormat: config.auth.saml_subject_attribute === undefined ? PERSISTENT : null,
    signatureAlgorithm: 'sha256',
    digestAlgorithm: 'sha256',
    ...(pair && {
      privateKey: pair.key,
      decryptionPvk: pair.key,
      publicCerts: pair.certificate,
      decryptionCert: pair.certificate,
    }),
  } as const satisfies Partial<SamlConfig>
}

function ownKeyPair({ auth, node }: Config): { key: string; certificate: string } | undefined {
  const { saml_key_file: keyFile, saml_certificate_file: certificateFile } = auth
  if (keyFile === undefined || certificateFile === undefined) return undefined
  const read = (file: string): string => {
    try {
      return readFileSync(file, 'utf8')
    } catch {
      const fix = letNodeRead(file, node.user)
      throw new Misconfigured(`The node cannot read ${file}. To let the node read it: ${fix}`)
    }
  }
  const pair = { key: read(keyFile), certificate: read(certificateFile) }
  if ((statSync(keyFile).mode & 0o007) !== 0) {
    const fix = closeToOthers(keyFile, node.user)
    throw new Misconfigured(`Every user of this server can read ${keyFile}. To fix this: ${fix}`)
  }
  if (!isRsaPair(pair)) {
    throw new Misconfigured(
      `${keyFile} and ${certificateFile} must contain an RSA key without a password and its certificate, in PEM.`,
    )
  }
  return pair
}

function isRsaPair(pair: { key: string; certificate: string }): boolean {
  try {
    const key = createPrivateKey(pair.key)
    const isRsa = key.asymmetricKeyType === 'rsa'
    return isRsa && new X509Certificate(pair.certificate).checkPrivateKey(key)
  } catch {
    return false
  }
}
