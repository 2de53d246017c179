import type { X509Certificate } from 'node:crypto'
import { isIP } from 'node:net'
import { formatCount } from '../../../system/formats/format-count.ts'
import { formatTime } from '../../../system/formats/format-time.ts'
import { failed, ok, warning, type Finding } from '../check.ts'

const DAY_MS = 86_400_000
/** Automatic renewal happens 30 days before expiry. A certificate that is still not renewed now needs attention. */
const SOON_DAYS = 14

/** Checks the validity period and the names of a certificate. `what` begins the sentence. */
export function judged(
  certificate: X509Certificate,
  {
    what,
    host,
    now,
    renew,
  }: {
    readonly what: string
    /** The name or address that clients use; undefined if it is not known. */
    readonly host: string | undefined
    /** The current time in ms since 1970. */
    readonly now: number
    /** How to renew the certificate. */
    readonly renew: string
  },
): Finding {
  const end = Date.parse(certificate.validTo)
  const expiry = formatTime(end)
  const days = Math.floor((end - now) / DAY_MS)
  if (Date.parse(certificate.validFrom) > now) {
    return failed(`${what} is not valid yet.`, 'Correct the clock of this server, or wait.')
  }
  if (end <= now) return failed(`${what} expired at ${expiry}.`, renew)
  const isNamed =
    host === undefined ||
    (isIP(host) === 0 ? certificate.checkHost(host) : certificate.checkIP(host)) !== undefined
  if (!isNamed) {
    const names = certificate.subjectAltName ?? 'no host'
    return failed(`${what} is not valid for ${host}, only for ${names}.`, renew)
  }
  if (days < SOON_DAYS)
    return warning(`${what} expires in ${formatCount(days, 'day')}, at ${expiry}.`, renew)
  return ok(`${what} is valid until ${expiry}.`)
}
