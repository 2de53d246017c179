import { readdir, readFile, writeFile } from 'node:fs/promises'
import { posix } from 'node:path'
import { STATES } from '../ides/rstudio/front/protocol.ts'
import { tryJson } from '../system/fallbacks.ts'
import type { FileBin } from './bin.ts'
import { exists, removeTree } from './changes.ts'
import { type Bytes, onDisk, readName, readPath, writePath } from './path-text.ts'
import type { SessionRemoval } from './protocol.ts'

/** The file in a removed state with the settings of its session. */
const SETTINGS = 'atelier-session.json'

/** Moves the folders in which RStudio sessions save their state to the bin and back. */
export class SavedSessions {
  readonly #bin: FileBin
  readonly #states: Bytes

  constructor({ bin, home }: { readonly bin: FileBin; readonly home: Bytes }) {
    this.#bin = bin
    this.#states = posix.join(home, STATES)
  }

  /** Returns the ids of the sessions that have a saved state. */
  async ids(): Promise<readonly string[]> {
    const ids = await readdir(onDisk(this.#states), 'latin1').catch(() => [])
    // A restored R creates its old folder again, only for the cache of its profiler.
    const hasState = await Promise.all(
      ids.map((id) => exists(posix.join(this.#states, id, 'sessions'))),
    )
    return ids.filter((_, index) => hasState[index])
  }

  /** Moves the state of a session to the bin, if it has one. */
  async remove({ id, name, settings, forGood }: SessionRemoval): Promise<void> {
    const folder = posix.join(this.#states, readName(id))
    if (!(await exists(folder))) return
    if (forGood) return removeTree(folder)
    const file = onDisk(posix.join(folder, SETTINGS))
    // Without the file, the session returns with default settings.
    if (settings) await writeFile(file, JSON.stringify(settings)).catch(() => undefined)
    const stored = (await readSettings(folder)) as { readonly name?: unknown }
    const title = name ?? (typeof stored.name === 'string' ? stored.name : id)
    await this.#bin.put(folder, Buffer.from(`RStudio session ${title}`).toString('latin1'))
  }

  /** Returns the settings of the session whose state is this entry of the bin; null for any other entry. */
  async settingsOf({ path }: { readonly path: string }): Promise<object | null> {
    const from = await this.#bin.earlierPath(readPath(path))
    return posix.dirname(from) === this.#states ? readSettings(readPath(path)) : null
  }

  /** Makes an entry of the bin the state of the session `id`, and returns its new path. */
  async restore({ path, id }: { readonly path: string; readonly id: string }): Promise<string> {
    const folder = posix.join(this.#states, readName(id))
    await this.#bin.restoreTo(readPath(path), folder)
    return writePath(folder)
  }
}

async function readSettings(folder: Bytes): Promise<object> {
  const text = await readFile(onDisk(posix.join(folder, SETTINGS)), 'utf8').catch(() => '')
  const settings = tryJson(text)
  return typeof settings === 'object' && settings !== null ? settings : {}
}
