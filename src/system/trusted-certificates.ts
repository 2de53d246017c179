import { existsSync } from 'node:fs'
import { env } from 'node:process'
import { rootCertificates } from 'node:tls'
import { readText } from './files/file-access.ts'

/** The files with trusted authorities on Debian, Red Hat, SUSE and Alpine. */
export const SYSTEM_AUTHORITIES = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/tls/certs/ca-bundle.crt',
  '/etc/ssl/ca-bundle.pem',
  '/etc/ssl/cert.pem',
]

/**
 * Returns the authorities that browsers on this system trust: Node's own list, and the system's list with an
 * organisation's own authorities. In containers, NODE_EXTRA_CA_CERTS can name a file with more of them.
 */
export function trustedCertificates(extra = env['NODE_EXTRA_CA_CERTS']): readonly string[] {
  const ofSystem = SYSTEM_AUTHORITIES.map(readText).find((text) => text !== undefined)
  const more = extra === undefined ? undefined : readText(extra)
  return [...rootCertificates, ...[ofSystem, more].filter((text) => text !== undefined)]
}

/** Returns the file with the authorities of this system, as OpenSSL finds it; undefined if there is none. */
export function systemBundle(): string | undefined {
  return env['SSL_CERT_FILE'] ?? SYSTEM_AUTHORITIES.find((file) => existsSync(file))
}
