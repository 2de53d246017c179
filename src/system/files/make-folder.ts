import { mkdirSync, statSync } from 'node:fs'
import { mkdir, stat } from 'node:fs/promises'
import { dirname } from 'node:path'
import { systemCode } from '../../errors.ts'

// Node's own recursive mkdir never returns where the system refuses new folders with ENOENT, as autofs and /proc do.

/**
 * Creates a folder, with the folders above it that are missing. Returns the topmost folder that it created, or undefined
 * if the folder existed.
 */
export async function makeFolder(
  path: string | Buffer,
  mode?: number,
): Promise<string | undefined> {
  try {
    return await makeOne(path, mode)
  } catch (error) {
    if (systemCode(error) !== 'ENOENT') throw error
    const first = await makeFolder(folderAbove(path), mode)
    const own = await makeOne(path, mode)
    return first ?? own
  }
}

/** Creates a folder like `makeFolder`, and blocks until it exists. */
export function makeFolderSync(path: string, mode?: number): void {
  try {
    makeOneSync(path, mode)
  } catch (error) {
    if (systemCode(error) !== 'ENOENT') throw error
    makeFolderSync(dirname(path), mode)
    makeOneSync(path, mode)
  }
}

async function makeOne(path: string | Buffer, mode?: number): Promise<string | undefined> {
  try {
    await mkdir(path, { mode })
    return path.toString()
  } catch (error) {
    if (await isFolder(path)) return undefined
    throw error
  }
}

function makeOneSync(path: string, mode?: number): void {
  try {
    mkdirSync(path, { mode })
  } catch (error) {
    if (!isFolderSync(path)) throw error
  }
}

/** Paths on disk may contain any bytes. */
function folderAbove(path: string | Buffer): string | Buffer {
  if (typeof path === 'string') return dirname(path)
  return Buffer.from(dirname(path.toString('latin1')), 'latin1')
}

async function isFolder(path: string | Buffer): Promise<boolean> {
  return stat(path).then(
    (found) => found.isDirectory(),
    () => false,
  )
}

function isFolderSync(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() ?? false
}
