import { statfs } from 'node:fs/promises'

/** The size and free space of a file system, in bytes. */
export interface Space {
  readonly size: number
  /** The space that an account without root can still use. */
  readonly free: number
}

/**
 * Measures the free space of file systems. A file system that hangs, such as a network mount, gets no second request
 * until it answers.
 */
export class FreeSpace {
  readonly #folders: Readonly<Record<string, string>>
  readonly #looking = new Set<string>()
  readonly #cache = new Map<string, Space>()

  /** Takes the folders by name. */
  constructor(folders: Readonly<Record<string, string>>) {
    this.#folders = folders
  }

  /** Returns the last results by name, without file systems that hang, and starts new measurements for the next call. */
  look(): ReadonlyMap<string, Space> {
    const known = new Map([...this.#cache].filter(([name]) => !this.#looking.has(name)))
    for (const [name, folder] of Object.entries(this.#folders)) void this.#lookAt(name, folder)
    return known
  }

  async #lookAt(name: string, folder: string): Promise<void> {
    if (this.#looking.has(name)) return
    this.#looking.add(name)
    try {
      const { bsize, blocks, bavail } = await statfs(folder)
      this.#cache.set(name, { size: blocks * bsize, free: bavail * bsize })
    } catch {
      this.#cache.delete(name)
    } finally {
      this.#looking.delete(name)
    }
  }
}
