import { mkdir, readFile, stat } from 'node:fs/promises'
import { dirname } from 'node:path'
import { findAccount } from '../system/accounts/accounts.ts'
import { dataPaths, type Config } from '../config.ts'
import { ignoring } from '../errors.ts'
import { replaceFile } from '../system/files/replace-file.ts'

/** Returns the content of the cluster key's file, or undefined if it does not exist. */
export async function readKeyText(config: Config): Promise<string | undefined> {
  return readFile(dataPaths(config).clusterKey, 'utf8').catch(ignoring('ENOENT'))
}

/**
 * Replaces the cluster key atomically and keeps a copy of the previous one. Accounts that could read the previous file
 * can read the new one. Without a previous file, root gives access to the nodes' group if nodes are separate services.
 */
export async function replaceKey(config: Config, key: string, root: boolean): Promise<void> {
  const file = dataPaths(config).clusterKey
  const present = await readKeyText(config)
  if (present === key) return
  await mkdir(dirname(file), { recursive: true })
  if (present !== undefined) {
    const { mode, uid, gid } = await stat(file)
    const access = { mode, owner: root ? { uid, gid } : undefined, flush: true }
    replaceFile(`${file}.before-restore`, present, access)
    return replaceFile(file, key, access)
  }
  // With the built-in database, root starts the node and reads the key for it.
  const isSeparate = root && config.database.url !== undefined
  const node = isSeparate ? await findAccount(config.node.user) : undefined
  const access = node && { mode: 0o640, owner: { uid: 0, gid: node.gid } }
  replaceFile(file, key, { ...access, flush: true })
}
