import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto'
import { readFileSync, statSync } from 'node:fs'
import { isIP } from 'node:net'
import { userInfo } from 'node:os'
import { createSecureContext } from 'node:tls'
import { whyUnread } from '../config/secret-files.ts'
import { errorMessage } from '../errors.ts'
import { tryOr } from '../system/fallbacks.ts'
import { closedToNode, closeToOthers } from '../system/files/secret-access.ts'

export interface CertificateFiles {
  readonly certificate_file: string
  readonly key_file: string
}

export interface CertificatePair {
  /** PEM, including the intermediate certificates. */
  readonly cert: string
  /** PEM. */
  readonly key: string
  readonly expiresAt: Date
  /** The host names of the certificate, without wildcards. */
  readonly names: readonly string[]
  /** True if the certificate is valid for this host name or IP address. */
  isFor(host: string): boolean
}

/** Reads the configured certificate and key, if any. Throws like `readCertificatePair`. */
export function readCertificate({
  server: { certificate_file, key_file },
  node,
}: {
  readonly server: { readonly [Name in keyof CertificateFiles]?: string | undefined }
  readonly node: { readonly user: string }
}): CertificatePair | undefined {
  if (certificate_file === undefined || key_file === undefined) return undefined
  return readCertificatePair({ certificate_file, key_file }, node.user)
}

/**
 * Reads certificate and key with the permissions of `nodeUser`; default: the current account.
 * Errors name the configuration key and the fix.
 */
export function readCertificatePair(
  files: CertificateFiles,
  nodeUser: string = userInfo().username,
): CertificatePair {
  const cert = read('certificate_file', files, nodeUser)
  const key = read('key_file', files, nodeUser)
  const certificate = parsed(
    'certificate_file',
    files,
    'certificate',
    () => new X509Certificate(cert),
  )
  const secret = parsed('key_file', files, 'key without a passphrase', () => createPrivateKey(key))
  checkKey(files, certificate, secret, nodeUser)
  checkWhole(files, { cert, key })
  return {
    cert,
    key,
    expiresAt: new Date(certificate.validTo),
    names: namesOf(certificate),
    isFor: (host) =>
      (isIP(host) === 0 ? certificate.checkHost(host) : certificate.checkIP(host)) !== undefined,
  }
}

/** Returns the host names of a certificate file; none if it cannot be read. */
export function readCertificateNames(file: string): readonly string[] {
  return tryOr(() => namesOf(new X509Certificate(readFileSync(file))), [])
}

/**
 * Returns a warning if the certificate has expired; undefined otherwise. An expired certificate
 * stays usable.
 */
export function overdue(
  { expiresAt }: CertificatePair,
  { certificate_file: file }: CertificateFiles,
) {
  if (expiresAt.getTime() > Date.now()) return undefined
  return `server.certificate_file: ${file} expired on ${expiresAt.toISOString()}, and browsers reject it. Renew it. Atelier loads the new file without a restart.`
}

/**
 * Returns a warning if the configured certificate has expired; undefined otherwise. Throws like
 * `readCertificatePair`.
 */
export function expiryWarning(config: Parameters<typeof readCertificate>[0]): string | undefined {
  const { certificate_file = '', key_file = '' } = config.server
  const pair = readCertificate(config)
  return pair && overdue(pair, { certificate_file, key_file })
}

function checkKey(
  files: CertificateFiles,
  certificate: X509Certificate,
  key: KeyObject,
  nodeUser: string,
): void {
  if ((statSync(files.key_file).mode & 0o007) !== 0) {
    throw new Error(
      `server.key_file: every user of this server can read ${files.key_file}. To fix this, run: ${closeToOthers(files.key_file, nodeUser)}`,
    )
  }
  if (certificate.checkPrivateKey(key)) return
  throw new Error(
    `server.key_file: ${files.key_file} does not match the first certificate in ${files.certificate_file}. Use files from the same renewal, with the server's own certificate before the intermediate ones.`,
  )
}

/** Let TLS check the whole file, including intermediate certificates and key strength. */
function checkWhole({ certificate_file: file }: CertificateFiles, pair: object): void {
  try {
    createSecureContext(pair)
  } catch (error) {
    throw new Error(
      `server.certificate_file: TLS cannot use ${file} (${errorMessage(error)}). Copy the complete file from the certificate authority again.`,
      { cause: error },
    )
  }
}

function read(name: keyof CertificateFiles, files: CertificateFiles, nodeUser: string): string {
  try {
    return readFileSync(files[name], 'utf8')
  } catch (error) {
    const closed = closedToNode(error, nodeUser)
    if (closed !== undefined) throw new Error(`server.${name}: ${closed.message}`, { cause: error })
    throw new Error(
      `server.${name}: the file ${files[name]} ${whyUnread(error)}. Set it to the path of a file that the account of the node can read.`,
      { cause: error },
    )
  }
}

function parsed<T>(
  name: keyof CertificateFiles,
  files: CertificateFiles,
  what: string,
  parse: () => T,
): T {
  try {
    return parse()
  } catch (error) {
    throw new Error(`server.${name}: ${files[name]} does not contain a ${what} in PEM format.`, {
      cause: error,
    })
  }
}

function namesOf({ subjectAltName = '' }: X509Certificate): readonly string[] {
  const names = [...subjectAltName.matchAll(/(?:^|, )DNS:([\w.-]+)(?=,|$)/g)]
  return names.map(([, name = '']) => name)
}

/**
 * Throws an Error with the fix if other nodes cannot reach this one by TLS at `url`: the URL does
 * not use https, or the certificate does not match its host.
 */
export function checkOwnUrl(
  url: string,
  certificate: Pick<CertificatePair, 'isFor' | 'names'> | undefined,
): void {
  if (certificate === undefined) return
  const { protocol, hostname, port } = new URL(url)
  const names = certificate.names.join(', ') || 'no host name'
  // Only nodes on this machine use a loopback address, and they need no TLS.
  if (/^127\.|^\[::1\]$/.test(hostname)) return
  if (protocol === 'https:' && certificate.isFor(hostname.replace(/^\[|\]$/g, ''))) return
  const [name = hostname] = certificate.names
  throw new Error(
    `Other nodes cannot reach this node at ${url}: it uses TLS there, with a certificate for ${names}. Set node.url to a host name in server.certificate_file, such as "https://${name}:${port || 443}", or use a separate port for nodes (peer.port).`,
  )
}
