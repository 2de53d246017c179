import * as fs from 'node:fs'
import type { TeamWork, UnchangedReason } from '../../launcher/service/team-folders.ts'
import { succeeds } from '../../system/fallbacks.ts'
import { ACL_NAMES, type AclKind, buildAcl, grantsIn } from './acl.ts'
import { type EntryStep, entryStep, forbiddenBits, type TeamRelation } from './entry-step.ts'
import { HardLinks } from './hard-links.ts'
import { attributes, type FolderOwner } from './folder-owner.ts'
import type { Progress } from './progress.ts'
import { Replacements, undoReplacement } from './replacements.ts'
import { findTeamRelation } from './team-relation.ts'
import { walkChangingTree } from './walk-changing-tree.ts'
import { type TreeEntry, walkTree } from './walk-tree.ts'

interface ShareDeps extends Omit<TeamWork, 'keeper'> {
  readonly keeper: FolderOwner
  readonly kind: AclKind
  readonly progress: Progress
}

/**
 * Gives a team's folder and all that it contains the team's ACL. Every step can be repeated. Only ACLs and owners
 * change, unless the order allows copies. A preview changes nothing.
 */
export class SharedTree {
  readonly #deps: ShareDeps
  readonly #grants: TeamWork['grants']
  readonly #standings = new Map<number, TeamRelation>()
  readonly #links = new HardLinks()
  /** The entries that must not be changed, by their paths. */
  readonly #spared = new Map<string, UnchangedReason>()
  /** The entries that only a copy can fix, by their paths. */
  readonly #stuck = new Map<string, { readonly ino: number; readonly reason: UnchangedReason }>()

  constructor(deps: ShareDeps) {
    this.#deps = deps
    this.#grants = [...deps.grants, { isGroup: false, id: deps.keeper.uid, canWrite: true }]
  }

  /** Changes the folder itself, which at once shuts out former members, also from their own files. */
  shareTop(pinned: string): void {
    this.#setAcl(pinned, fs.statSync(pinned))
  }

  shareContents(pinned: string): void {
    const { progress, mayCopy, operation } = this.#deps
    const { gid } = fs.statSync(pinned)
    // A folder that cannot be changed often cannot be listed either.
    const failed = new Set<string>()
    const onProblem = (below: string) => failed.add(below)
    // A preview must count each entry once.
    const walk = operation === 'preview' ? walkTree : walkChangingTree
    for (const entry of walk(`${pinned}/.`, { onProblem })) {
      if (entry.below === '') continue
      if (!succeeds(() => this.#share(entry, gid))) onProblem(entry.below)
      progress.count()
    }
    for (const [below, reason] of this.#spared) progress.leave(below, reason)
    for (const below of failed) progress.leave(below, 'failed')
    for (const { below, ino } of this.#links.linkedOutside())
      this.#stuck.set(below, { ino, reason: 'linked' })
    if (mayCopy && this.#stuck.size > 0) this.#replaceStuck(pinned)
    for (const [below, { reason }] of this.#stuck) progress.leave(below, reason)
  }

  #share(entry: TreeEntry, foldersGid: number): void {
    const { keeper, progress, operation } = this.#deps
    const { below, pinned, found } = entry
    const step = this.#stepOf(entry, foldersGid)
    if (step === 'private' || step === 'system') {
      this.#spared.set(below, step)
      return entry.skip()
    }
    if (step !== 'keep' && !this.#links.isLastName(entry)) return
    const needsKeeper = step === 'take' || step === 'seize'
    if (needsKeeper) progress.report.taken += 1
    if (operation === 'preview') return
    if (needsKeeper && keeper.take(pinned)) this.#setAcl(pinned, fs.statSync(pinned))
    else if (step !== 'keep') {
      this.#setAcl(pinned, found)
      if (step === 'seize') this.#stuck.set(below, { ino: found.ino, reason: 'reader' })
    }
    if (found.isDirectory()) undoReplacement(entry)
  }

  #replaceStuck(pinned: string): void {
    const { keeper, progress } = this.#deps
    const inodes = new Set([...this.#stuck.values()].map(({ ino }) => ino))
    const copies = new Replacements({ keeper, top: pinned, aclOf: (found) => this.#aclOf(found) })
    const walk = (foldersLast: boolean) =>
      walkTree(`${pinned}/.`, { onProblem: () => undefined, foldersLast })
    for (const entry of walk(false)) {
      if (inodes.has(entry.found.ino)) copies.noteName(entry)
      progress.sendIfDue()
    }
    for (const entry of walk(true)) {
      const { below, found } = entry
      progress.sendIfDue()
      // The number of a deleted file may have passed to a private one.
      if (!inodes.has(found.ino) || ['private', 'system'].includes(this.#stepOf(entry))) continue
      if (succeeds(() => copies.replace(entry))) this.#stuck.delete(below)
      else this.#stuck.set(below, { ino: found.ino, reason: 'not-copied' })
    }
  }

  #setAcl(pinned: string, found: fs.Stats): void {
    const forbidden = forbiddenBits({ isFolder: found.isDirectory(), mode: found.mode })
    this.#deps.keeper.as(found.uid, () => {
      if (forbidden !== 0) fs.chmodSync(pinned, found.mode & 0o7777 & ~forbidden)
      attributes.write(pinned, this.#aclOf(found))
    })
  }

  #stepOf({ pinned, found }: TreeEntry, foldersGid?: number): EntryStep {
    const { kind, keeper, asker, isAdopting } = this.#deps
    const grants = grantsIn(kind, attributes.read(pinned, ACL_NAMES[kind]))
    const owner =
      this.#standings.get(found.uid) ??
      findTeamRelation(found.uid, { ...this.#deps, grants: this.#grants })
    this.#standings.set(found.uid, owner)
    return entryStep({
      isFolder: found.isDirectory(),
      mode: found.mode,
      owner,
      isAskers: found.uid === asker,
      isBornInTeam: grants.some(({ isGroup, id }) => !isGroup && id === keeper.uid),
      isCurrent: this.#aclOf(found).every(([name, acl]) =>
        acl.equals(attributes.read(pinned, name)),
      ),
      adoption: isAdopting ? { hasFoldersGroup: found.gid === foldersGid } : undefined,
    })
  }

  #aclOf(found: fs.Stats) {
    return buildAcl(this.#deps.kind, this.#grants, {
      mode: found.mode,
      isFolder: found.isDirectory(),
    })
  }
}
