import { readFile } from 'node:fs/promises'
import { isIP } from 'node:net'
import { hostname } from 'node:os'
import { createSecureContext, type SecureContext } from 'node:tls'
import type { Config } from '../../config.ts'
import { trustedContext } from '../../system/trusted-certificates.ts'

const CONNECT_MS = 10_000
/** A server may scan a large mail before it answers. */
const SILENCE_MS = 60_000

/** Returns nodemailer's options for a connection to the SMTP server. */
export async function connectionOptions(config: Pick<Config, 'mail'>) {
  const { host, port, tls, ca_file, user, password, helo_name, from } = config.mail
  // Otherwise nodemailer would connect to localhost.
  if (host === undefined) throw new Error('mail.host is not set')
  return {
    host,
    port,
    name: heloName({ helo_name, from }, hostname()),
    secure: tls === 'implicit',
    requireTLS: tls === 'starttls',
    ignoreTLS: tls === 'off',
    ...(tls !== 'off' && { tls: { secureContext: await secureContextFor(ca_file) } }),
    ...(user !== undefined && { auth: { user, pass: password ?? '' } }),
    connectionTimeout: CONNECT_MS,
    socketTimeout: SILENCE_MS,
  }
}

/** Returns the domain name with which this host greets. Servers may refuse an IP address or a name without a dot. */
export function heloName(
  { helo_name, from = '' }: Pick<Config['mail'], 'helo_name' | 'from'>,
  host: string,
): string {
  const isQualified = host.includes('.') && isIP(host) === 0 && !/^localhost\./i.test(host)
  return helo_name ?? (isQualified ? host : from.slice(from.indexOf('@') + 1))
}

async function secureContextFor(caFile: string | undefined): Promise<SecureContext> {
  if (caFile !== undefined) return createSecureContext({ ca: await readFile(caFile) })
  return trustedContext()
}
