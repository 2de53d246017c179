import { stat, statfs } from 'node:fs/promises'
import { type Bytes, onDisk } from './path-text.ts'
import type { FolderPage } from './protocol.ts'

/** Returns the space of a folder's disk. Returns undefined if that is the home's disk, or if it reports no size. */
export async function otherDisk(folder: Bytes, home: Bytes): Promise<FolderPage['disk']> {
  if (folder === home) return undefined
  const [own, ofHome] = await Promise.all(
    [folder, home].map((each) => diskOf(each).catch(() => undefined)),
  )
  if (!own?.blocks) return undefined
  // A project quota shows as a file system of another size.
  if (own.dev === ofHome?.dev && own.blocks === ofHome.blocks) return undefined
  return { used: (own.blocks - own.bfree) * own.bsize, free: own.bavail * own.bsize }
}

async function diskOf(folder: Bytes) {
  const [{ dev }, { bsize, blocks, bfree, bavail }] = await Promise.all([
    stat(onDisk(folder)),
    statfs(onDisk(folder)),
  ])
  return { dev, bsize, blocks, bfree, bavail }
}
