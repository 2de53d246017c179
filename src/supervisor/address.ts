/**
 * Maps wildcard addresses to loopback addresses. Not to localhost, because another program may listen on its other
 * address.
 */
const ANY: Readonly<Record<string, string>> = { '0.0.0.0': '127.0.0.1', '::': '::1' }

/** Returns the URL at which this machine reaches a server that listens on `host` and `port`. */
export function formatAddress(host: string, port: number): string {
  const name = ANY[host] ?? host
  return `http://${name.includes(':') ? `[${name}]` : name}:${port}`
}
