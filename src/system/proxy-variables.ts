// The site's proxy for connections that leave the cluster, from the same variables that curl reads.
import { BlockList, isIP } from 'node:net'

type Environment = Readonly<Record<string, string | undefined>>

const PROXIES = ['http_proxy', 'https_proxy', 'all_proxy']
const SCHEMES = ['http:', 'https:', 'socks5:', 'socks:']
const LOOPBACK = /^((.+\.)?localhost\.?|127\.[\d.]+|\[::1\])$/

/** A variable names no usable proxy. The message never contains its value, which may have a password. */
export class InvalidProxy extends Error {
  override readonly name = 'InvalidProxy'
}

export function isLoopback(address: string | URL): boolean {
  return LOOPBACK.test(new URL(address).hostname)
}

/** Returns the proxy for an HTTP or HTTPS address; undefined for a direct connection. Throws InvalidProxy. */
export function findProxy(address: string | URL, environment: Environment): URL | undefined {
  const url = new URL(address)
  const names = [url.protocol === 'https:' ? 'https_proxy' : 'http_proxy', 'all_proxy']
  const name = names.find((variable) => readVariable(environment, variable) !== '')
  if (name === undefined || isLoopback(url)) return undefined
  const exceptions = readVariable(environment, 'no_proxy').toLowerCase()
  if (exceptions.split(/[\s,]+/).some((entry) => isExcepted(url, entry))) return undefined
  const proxy = withScheme(readVariable(environment, name))
  if (URL.canParse(proxy) && SCHEMES.includes(new URL(proxy).protocol)) return new URL(proxy)
  throw new InvalidProxy(
    `${environment[name] ? name : name.toUpperCase()} is not the address of a proxy. Use the form http://proxy.example.org:3128`,
  )
}

/**
 * Returns the proxy variables in the form that all programs understand. apt reads only lower case, npm needs a scheme,
 * and both would send requests for loopback to the proxy.
 */
export function proxyVariables(environment: Environment): Record<string, string> {
  const variables = PROXIES.filter((name) => readVariable(environment, name) !== '').map(
    (name): [string, string] => [name, withScheme(readVariable(environment, name))],
  )
  const exceptions = readVariable(environment, 'no_proxy')
  if (variables.length > 0) {
    const all = new Set([...exceptions.split(/[\s,]+/).filter(Boolean), 'localhost', '127.0.0.1'])
    variables.push(['no_proxy', all.has('*') ? '*' : [...all].join(',')])
  }
  const upperCase = variables.map(([name, value]): [string, string] => [name.toUpperCase(), value])
  return Object.fromEntries([...variables, ...upperCase])
}

function readVariable(environment: Environment, name: string): string {
  return (environment[name] || environment[name.toUpperCase()] || '').trim()
}

function withScheme(proxy: string): string {
  return proxy.includes('://') ? proxy : `http://${proxy}`
}

/** An entry of NO_PROXY is `*`, a domain with all names below it, an address, or a network. Names are not resolved. */
function isExcepted(url: URL, entry: string): boolean {
  if (entry === '*') return true
  const [, hosts = entry, port] = /^([^:]+|\[.+\]):(\d+)$/.exec(entry) ?? []
  if (port !== undefined && port !== (url.port || (url.protocol === 'https:' ? '443' : '80'))) {
    return false
  }
  const host = url.hostname.replace(/^\[|[\].]$/g, '')
  if (isIP(host) !== 0) return isInNetwork(host, hosts.replace(/[[\]]/g, ''))
  const domain = hosts.replace(/^\*?\.?|\.$/g, '')
  return domain !== '' && (host === domain || host.endsWith(`.${domain}`))
}

function isInNetwork(address: string, network: string): boolean {
  const [family, maxBits] = isIP(address) === 4 ? (['ipv4', 32] as const) : (['ipv6', 128] as const)
  const [, base = '', bits = maxBits] = /^([^/]+)(?:\/(\d+))?$/.exec(network) ?? []
  if (isIP(base) !== isIP(address) || Number(bits) > maxBits) return false
  const list = new BlockList()
  list.addSubnet(base, Number(bits), family)
  return list.check(address, family)
}
