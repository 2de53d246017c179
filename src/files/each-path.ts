import { asAtelierError } from '../errors.ts'
import { type Bytes, readPath, writePath } from './path-text.ts'
import { about, type Verb } from './problems.ts'
import type { Moved } from './protocol.ts'

/** Runs an action for each path, and reports each problem instead of stopping at the first one. */
export async function forEachPath(
  paths: readonly string[],
  verb: Verb,
  action: (path: Bytes, addNote: (note: string | undefined) => void) => Promise<Bytes | null>,
): Promise<readonly Moved[]> {
  const all: Moved[] = []
  for (const path of paths) {
    try {
      let note: string | undefined
      const from = readPath(path)
      const moved = await about(from, verb, () => action(from, (text) => (note = text)))
      const newPath = moved === null ? null : writePath(moved)
      all.push({ path, newPath, problem: null, code: null, ...(note !== undefined && { note }) })
    } catch (error) {
      const { code, message } = asAtelierError(error)
      all.push({ path, newPath: null, problem: message, code })
    }
  }
  return all
}

/** Returns a function that examines each folder only once, because the paths of a request mostly share one. */
export function oncePerFolder<T>(
  examine: (folder: Bytes) => Promise<T>,
): (folder: Bytes) => Promise<T> {
  const results = new Map<Bytes, Promise<T>>()
  return (folder) => {
    const result = results.get(folder) ?? examine(folder)
    results.set(folder, result)
    return result
  }
}
