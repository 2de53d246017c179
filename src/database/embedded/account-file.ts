import { constants } from 'node:fs'
import { open, type FileHandle } from 'node:fs/promises'

/**
 * Opens a file in the directory of the built-in server. The server's account owns that directory,
 * so a root process must not follow links there. Throws if the path is a link, has other hard
 * links, or is not a regular file.
 */
export async function openAccountFile(file: string, flags: number): Promise<FileHandle> {
  // Non-blocking, because opening a pipe would wait for its other end.
  const handle = await open(file, flags | constants.O_NOFOLLOW | constants.O_NONBLOCK, 0o600)
  const stats = await handle.stat()
  if (stats.isFile() && stats.nlink === 1) return handle
  await handle.close()
  throw new Error(`${file} must be a regular file without other hard links.`)
}
