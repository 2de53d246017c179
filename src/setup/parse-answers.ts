// Each function takes an answer as people type or paste it. It throws an Error that says what would be right.
import { isIP } from 'node:net'
import { resolve } from 'node:path'
import ipaddr from 'ipaddr.js'
import { tryOr } from '../system/fallbacks.ts'

const HOST_NAME = /^(?=.{1,253}$)(?:(?:[a-z\d](?:[a-z\d-]{0,61}[a-z\d])?)(?:\.(?!$)|$))+$/

/** Removes the spaces and quotes around a pasted text. */
function unwrap(text: string): string {
  return text.replaceAll(/^[\s"'‘’“”`<]+|[\s"'‘’“”`>]+$/g, '')
}

export function parseSite(text: string): string {
  const address = unwrap(text)
  const url = tryOr(() => new URL(`https://${address.replace(/^https?:\/\//i, '')}`), undefined)
  const host = url?.hostname.replace(/\.$/, '') ?? ''
  if (url === undefined || url.username !== '' || !HOST_NAME.test(host))
    throw new Error(`"${address}" is not a host name, such as workbench.example.org.`)
  if (url.port !== '') throw new Error(`The site uses port 443. Write only the name: ${host}`)
  if (url.pathname !== '/')
    throw new Error(`Atelier cannot run below a path. Write only the name: ${host}`)
  return host
}

/** Also takes the domain with its wildcard. */
export function parseAppDomain(text: string, site: string): string {
  const domain = unwrap(text)
    .toLowerCase()
    .replaceAll(/^(https?:\/\/)?\*?\.?|[./]+$/g, '')
  if (!HOST_NAME.test(domain) || !domain.includes('.') || isIP(domain) !== 0)
    throw new Error(`"${unwrap(text)}" is not a domain, such as apps.example.org.`)
  if (`.${site}`.endsWith(`.${domain}`))
    throw new Error(
      `${site} must not be in the domain of the apps. Use another one, such as apps.${site}.`,
    )
  return domain
}

/** Returns the name of an account that exists in this spelling, or else in lower case. */
export function parseAccountName(text: string, exists: (name: string) => boolean): string {
  const typed = unwrap(text)
  if (!/^\d*$/.test(typed) && exists(typed)) return typed
  const name = typed.toLowerCase()
  if (/^[a-z_][a-z\d_.-]{0,31}$/.test(name)) return name
  throw new Error(
    `"${typed}" is not a name for an account, such as ada. Begin with a letter, and use up to 32 letters, digits and _ . -`,
  )
}

export function parseChoice<T extends string>(text: string, choices: readonly T[]): T {
  const letters = (word: string) => word.toLowerCase().replaceAll(/[^a-z\d]/g, '')
  const choice = choices.find((candidate) => letters(candidate) === letters(text))
  if (choice !== undefined) return choice
  throw new Error(`"${unwrap(text)}" is not one of: ${choices.join(', ')}.`)
}

/** Keeps the letter case, because providers distinguish it. */
export function parseName(text: string): string {
  const name = unwrap(text)
  if (name === '' || /\p{Cc}/u.test(name)) throw new Error('Write a name on one line.')
  return name
}

/** Splits at commas only, because the name of a group may contain spaces. */
export function parseList(text: string): readonly string[] {
  const items = text.split(',').filter((item) => unwrap(item) !== '')
  if (items.length === 0) throw new Error('Write one or more names, separated by commas.')
  return [...new Set(items.map(parseName))]
}

/** Also takes the address of the provider's metadata. A final slash stays, because it belongs to some issuers. */
export function parseIssuer(text: string): string {
  const issuer = unwrap(text).replace(/\/\.well-known\/openid-configuration$/, '')
  const [origin] = /^https?:\/\/[^/\s]+/i.exec(issuer) ?? []
  if (origin !== undefined) return origin.toLowerCase() + issuer.slice(origin.length)
  throw new Error(`"${issuer}" is not a URL, such as https://sso.example.org/realms/staff.`)
}

/** Also takes an address with its prefix, as "ip address" prints it. */
export function parseNetwork(text: string): string {
  const network = unwrap(text).replaceAll(/\s/g, '')
  const [address = '', prefix = ''] = network.split('/')
  if (isIP(address) !== 4 || !ipaddr.IPv4.isValidCIDR(network))
    throw new Error(`"${network}" is not an IPv4 network, such as 10.0.0.0/24.`)
  if (Number(prefix) < 8)
    throw new Error(`${network} opens the database too widely. Name your servers' own network.`)
  return `${ipaddr.IPv4.networkAddressFromCIDR(network).toString()}/${Number(prefix)}`
}

export function parseAddress(text: string): string {
  const address = unwrap(text)
  if (isIP(address) === 4) return address
  throw new Error(`"${address}" is not an IPv4 address, such as 10.0.0.5.`)
}

export function parseAddresses(text: string): readonly string[] {
  return parseList(text.replaceAll(/\s+/g, ',')).map((address) =>
    address.includes('/') ? parseNetwork(address) : parseAddress(address),
  )
}

/** Returns an absolute path that the files of nginx and passwd(5) take without quotes. */
export function parsePlainPath(text: string): string {
  const path = resolve(parseName(text))
  if (/^[\p{L}\d_./@+*=,-]+$/u.test(path)) return path
  throw new Error(`Use a path without spaces and special characters, instead of "${path}".`)
}
