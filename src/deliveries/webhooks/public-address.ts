import ipaddr from 'ipaddr.js'

/** Azure's virtual machine agent, which has an address in the public range. */
const METADATA = '168.63.129.16'
/** The only IPv6 range assigned for public use (RFC 4291). */
const GLOBAL_IPV6 = ipaddr.parseCIDR('2000::/3')

/**
 * True for a public Internet address. False for loopback, private, link-local, metadata and
 * multicast addresses, for forms that embed another address, such as IPv4 in IPv6, and for invalid
 * addresses.
 */
export function isPublicAddress(text: string): boolean {
  if (!ipaddr.isValid(text) || text === METADATA) return false
  // Programs interpret old forms of IPv4 addresses, such as 0177.1, differently.
  if (!text.includes(':') && !ipaddr.IPv4.isValidFourPartDecimal(text)) return false
  const address = ipaddr.parse(text)
  if (address.range() !== 'unicast') return false
  return address.kind() === 'ipv4' || address.match(GLOBAL_IPV6)
}
