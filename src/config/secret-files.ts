import { readFileSync, statSync } from 'node:fs'
import { isAbsolute } from 'node:path'
import { systemCode } from '../errors.ts'
import { closedToNode, closeToOthers, letNodeRead } from '../system/files/secret-access.ts'
import { requireUtf8 } from './require-utf8.ts'
import type { TomlPath } from './diagnostics/key-lines.ts'
import { configKeys } from './keys.ts'
import { isTable, type Table } from './settings.ts'

/** A mistake in one key: `says` follows the key's name. */
export interface Mistake {
  readonly path: TomlPath
  readonly says: string
}

/** A file that has the value of a secret key. */
export interface SecretFile {
  /** The path of the key, without `_file`. */
  readonly path: readonly string[]
  readonly file: string
}

/**
 * Replaces each `<key>_file` of a secret key with the content of that file, without the final line break. Returns the
 * files and the mistakes found. A file that every user on the machine can read is a mistake.
 */
export function readSecretFiles(raw: Table): {
  readonly files: readonly SecretFile[]
  readonly mistakes: readonly Mistake[]
} {
  const files: SecretFile[] = []
  const mistakes: Mistake[] = []
  const nodeUser = nodeUserIn(raw)
  for (const { table, key, named } of configKeys().filter(({ secret }) => secret)) {
    const [whole, fileKey] = [raw[table], `${key}_file`]
    const names = named && isTable(whole) ? Object.keys(whole) : [undefined]
    for (const name of names) {
      const values = name !== undefined && isTable(whole) ? whole[name] : whole
      if (!isTable(values) || !Object.hasOwn(values, fileKey)) continue
      const path = name === undefined ? [table] : [table, name]
      const file = values[fileKey]
      delete values[fileKey]
      const outcome = Object.hasOwn(values, key)
        ? { says: `is set together with ${path.join('.')}.${key}; keep only one of them` }
        : readSecret(file, nodeUser)
      if ('says' in outcome) mistakes.push({ path: [...path, fileKey], ...outcome })
      else values[key] = outcome.secret
      files.push({ path: [...path, key], file: String(file) })
    }
  }
  return { files, mistakes }
}

/** Returns the account of the node (node.user) in a configuration that is not validated yet. */
function nodeUserIn({ node }: Table): string {
  const user = isTable(node) ? node['user'] : undefined
  return String(user ?? configKeys().find(({ name }) => name === 'node.user')?.standard)
}

/** Returns the secret in a file, or the mistake in words that follow the name of its key. */
export function readSecret(file: unknown, nodeUser: string): { secret: string } | { says: string } {
  if (typeof file !== 'string' || !isAbsolute(file)) {
    return { says: 'must be the absolute path of a file that contains the secret' }
  }
  try {
    if ((statSync(file).mode & 0o007) !== 0) {
      return {
        says: `names ${file}, which every user of this server can read; fix this with: ${closeToOthers(file, nodeUser)}`,
      }
    }
    const text = requireUtf8(readFileSync(file))
    if (typeof text !== 'string') {
      return { says: `names ${file}, which ${text.says} (line ${text.line})` }
    }
    const secret = text.replace(/\r?\n$/, '')
    return secret === '' ? { says: `names ${file}, which is empty` } : { secret }
  } catch (error) {
    // Any account may read the configuration, so the current account need not be the node's.
    const isClosed = closedToNode(error, nodeUser) !== undefined
    const mend = isClosed ? `; to let the node read it, run: ${letNodeRead(file, nodeUser)}` : ''
    return { says: `names ${file}, which ${whyUnread(error)}${mend}` }
  }
}

/** Returns why a file could not be read, in words that follow its name. */
export function whyUnread(error: unknown): string {
  const code = systemCode(error)
  if (code === 'ENOENT' || code === 'ENOTDIR') return 'does not exist'
  if (code === 'EACCES' || code === 'EPERM') return 'this account is not allowed to read'
  if (code === 'EISDIR') return 'is a directory'
  return `cannot be read (${code ?? 'for an unknown reason'})`
}
