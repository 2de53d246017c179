import { resolve } from 'node:path'
import { FileBin } from './bin.ts'
import { ownPaths } from './own-paths.ts'
import { readPath, writePath } from './path-text.ts'
import { about } from './problems.ts'
import { Relocations } from './relocation.ts'

/** Moves a file or folder as the page Files does, but in this process. Throws the errors of the file server. */
export async function moveAsUser(
  environment: NodeJS.ProcessEnv,
  path: string,
  newPath: string,
): Promise<{ readonly newPath: string; readonly note: string | null }> {
  const places = ownPaths(environment)
  const relocations = new Relocations({ bin: new FileBin(places), home: places.home })
  const [from, to] = [readPath(resolve(path)), readPath(resolve(newPath))]
  const note = await about(from, 'move', () => relocations.moveToPath(from, to))
  return { newPath: writePath(to), note: note ?? null }
}
