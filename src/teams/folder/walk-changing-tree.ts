import { lstatSync, type Stats } from 'node:fs'
import { tryOr } from '../../system/fallbacks.ts'
import { type TreeEntry, type WalkOptions, walkTree } from './walk-tree.ts'

/** A folder into which a program keeps writing changes during every pass. */
const MAX_PASSES = 3

/**
 * Walks a tree, and then returns to the folders that have changed meanwhile. A single pass misses what users move into
 * a folder that it has already listed. So an entry may come again, except a file with hard links, whose names callers count.
 */
export function* walkChangingTree(
  top: string,
  options: Pick<WalkOptions, 'onProblem'>,
): Generator<TreeEntry> {
  /** The stamps of the folders that need no further pass, by their paths. */
  const listed = new Map<string, string>()
  /** The pass that has met a file with hard links, by its inode. */
  const passOfLinks = new Map<number, number>()
  for (let pass = 0; pass < MAX_PASSES; pass++) {
    if (pass > 0 && !forgetChanged(top, listed)) return
    for (const entry of walkTree(top, options)) {
      const { below, found } = entry
      if (found.isDirectory()) {
        if (listed.get(below) === stampOf(found)) {
          entry.skip()
          continue
        }
        listed.set(below, stampOf(found))
      } else if (found.nlink > 1) {
        if ((passOfLinks.get(found.ino) ?? pass) !== pass) continue
        passOfLinks.set(found.ino, pass)
      }
      yield entry
    }
  }
}

/** Removes the changed folders and those above them from `listed`. Returns false if no folder has changed. */
function forgetChanged(top: string, listed: Map<string, string>): boolean {
  const { size } = listed
  for (const [below, stamp] of listed) {
    if (tryOr(() => stampOf(lstatSync(Buffer.from(top + below, 'latin1'))), '') === stamp) continue
    const names = below.split('/')
    for (; names.length > 0; names.pop()) listed.delete(names.join('/'))
  }
  return listed.size < size
}

function stampOf({ ino, mtimeMs }: Stats): string {
  return `${ino} ${mtimeMs}`
}
