import type { ConnectionOptions } from 'node:tls'
import pg from 'pg'
import { readText } from '../system/files/file-access.ts'
import { trustedCertificates, trustedContext } from '../system/trusted-certificates.ts'

/** If the URL has one of these parameters, `pg` ignores the setting `ssl`. */
const TLS_PARAMETER = /^ssl(mode|cert|key|rootcert|negotiation)?=/

/**
 * Returns settings that also trust the authorities of this system, if the URL checks the server's certificate and names
 * no authority. `pg` alone would use only Node's own list. Throws if `pg` does not understand the URL.
 */
export function withSystemTrust(config: pg.ClientConfig): pg.ClientConfig {
  // The types of `pg` describe `ssl` as a boolean.
  const ssl = new pg.Client(config).ssl as boolean | ConnectionOptions
  const { ca, rejectUnauthorized } = typeof ssl === 'object' ? ssl : {}
  if (!ssl || ca !== undefined || rejectUnauthorized === false) return config
  const [, start = '', query = ''] = /^([^?]*)\??(.*)$/s.exec(config.connectionString ?? '') ?? []
  const parameters = new URLSearchParams(query)
  const value = (name: string) => parameters.getAll(name).at(-1) || undefined
  const others = query.split('&').filter((pair) => !TLS_PARAMETER.test(pair))
  return {
    ...config,
    connectionString: `${start}?${others.join('&')}`,
    ...(value('sslnegotiation') === 'direct' && { sslnegotiation: 'direct' }),
    ssl: tlsOptions(value('sslcert'), value('sslkey')),
  }
}

function tlsOptions(certFile: string | undefined, keyFile: string | undefined): ConnectionOptions {
  if (certFile === undefined && keyFile === undefined) return { secureContext: trustedContext() }
  // Each connection reads the files again, so that a renewed client certificate needs no restart.
  return {
    ca: [...trustedCertificates()],
    get cert() {
      return certFile && readText(certFile)
    },
    get key() {
      return keyFile && readText(keyFile)
    },
  }
}
