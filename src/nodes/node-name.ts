import { writeFileSync } from 'node:fs'
import { hostname } from 'node:os'
import { join } from 'node:path'
import type { Config } from '../config.ts'
import { readText } from '../system/files/file-access.ts'

/**
 * Returns the name of this node: the configured one, or the host name at the first start, which is
 * stored in the data directory. Sessions belong to a node by name, so the name must not change with
 * the host name.
 */
export function nodeName(config: Pick<Config, 'node' | 'data'>): string {
  const known = knownNodeName(config)
  if (known !== undefined) return known
  writeFileSync(nameFile(config), `${hostname()}\n`)
  return hostname()
}

/** Returns the configured or stored name of this node; undefined before the first start. */
export function knownNodeName(config: Pick<Config, 'node' | 'data'>): string | undefined {
  if (config.node.name !== undefined) return config.node.name
  return readText(nameFile(config))?.trim() || undefined
}

function nameFile({ data }: Pick<Config, 'data'>): string {
  return join(data.directory, 'node.name')
}
