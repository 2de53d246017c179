import type pg from 'pg'
import { AtelierError, systemCode } from '../errors.ts'
import { needsTls } from './needs-tls.ts'

/** Certificates that this server does not trust. Expired ones are renewed, so they may pass. */
const UNTRUSTED =
  /^(DEPTH_ZERO_SELF_SIGNED_CERT|SELF_SIGNED_CERT_IN_CHAIN|UNABLE_TO_(GET_ISSUER|VERIFY_LEAF)\w*|CERT_UNTRUSTED)$/
/** Both sides have no TLS version or cipher in common, or the server rejects our certificate. */
const NO_AGREEMENT =
  /^ERR_SSL_\w*(PROTOCOL|VERSION|CIPHER|HANDSHAKE_FAILURE|UNKNOWN_CA|CERTIFICATE)/

/**
 * Returns what is wrong with `database.url` and how to fix it, if a connection with `config` failed
 * for a reason that waiting cannot fix. Returns undefined for all other errors.
 */
export async function urlProblem(
  error: unknown,
  config: pg.ClientConfig,
): Promise<string | undefined> {
  const cause = error instanceof AtelierError ? error.cause : error
  if (!(cause instanceof Error)) return undefined
  const { message } = cause
  const code = systemCode(cause) ?? ''
  if (UNTRUSTED.test(code)) {
    return `database.url: this server does not trust the certificate of the database (${message}). Add its authority to this system, or add sslrootcert=FILE with the certificate of that authority. To encrypt without checking the certificate, as psql does, use sslmode=require&uselibpqcompat=true`
  }
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') {
    return `database.url: the certificate of the database is for another host (${message}). Use a host name from the certificate. To check only its authority, use sslmode=verify-ca&uselibpqcompat=true&sslrootcert=FILE`
  }
  if (NO_AGREEMENT.test(code)) {
    return `database.url: the database refuses TLS with this server (${message}). Compare sslcert and sslkey in the URL with the TLS settings of Postgres`
  }
  if (message.startsWith('The server does not support SSL')) {
    return 'database.url: the URL asks for TLS, but the database does not offer it. Set ssl = on in postgresql.conf, or remove sslmode from the URL. Unlike psql, Atelier needs TLS also with sslmode=prefer'
  }
  if (await needsTls(cause, config)) {
    return 'database.url: the database accepts only TLS from this server, and the URL turns it off. Set sslmode=verify-full in the URL'
  }
  if (message === 'SSL required') {
    return 'database.url: the connection pooler accepts only TLS. Add sslmode=verify-full to the URL'
  }
  // PgBouncer sends code 08P01 for almost everything, also for problems that pass.
  if (/^unsupported (options )?startup parameter/.test(message)) {
    return `database.url: the connection pooler refuses a parameter of the URL (${message}). Remove the parameter, or add it to ignore_startup_parameters of PgBouncer`
  }
  return undefined
}
