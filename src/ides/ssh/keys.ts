// Keys in the formats of OpenSSH. They use ECDSA, because OpenSSH before 9.6 reads no PEM file with an Ed25519 key.
import { createECDH, createPrivateKey, createPublicKey } from 'node:crypto'

export const KEY_TYPE = 'ecdsa-sha2-nistp256'

/** Matches what `publicKeyOf` returns. */
export const PUBLIC_KEY = /^[A-Za-z0-9+/]{139}=$/

/** Returns the text of a file with the private key that these 32 secret bytes determine. */
export function privateKeyOf(seed: Buffer): string {
  const curve = createECDH('prime256v1')
  curve.setPrivateKey(seed)
  const point = curve.getPublicKey()
  const [x, y] = [point.toString('base64url', 1, 33), point.toString('base64url', 33)]
  const key = { kty: 'EC', crv: 'P-256', d: seed.toString('base64url'), x, y }
  return createPrivateKey({ format: 'jwk', key }).export({ type: 'sec1', format: 'pem' }).toString()
}

/** Returns the public key as it follows `KEY_TYPE` in known_hosts and authorized_keys (RFC 5656, 3.1). */
export function publicKeyOf(privateKey: string): string {
  const point = createPublicKey(privateKey).export({ type: 'spki', format: 'der' }).subarray(-65)
  const fields = [Buffer.from(KEY_TYPE), Buffer.from('nistp256'), point]
  return Buffer.concat(
    fields.flatMap((field) => [Buffer.of(0, 0, 0, field.length), field]),
  ).toString('base64')
}
