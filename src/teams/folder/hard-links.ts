import type { Stats } from 'node:fs'

type Sighting = Pick<Stats, 'ino' | 'nlink' | 'ctimeMs' | 'mtimeMs' | 'isFile'>

/** Counts the names of files during a walk. All names share one ACL, so a file with a name outside must keep its own. */
export class HardLinks {
  readonly #incomplete = new Map<number, { readonly last: Sighting; readonly names: string[] }>()
  readonly #renamed = new Set<number>()

  /** Notes a name, and returns true if the walk has now met all names of the entry. */
  isLastName({ found, below }: { readonly found: Sighting; readonly below: string }): boolean {
    if (!found.isFile()) return true
    const { last = found, names = [] } = this.#incomplete.get(found.ino) ?? {}
    names.push(below)
    // A user who renames a file ahead of the walk could have one name counted twice.
    if (found.ctimeMs !== last.ctimeMs && found.mtimeMs === last.mtimeMs)
      this.#renamed.add(found.ino)
    const isLast = (this.#renamed.has(found.ino) ? 1 : names.length) >= found.nlink
    if (isLast) this.#incomplete.delete(found.ino)
    else this.#incomplete.set(found.ino, { last: found, names })
    return isLast
  }

  /** After the walk: returns the names of the files that may have further names outside. */
  linkedOutside(): readonly { readonly ino: number; readonly below: string }[] {
    return [...this.#incomplete].flatMap(([ino, { names }]) =>
      names.map((below) => ({ ino, below })),
    )
  }
}
