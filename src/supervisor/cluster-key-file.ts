import { chmod, chown, copyFile, mkdir, readFile, rename, stat, writeFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import { findAccount } from '../system/accounts/accounts.ts'
import { dataPaths, type Config } from '../config.ts'
import { ignoring } from '../errors.ts'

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
  await writeFile(`${file}.new`, key, { mode: 0o600, flush: true })
  if (present !== undefined) {
    const { mode, uid, gid } = await stat(file)
    await copyFile(file, `${file}.before-restore`)
    if (root) for (const each of ['new', 'before-restore']) await chown(`${file}.${each}`, uid, gid)
    await chmod(`${file}.new`, mode & 0o777)
  } else if (root && config.database.url !== undefined) {
    // With the built-in database, root starts the node and reads the key for it.
    const node = await findAccount(config.node.user)
    if (node !== undefined) {
      await chown(`${file}.new`, 0, node.gid)
      await chmod(`${file}.new`, 0o640)
    }
  }
  await rename(`${file}.new`, file)
}
