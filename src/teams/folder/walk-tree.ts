import * as fs from 'node:fs'
import { systemCode } from '../../errors.ts'
import { PIN, pinnedPath } from '../../system/files/pinned.ts'

/** Each level keeps a descriptor open. */
const MAX_DEPTH = 200
/** How often a folder is listed if programs keep renaming its entries. */
const MAX_LISTINGS = 5

/** An open file or folder. Its paths have one character for each byte, and are valid until the walk continues. */
export interface TreeEntry {
  /** The path below the top of the walk, with a leading slash. It is empty for the top. */
  readonly below: string
  /** The path of the entry's name, through its open parent. */
  readonly path: string
  /** A path that stays this entry if a user renames it or puts a link in its place. */
  readonly pinned: string
  readonly found: fs.Stats
  /** Leaves out the contents of this folder. */
  readonly skip: () => void
}

export interface WalkOptions {
  /** Called for an entry that cannot be opened or listed, or that is on another file system. */
  readonly onProblem: (below: string) => void
  /** Whether a folder comes after its contents. Otherwise it is listed after the caller has handled it. */
  readonly foldersLast?: boolean
}

/** Yields a file, or a folder with all its files and folders. It follows no link, also none that appears meanwhile. */
export function* walkTree(top: string, options: WalkOptions): Generator<TreeEntry> {
  let device: number | undefined

  /** Returns false if the name has disappeared. */
  function* visit(path: string, below: string, seen: Set<string>): Generator<TreeEntry, boolean> {
    let descriptor: number | undefined
    try {
      descriptor = fs.openSync(Buffer.from(path, 'latin1'), PIN)
      const found = fs.fstatSync(descriptor)
      const key = `${found.ino}${path}`
      if (seen.has(key) || !(found.isFile() || found.isDirectory())) return true
      seen.add(key)
      device ??= found.dev
      if (found.dev !== device || below.split('/').length > MAX_DEPTH) options.onProblem(below)
      else yield* withContents({ below, path, pinned: pinnedPath(descriptor), found })
    } catch (error) {
      if (systemCode(error) === undefined) throw error
      if (systemCode(error) === 'ENOENT') return false
      options.onProblem(below)
    } finally {
      if (descriptor !== undefined) fs.closeSync(descriptor)
    }
    return true
  }

  function* withContents(open: Omit<TreeEntry, 'skip'>): Generator<TreeEntry> {
    let isComplete = open.found.isFile()
    const entry = { ...open, skip: () => void (isComplete = true) }
    if (!options.foldersLast) yield entry
    const seen = new Set<string>()
    for (let listings = 0; !isComplete && listings < MAX_LISTINGS; listings++) {
      isComplete = true
      for (const name of fs.readdirSync(open.pinned, 'latin1')) {
        // Programs save by renaming a temporary file, whose new name this listing may lack.
        if (!(yield* visit(`${open.pinned}/${name}`, `${open.below}/${name}`, seen)))
          isComplete = false
      }
    }
    if (options.foldersLast) yield entry
  }

  yield* visit(top, '', new Set())
}
