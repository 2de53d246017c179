import { constants } from 'node:fs'
import { open, rm, type FileHandle } from 'node:fs/promises'
import { pipeline } from 'node:stream/promises'
import { openAccountFile } from './account-file.ts'
import type { ServerAccount } from './server-account.ts'

/** Maximum size of the built-in server's log file in bytes, between two checks. */
export const SERVER_LOG_LIMIT = 8 * 1024 * 1024

/** Opens the log file for appending, readable only by the server's account. */
export async function openServerLog(
  file: string,
  account: ServerAccount | undefined,
): Promise<FileHandle> {
  const { O_WRONLY, O_APPEND, O_CREAT } = constants
  const handle = await openAccountFile(file, O_WRONLY | O_APPEND | O_CREAT)
  if (account) await handle.chown(account.uid, account.gid)
  return handle
}

/**
 * Moves the content of a log file above `limit` bytes to `<file>.1` and truncates the original. A
 * running server appends, so it continues at the start.
 */
export async function trimServerLog(file: string, limit: number): Promise<void> {
  const handle = await openAccountFile(file, constants.O_RDWR)
  try {
    if ((await handle.stat()).size <= limit) return
    await rm(`${file}.1`, { force: true })
    const copy = await open(`${file}.1`, 'wx', 0o600)
    await pipeline(
      handle.createReadStream({ start: 0, autoClose: false }),
      copy.createWriteStream(),
    )
    await handle.truncate()
  } finally {
    await handle.close()
  }
}

/** Returns what the server has written after `offset`, at most the last 2000 bytes. */
export async function serverLogEnd(file: string, offset: number): Promise<string> {
  const handle = await openAccountFile(file, constants.O_RDONLY)
  try {
    const { size } = await handle.stat()
    const start = Math.max(Math.min(offset, size), size - 2000)
    const { buffer, bytesRead } = await handle.read(Buffer.alloc(size - start), { position: start })
    return buffer.toString('utf8', 0, bytesRead).trim()
  } finally {
    await handle.close()
  }
}
