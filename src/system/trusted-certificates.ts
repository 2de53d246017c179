import { existsSync } from 'node:fs'
import { env } from 'node:process'
import tls, { type SecureContext } from 'node:tls'
import { readText } from './files/file-access.ts'

/** The files with trusted authorities on Debian, Red Hat, SUSE and Alpine. */
export const SYSTEM_AUTHORITIES = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/tls/certs/ca-bundle.crt',
  '/etc/ssl/ca-bundle.pem',
  '/etc/ssl/cert.pem',
]

let context: SecureContext | undefined

/**
 * Returns the authorities that browsers on this system trust: Node's own list, and the system's list with an
 * organisation's own authorities. NODE_EXTRA_CA_CERTS and SSL_CERT_FILE can name files with more of them.
 */
export function trustedCertificates(extra = env['NODE_EXTRA_CA_CERTS']): readonly string[] {
  const ofSystem = SYSTEM_AUTHORITIES.map(readText).find((text) => text !== undefined)
  const more = [env['SSL_CERT_FILE'], extra].map((file) => (file ? readText(file) : undefined))
  // With NODE_USE_SYSTEM_CA=1, Node adds the stores of macOS and Windows to its default.
  const all = [...tls.rootCertificates, ...tls.getCACertificates(), ofSystem, ...more]
  return [...new Set(all.filter((text) => text !== undefined))]
}

/** Returns TLS settings with `trustedCertificates`. A process reads them once, because that takes a part of a second. */
export function trustedContext(): SecureContext {
  return (context ??= tls.createSecureContext({ ca: [...trustedCertificates()] }))
}

/** Returns the file with the authorities of this system, as OpenSSL finds it; undefined if there is none. */
export function systemBundle(environment: NodeJS.ProcessEnv = env): string | undefined {
  return environment['SSL_CERT_FILE'] || SYSTEM_AUTHORITIES.find((file) => existsSync(file))
}
