import { readdir, readlink, realpath } from 'node:fs/promises'
import { dirname, join, resolve } from 'node:path'

/** Returns where the links in a directory lead: first as they name it, and then without further links. Skips broken links. */
export async function findLinkTargets(directory: string): Promise<readonly string[]> {
  const entries = await readdir(directory, { withFileTypes: true }).catch(() => [])
  const links = entries.filter((entry) => entry.isSymbolicLink())
  const targets = links.map(async ({ name }) => {
    const link = join(directory, name)
    return [resolve(dirname(link), await readlink(link)), await realpath(link)]
  })
  const results = await Promise.allSettled(targets)
  return results.flatMap((result) => (result.status === 'fulfilled' ? result.value : []))
}
