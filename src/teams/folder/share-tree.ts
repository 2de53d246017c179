import { spawnSync } from 'node:child_process'
import * as fs from 'node:fs'
import { systemCode } from '../../errors.ts'
import type { TeamWork } from '../../launcher/service/team-folders.ts'
import { PIN, pinnedPath } from '../../system/pinned.ts'
import { ACL_NAMES, type AclKind, aclOf, namesUser } from './acl.ts'
import { type EntryStep, entryStep, type Standing } from './entry-step.ts'
import { exists, type Keeper, readAttribute, writeAttributes } from './keeper.ts'

/** Each level keeps a descriptor open. */
const DEEPEST = 200

/** An open entry. Unlike `path`, `pinned` stays this entry if a user renames it or puts a link in its place. */
interface Open {
  readonly path: Buffer
  /** The name of its replacement, while that is incomplete. */
  readonly draft: Buffer
  readonly pinned: string
  readonly found: fs.Stats
}

interface ShareParts extends Pick<TeamWork, 'grants' | 'asker' | 'minimumUid'> {
  readonly keeper: Keeper
  readonly kind: AclKind
  /** Called after each entry, with its path in the team's folder if it keeps other permissions. */
  readonly onEntry: (left: string | undefined) => void
}

/** Gives a team's folder and all that it contains the team's ACL. It follows no link, and every step can be repeated. */
export class SharedTree {
  readonly #parts: ShareParts
  readonly #grants: TeamWork['grants']
  readonly #standings = new Map<number, Standing>()

  constructor(parts: ShareParts) {
    this.#parts = parts
    this.#grants = [...parts.grants, { isGroup: false, id: parts.keeper.uid, canWrite: true }]
  }

  /** Begins with the folder itself, which at once shuts out former members, also from their own files. */
  share(folder: string): void {
    const found = fs.statSync(folder)
    writeAttributes(folder, this.#aclOf(found))
    this.#shareInside(folder, found.dev, [])
  }

  #shareInside(folder: string, device: number, above: readonly string[]): void {
    for (const name of fs.readdirSync(folder, 'latin1')) {
      const names = [...above, name]
      let isLeft = false
      try {
        isLeft = !withOpen(folder, name, (entry) => this.#shareOne(entry, device, names))
      } catch (error) {
        if (systemCode(error) === undefined) throw error
        isLeft = systemCode(error) !== 'ENOENT'
      }
      this.#parts.onEntry(isLeft ? Buffer.from(names.join('/'), 'latin1').toString() : undefined)
    }
  }

  /** Returns false if the entry keeps other permissions. */
  #shareOne(entry: Open, device: number, names: readonly string[]): boolean {
    const { keeper } = this.#parts
    const { pinned, found } = entry
    if (!found.isFile() && !found.isDirectory()) return true
    if (found.dev !== device || names.length > DEEPEST) return false
    const step = this.#stepOf(entry)
    if (step === 'leave') return false
    if (step === 'replace') return this.#replaceFile(entry)
    if (step !== 'keep') keeper.as(found.uid, () => writeAttributes(pinned, this.#aclOf(found)))
    const isTaken = (step === 'take' || step === 'seize') && keeper.take(pinned)
    const needsCopy = step === 'seize' && !isTaken
    if (found.isFile()) return !needsCopy || this.#replaceFile(entry)
    this.#shareInside(pinned, device, names)
    // A server may have died while it replaced this folder.
    if (needsCopy || exists(entry.draft)) this.#replaceFolder(entry)
    return true
  }

  #stepOf({ pinned, found }: Open): EntryStep {
    const { kind, keeper, asker } = this.#parts
    return entryStep({
      isFolder: found.isDirectory(),
      mode: found.mode,
      links: found.nlink,
      owner: this.#standingOf(found.uid),
      isAskers: found.uid === asker,
      isBornInTeam: namesUser(kind, readAttribute(pinned, ACL_NAMES[kind]), keeper.uid),
      isCurrent: this.#aclOf(found).every(([name, acl]) => acl.equals(readAttribute(pinned, name))),
    })
  }

  /** Returns false if a program has written to the file meanwhile. The original then stays. */
  #replaceFile({ path, draft, pinned, found }: Open): boolean {
    const { O_CREAT, O_EXCL, O_WRONLY } = fs.constants
    // Only an open descriptor can carry the owner's permission to the keeper.
    const source = this.#parts.keeper.as(found.uid, () => fs.openSync(pinned, 'r'))
    fs.rmSync(draft, { force: true })
    const copy = fs.openSync(draft, O_CREAT | O_EXCL | O_WRONLY, 0o600)
    try {
      const { status } = spawnSync('cat', { stdio: [source, copy, 'ignore'] })
      writeAttributes(pinnedPath(copy), this.#aclOf(found))
      fs.futimesSync(copy, found.atime, found.mtime)
      fs.fsyncSync(copy)
      const now = fs.lstatSync(path)
      const isSame = (['ino', 'size', 'mtimeMs'] as const).every((key) => now[key] === found[key])
      if (status === 0 && isSame) fs.renameSync(draft, path)
      return status === 0 && isSame
    } finally {
      for (const descriptor of [source, copy]) fs.closeSync(descriptor)
      fs.rmSync(draft, { force: true })
    }
  }

  /** Moves the entries to a new folder, which then takes the name. After a failure, they move back. */
  #replaceFolder({ path, draft, pinned }: Open): void {
    if (!exists(draft)) fs.mkdirSync(draft)
    const descriptor = fs.openSync(draft, PIN | fs.constants.O_DIRECTORY)
    try {
      moveEntries(pinned, pinnedPath(descriptor))
      fs.renameSync(draft, path)
    } catch (error) {
      moveEntries(pinnedPath(descriptor), pinned)
      fs.rmdirSync(draft)
      throw error
    } finally {
      fs.closeSync(descriptor)
    }
  }

  #aclOf(found: fs.Stats) {
    return aclOf(this.#parts.kind, this.#grants, {
      mode: found.mode,
      isFolder: found.isDirectory(),
    })
  }

  #standingOf(uid: number): Standing {
    const standing = this.#standings.get(uid) ?? this.#lookUp(uid)
    this.#standings.set(uid, standing)
    return standing
  }

  /** As in the kernel, a user's own entry wins over those of groups. */
  #lookUp(uid: number): Standing {
    let grants = this.#grants.filter(({ isGroup, id }) => !isGroup && id === uid)
    if (grants.length === 0) {
      if (uid === 0 || uid < this.#parts.minimumUid) return 'system'
      const { status, stdout } = spawnSync('id', ['-G', String(uid)], { encoding: 'utf8' })
      if (status !== 0) return 'unknown'
      const groups = stdout.split(' ').map(Number)
      grants = this.#grants.filter(({ isGroup, id }) => isGroup && groups.includes(id))
    }
    if (grants.length === 0) return 'stranger'
    return grants.some(({ canWrite }) => canWrite) ? 'editor' : 'reader'
  }
}

const pathIn = (folder: string, name: string) => Buffer.from(`${folder}/${name}`, 'latin1')

function withOpen<T>(folder: string, name: string, use: (entry: Open) => T): T {
  const path = pathIn(folder, name)
  const descriptor = fs.openSync(path, PIN)
  try {
    const found = fs.fstatSync(descriptor)
    const draft = pathIn(folder, `.atelier-new-${found.ino}`)
    return use({ path, draft, pinned: pinnedPath(descriptor), found })
  } finally {
    fs.closeSync(descriptor)
  }
}

function moveEntries(from: string, to: string): void {
  for (const name of fs.readdirSync(from, 'latin1')) {
    fs.renameSync(pathIn(from, name), pathIn(to, name))
  }
}
