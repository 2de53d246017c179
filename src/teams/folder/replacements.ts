import { spawnSync } from 'node:child_process'
import * as fs from 'node:fs'
import { dirname } from 'node:path'
import { writtenFiles } from '../../system/linux/written-files.ts'
import { PIN, pinnedPath } from '../../system/files/pinned.ts'
import type { Acl } from './acl.ts'
import { attributes, exists, type FolderOwner } from './folder-owner.ts'
import type { TreeEntry } from './walk-tree.ts'

/** Copies standard input to standard output, with a hole for each block of zeros. */
const DD_ARGUMENTS = ['ibs=1M', 'obs=4096', 'conv=sparse']

interface ReplacementDeps {
  readonly keeper: FolderOwner
  /** The pinned folder of the team. */
  readonly top: string
  readonly aclOf: (found: fs.Stats) => Acl
}

/**
 * Replaces entries with copies that belong to the keeper. Only an owner of the team can ask for that, because a program may
 * still write to the original.
 */
export class Replacements {
  readonly #deps: ReplacementDeps
  readonly #writtenPaths: ReadonlySet<string>
  readonly #writtenInodes = new Set<number>()
  /** The first copy of each original, by the original's inode. Its other names in the team become links to that copy. */
  readonly #copies = new Map<number, { below: string; ino: number; original: fs.Stats }>()

  constructor(deps: ReplacementDeps) {
    this.#deps = deps
    this.#writtenPaths = deps.keeper.as(0, writtenFiles)
  }

  /** Notes whether a program has opened a file by this name. Call it for all names before the first `replace`. */
  noteName({ pinned, found }: TreeEntry): void {
    if (this.#writtenPaths.has(fs.readlinkSync(pinned, 'latin1')))
      this.#writtenInodes.add(found.ino)
  }

  /** Throws if the copy fails or a program writes to the original, which then stays. */
  replace(entry: TreeEntry): void {
    const { found, below } = entry
    if (found.isDirectory()) return replaceFolder(entry)
    if (this.#writtenInodes.has(found.ino)) throw new Error('A program has the file open.')
    const [path, draft] = [onDisk(entry.path), draftOf(entry)]
    fs.rmSync(draft, { force: true })
    try {
      const known = this.#copies.get(found.ino)
      if (known !== undefined) fs.linkSync(onDisk(this.#deps.top + known.below), draft)
      const copy = known ?? { below, ino: this.#copy(entry, draft), original: found }
      const now = fs.lstatSync(path)
      const keys = ['ino', 'size', 'mtimeMs'] as const
      if (
        keys.some((key) => now[key] !== copy.original[key]) ||
        fs.lstatSync(draft).ino !== copy.ino
      )
        throw new Error('The file has changed.')
      fs.renameSync(draft, path)
      if (found.nlink > 1) this.#copies.set(found.ino, copy)
    } finally {
      fs.rmSync(draft, { force: true })
    }
  }

  /** Returns the inode of the complete copy. */
  #copy({ pinned, found }: TreeEntry, draft: Buffer): number {
    const { keeper, aclOf } = this.#deps
    // Only an open descriptor can carry the owner's permission to the keeper.
    const source = keeper.as(found.uid, () => fs.openSync(pinned, 'r'))
    return closing(source, () =>
      closing(fs.openSync(draft, 'wx', 0o600), (copy) => {
        const { status } = spawnSync('dd', DD_ARGUMENTS, { stdio: [source, copy, 'ignore'] })
        if (status !== 0) throw new Error('The copy is incomplete.')
        attributes.write(pinnedPath(copy), aclOf(found))
        fs.futimesSync(copy, found.atimeMs / 1000, found.mtimeMs / 1000)
        fs.fsyncSync(copy)
        return fs.fstatSync(copy).ino
      }),
    )
  }
}

/** Moves the entries of a folder back if its replacement has failed, or if the server died meanwhile. */
export function undoReplacement(folder: TreeEntry): void {
  const draft = draftOf(folder)
  if (!exists(draft)) return
  withFolder(draft, (pinned) => moveEntries(pinned, folder.pinned))
  fs.rmdirSync(draft)
}

/** Moves the entries to a new folder, which then takes the name. */
function replaceFolder(folder: TreeEntry): void {
  const draft = draftOf(folder)
  fs.mkdirSync(draft)
  try {
    withFolder(draft, (pinned) => moveEntries(folder.pinned, pinned))
    fs.renameSync(draft, onDisk(folder.path))
  } finally {
    undoReplacement(folder)
  }
}

const onDisk = (path: string) => Buffer.from(path, 'latin1')

const draftOf = ({ path, found }: TreeEntry) => onDisk(`${dirname(path)}/.atelier-new-${found.ino}`)

function moveEntries(from: string, to: string): void {
  for (const name of fs.readdirSync(from, 'latin1')) {
    const target = onDisk(`${to}/${name}`)
    if (!exists(target)) fs.renameSync(onDisk(`${from}/${name}`), target)
  }
}

function withFolder(path: Buffer, use: (pinned: string) => void): void {
  closing(fs.openSync(path, PIN | fs.constants.O_DIRECTORY), (open) => use(pinnedPath(open)))
}

function closing<T>(descriptor: number, use: (descriptor: number) => T): T {
  try {
    return use(descriptor)
  } finally {
    fs.closeSync(descriptor)
  }
}
