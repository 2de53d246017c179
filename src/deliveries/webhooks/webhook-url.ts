import { isIP } from 'node:net'
import { AtelierError } from '../../errors.ts'
import { isPublicAddress } from './public-address.ts'

const MAX_LENGTH = 2000

/**
 * Returns what is wrong with a webhook URL; undefined if it is valid. `hosts` are the hosts, with
 * or without port, that administrators have allowed: only those may have private addresses or use
 * plain http. Host names are resolved and checked again for each request.
 */
export function webhookProblem(text: string, hosts: readonly string[]): string | undefined {
  if (text.length > MAX_LENGTH) return `is longer than ${MAX_LENGTH} characters`
  if (!URL.canParse(text)) return 'must be a URL, such as https://hooks.example.org/atelier'
  const url = new URL(text)
  const { protocol, username, password, hash } = url
  if (protocol !== 'https:' && protocol !== 'http:') return 'must begin with https://'
  if (username !== '' || password !== '') {
    return 'must not contain a user name or password; Atelier signs the request instead'
  }
  if (hash !== '') return 'must not contain a fragment (#)'
  if (isListed(url, hosts)) return undefined
  if (protocol === 'http:') {
    return 'must begin with https://, unless its host is listed in jobs.webhook_hosts'
  }
  const address = plainHost(url)
  const isPlace = isIP(address) !== 0
  if (isPlace && !isPublicAddress(address)) return NOT_PUBLIC
  if (/(^|\.)localhost\.?$/.test(address)) return NOT_PUBLIC
  return isPlace || /\.[^.]/.test(address) ? undefined : NO_DOMAIN
}

/** Throws BAD_REQUEST if the webhook URL of a job is invalid. */
export function checkWebhook(url: string | null, hosts: readonly string[]): void {
  const problem = url === null ? undefined : webhookProblem(url, hosts)
  if (problem !== undefined) throw new AtelierError('BAD_REQUEST', `webhook: ${problem}.`)
}

/** Why a webhook to a private address is not sent. */
export const NOT_PUBLIC =
  'leads to a private address. An administrator can allow its host in jobs.webhook_hosts'

/** Why a webhook to a host name without a domain is not sent: only a local network knows such names. */
const NO_DOMAIN =
  'names a host without a domain. Use the full name, such as hooks.example.org, or ask an administrator to allow this host in jobs.webhook_hosts'

/** True if administrators have allowed the host of this URL, with this port or for all ports. */
export function isListed(url: URL, hosts: readonly string[]): boolean {
  const port = url.port === '' ? (url.protocol === 'https:' ? '443' : '80') : url.port
  const host = plainHost(url)
  const names = [host, `${host}:${port}`, `${url.hostname.toLowerCase()}:${port}`]
  return hosts.some((each) => names.includes(each.toLowerCase()))
}

function plainHost({ hostname }: URL): string {
  return hostname.toLowerCase().replace(/^\[(.*)\]$/, '$1')
}
