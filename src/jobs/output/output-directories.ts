import { join } from 'node:path'
import { ignoring } from '../../errors.ts'
import { isJobId, outputFiles } from './output-files.ts'
import { onStorage } from './storage.ts'

/** Manages the directories below `root` that contain the output of jobs. */
export class OutputDirectories {
  readonly #root: string

  constructor({ root }: { readonly root: string }) {
    this.#root = root
  }

  /** Yields the ids of all jobs with output, in batches. Other files are ignored. */
  async *ids(): AsyncGenerator<readonly string[]> {
    for (const group of await entries(this.#root)) {
      if (!/^[A-Za-z0-9_-]{2}$/.test(group)) continue
      const ids = await entries(join(this.#root, group))
      yield ids.filter((id) => isJobId(id) && id.startsWith(group))
    }
  }

  /** True if the output was not written for this many ms. */
  async isOlder(id: string, ms: number): Promise<boolean> {
    const { directory, output } = outputFiles(this.#root, id)
    const times = await Promise.all(
      [directory, output].map(async (path) => {
        const found = await onStorage((fs) => fs.stat(path)).catch(() => undefined)
        return found?.mtimeMs ?? 0
      }),
    )
    return Date.now() - Math.max(...times) > ms
  }

  /** Deletes the output of a job, if any. Throws the errors of node:fs. */
  async remove(id: string): Promise<void> {
    const { directory } = outputFiles(this.#root, id)
    // One by one, because a recursive removal uses a thread for each file.
    for (const name of await entries(directory)) await removeTree(join(directory, name))
    await removeTree(directory)
    // The parent may contain other jobs, or get new ones.
    await onStorage((fs) => fs.rmdir(join(directory, '..'))).catch(() => undefined)
  }
}

function removeTree(path: string): Promise<void> {
  return onStorage((fs) => fs.rm(path, { recursive: true, force: true }))
}

async function entries(path: string): Promise<readonly string[]> {
  return (await onStorage((fs) => fs.readdir(path)).catch(ignoring('ENOENT', 'ENOTDIR'))) ?? []
}
