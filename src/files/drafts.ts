import { randomUUID } from 'node:crypto'
import { lstat, readdir } from 'node:fs/promises'
import { posix } from 'node:path'
import { removeTree } from './changes.ts'
import { type Bytes, onDisk } from './path-text.ts'

/** The start of the names of incomplete uploads. */
export const PARTIAL = '.atelier-upload-'
/** The start of the names of incomplete copies, and of moved originals that are being deleted. */
export const COPYING = '.atelier-copy-'

/** How long an incomplete upload or copy is kept, in ms. */
const KEPT_MS = 7 * 86_400_000

/** Returns a new hidden path in a folder, for an incomplete copy. */
export function draftIn(folder: Bytes): Bytes {
  return posix.join(folder, COPYING + randomUUID())
}

/** Deletes a draft. Never throws: `removeAbandoned` deletes what remains. */
export async function discard(draft: Bytes): Promise<void> {
  await removeTree(draft).catch(() => undefined)
}

/** Removes the incomplete uploads and copies that closed pages and killed file servers have left in a folder. */
export async function removeAbandoned(folder: Bytes): Promise<void> {
  for (const name of await readdir(onDisk(folder), 'latin1').catch(() => [])) {
    const isUpload = name.startsWith(PARTIAL)
    if (!isUpload && !name.startsWith(COPYING)) continue
    const path = posix.join(folder, name)
    const found = await lstat(onDisk(path)).catch(() => undefined)
    if (found === undefined || (isUpload && !found.isFile())) continue
    // A copy has the modification time of its original.
    if (Date.now() - (isUpload ? found.mtimeMs : found.ctimeMs) > KEPT_MS) await discard(path)
  }
}
