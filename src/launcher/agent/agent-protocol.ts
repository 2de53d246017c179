// What nodes and session agents agree on. A session outlives upgrades of the nodes, so a node must understand older
// agents: add to this protocol, and never change what is here.
import { hkdfSync } from 'node:crypto'
import type { SecureContextOptions } from 'node:tls'
import type { JobPort } from '../service/job.ts'

/**
 * What a connection to an agent leads to: the IDE, the agent's own answers about the session, the SSH front, or a web
 * app on a loopback port of the session's host.
 */
export type AgentDestination = 'ide' | 'questions' | 'ssh' | Pick<JobPort, 'address' | 'port'>

/**
 * The TLS options of both ends. TLS 1.3 with a pre-shared key (RFC 8446, 2.2) proves to each end that the other one
 * knows the session's key, so no certificates are needed. Without a list of authorities Node would load its own for
 * each context, and with its default curves a handshake takes five times as long.
 */
export const AGENT_TLS: SecureContextOptions = {
  minVersion: 'TLSv1.3',
  maxVersion: 'TLSv1.3',
  ciphers: 'TLS_AES_128_GCM_SHA256',
  ecdhCurve: 'X25519:P-256',
  ca: [],
}

/** The first byte from the agent, after the handshake: whether the destination accepted the connection. */
export const OPENED = {
  connected: 1,
  /** Nothing listens there. */
  refused: 2,
  /** Another account, or another program than one of the session, listens on this port. */
  foreign: 3,
} as const

/** The ports among which agents choose, unless their Launcher cluster has a range of its own. */
export const AGENT_PORTS = '20000-29999'
const CANDIDATES = 16

/** Returns whether a text such as `20000-29999` is a range of ports that users may listen on. */
export function isPortRange(text: string): boolean {
  const [first = 0, last = 0] = /^\d{4,5}-\d{4,5}$/.test(text) ? text.split('-').map(Number) : []
  return first >= 1024 && first <= last && last <= 65_535
}

/**
 * Returns the ports of a range on which the agent with this key may listen, in order of preference. Both ends derive them
 * from the key, so no port has to pass through files or a scheduler, and other users cannot predict them.
 */
export function agentPorts(key: Buffer, range = AGENT_PORTS): readonly number[] {
  const [first = 0, last = 0] = range.split('-').map(Number)
  const size = last - first + 1
  // Twice as many as needed, because some may be equal.
  const bytes = Buffer.from(hkdfSync('sha256', key, '', 'atelier agent ports', 8 * CANDIDATES))
  const ports = new Set<number>()
  for (let at = 0; at < bytes.length; at += 4) ports.add(first + (bytes.readUInt32BE(at) % size))
  // In a small range, too many are equal.
  for (let port = first; port <= last && ports.size < CANDIDATES; port++) ports.add(port)
  return [...ports].slice(0, CANDIDATES)
}

/** Returns the identity of the pre-shared key, which names the destination. */
export function formatIdentity(destination: AgentDestination): string {
  if (typeof destination === 'string') return destination
  const { address, port } = destination
  return `port:${address === '::1' ? '[::1]' : address}:${port}`
}

/** Parses an identity. Returns undefined if it names no destination. */
export function parseDestination(identity: string): AgentDestination | undefined {
  if (identity === 'ide' || identity === 'questions' || identity === 'ssh') return identity
  const [, address, port] = /^port:(127\.0\.0\.1|\[::1\]):([1-9]\d{0,4})$/.exec(identity) ?? []
  if (address === undefined || Number(port) > 65_535) return undefined
  return { address: address === '127.0.0.1' ? address : '::1', port: Number(port) }
}
