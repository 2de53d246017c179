import { statSync } from 'node:fs'
import type { Config } from '../../../config.ts'
import { nodeAccount } from '../../../system/accounts/node-account.ts'
import { letNodeRead } from '../../../system/files/secret-access.ts'
import { failed } from '../check.ts'

/** Returns a failure if the node's account cannot read one of these files for sign-in, although root can. */
export async function unreadableByNode(config: Config, files: readonly (string | undefined)[]) {
  // The check "account" reports a missing account.
  const node = await nodeAccount(config).catch(() => undefined)
  const closed = files.find((file) => {
    if (file === undefined || node === undefined) return false
    const { uid, gid, mode } = statSync(file)
    return (mode & (uid === node.uid ? 0o400 : gid === node.gid ? 0o040 : 0o004)) === 0
  })
  if (closed === undefined) return undefined
  return failed(
    `Nobody can sign in, because the node cannot read ${closed}.`,
    `Allow it: ${letNodeRead(closed, config.node.user)}`,
  )
}
