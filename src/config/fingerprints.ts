import { createHmac } from 'node:crypto'
import type { Config } from '../config.ts'
import { configKeys, valueOf } from './keys.ts'

/** Matches the keys that may differ between nodes: addresses, ports, and a node's own files and GPUs. */
const OWN =
  /^(server|data|node|gossip|peer|log|metrics|ides|python|r)\.|^(database\.url|cluster\.key_file|cluster\.seeds|launcher\.key_file|launcher\.assign_gpus|placement\.program|routing\.internal_url)$/

/**
 * Returns a fingerprint for each key that must be the same on all nodes. `key` keeps the fingerprints from revealing
 * secrets.
 */
export function fingerprints(config: Config, key: Buffer): Readonly<Record<string, string>> {
  const shared = configKeys().filter(({ name }) => !OWN.test(name))
  return Object.fromEntries(
    shared.map((each) => [each.name, fingerprintOf(valueOf(config, each), key)]),
  )
}

function fingerprintOf(value: unknown, key: Buffer): string {
  const text = JSON.stringify(value, sorted) ?? 'undefined'
  return createHmac('sha256', key).update(text).digest('base64url').slice(0, 10)
}

/** Sorts the keys of a table, because their order in the file has no meaning. */
function sorted(_name: string, value: unknown): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
}
