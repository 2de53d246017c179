import { chmodSync, chownSync, constants, type Stats } from 'node:fs'
import { stat } from 'node:fs/promises'
import { posix } from 'node:path'
import { getegid, geteuid } from 'node:process'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import { AtelierError } from '../errors.ts'
import { succeeds } from '../system/fallbacks.ts'
import { PIN, withPinned } from '../system/files/pinned.ts'
import {
  ACL_NAMES,
  type AclKind,
  aclKindOf,
  buildAcl,
  type Grants,
  grantsIn,
  plainAcl,
} from '../teams/folder/acl.ts'
import { type Attributes, bindAttributes } from '../teams/folder/attributes.ts'
import { SET_IDS } from '../teams/folder/entry-step.ts'
import { HardLinks } from '../teams/folder/hard-links.ts'
import { walkChangingTree } from '../teams/folder/walk-changing-tree.ts'
import type { TreeEntry } from '../teams/folder/walk-tree.ts'
import { type Bytes, onDisk } from './path-text.ts'
import { type Crossing, modeAfter, SET_GROUP, within } from './shared-folder.ts'

/** The calls for the ACLs of a team's file system. */
interface Acls {
  readonly attributes: Attributes
  readonly kind: AclKind
}

/**
 * Gives a renamed file or folder the permissions of its new place, as `setfacl -R` or `chgrp -R` would. The user can
 * change only own entries. A file with a hard link outside keeps its permissions, which all its names share.
 */
export class MovedAccess {
  readonly #deps: Crossing & { readonly acls: Acls | undefined }

  private constructor(deps: Crossing & { readonly acls: Acls | undefined }) {
    this.#deps = deps
  }

  /** Throws FILE_CLOSED if the move needs ACLs, and this machine cannot set them. */
  static async of(crossing: Crossing): Promise<MovedAccess> {
    const team = [crossing.enters, crossing.leaves].find((shared) => shared?.isTeam)
    return new MovedAccess({ ...crossing, acls: team && (await aclsOf(team.top)) })
  }

  /** Returns false if former colleagues would keep access after a rename, as owners or through a hard link. */
  async canWithdraw(path: Bytes): Promise<boolean> {
    const { leaves, acls } = this.#deps
    if (leaves === undefined) return true
    const isShared = ({ pinned, found }: TreeEntry) =>
      leaves.isTeam && acls ? grantsOf(acls, pinned).length > 0 : (found.mode & 0o020) !== 0
    return (await changeOwn(path, () => undefined, isShared)).length === 0
  }

  /** Changes the permissions at the new path. Returns the paths below it that keep theirs. */
  async follow(target: Bytes): Promise<readonly Bytes[]> {
    const { enters, acls } = this.#deps
    return within(enters, target, async (path) => {
      if (enters?.isTeam && acls) return shareWithTeam(acls, enters.top, path)
      const parent = await stat(onDisk(posix.dirname(path)))
      return changeOwn(path, (entry) => this.#giveMode(entry, parent))
    })
  }

  /** Gives an entry the group that a new one would have, and no ACL of a team. */
  #giveMode({ pinned, found }: TreeEntry, parent: Stats): void {
    const { acls } = this.#deps
    const isFolder = found.isDirectory()
    const inherited = parent.mode & SET_GROUP
    const mode = modeAfter(this.#deps, found)
    if (acls) removeAcl(acls, pinned, { mode, isFolder })
    chownSync(pinned, -1, inherited ? parent.gid : (getegid?.() ?? -1))
    chmodSync(pinned, mode | (isFolder ? inherited : 0))
  }
}

async function aclsOf(team: Bytes): Promise<Acls> {
  const attributes = await import('koffi')
    .then(({ default: koffi }) => bindAttributes(koffi))
    .catch((cause: unknown) => {
      const message = 'Atelier cannot set ACLs on this machine. Copy the files instead.'
      throw new AtelierError('FILE_CLOSED', message, { cause })
    })
  const kind = await withPinned(onDisk(team), PIN, async (top) => aclKindOf(attributes, top))
  return { attributes, kind }
}

function grantsOf({ attributes, kind }: Acls, pinned: string): Grants {
  return grantsIn(kind, attributes.read(pinned, ACL_NAMES[kind]))
}

function shareWithTeam(acls: Acls, team: Bytes, path: Bytes): Promise<readonly Bytes[]> {
  return withPinned(onDisk(team), PIN | constants.O_DIRECTORY, async (top) => {
    for (;;) {
      const grants = grantsOf(acls, top)
      const left = await changeOwn(path, ({ pinned, found }) => {
        const { mode } = found
        if (found.isFile() && mode & SET_IDS) chmodSync(pinned, mode & 0o777)
        acls.attributes.write(
          pinned,
          buildAcl(acls.kind, grants, { mode, isFolder: found.isDirectory() }),
        )
      })
      // If the members have changed meanwhile, this walk may have undone that change.
      if (isDeepStrictEqual(grants, grantsOf(acls, top))) return left
    }
  })
}

function removeAcl(acls: Acls, pinned: string, entry: { mode: number; isFolder: boolean }): void {
  const { attributes, kind } = acls
  attributes.write(pinned, plainAcl(kind, { ...entry, isInherited: false }))
  // A Linux NFS server may keep the inheritable entries of a folder until it gets other ones.
  if (entry.isFolder && grantsOf(acls, pinned).length > 0)
    attributes.write(pinned, plainAcl(kind, { ...entry, isInherited: true }))
}

/** Calls `change` for each entry that needs it and can be changed safely. Returns the paths of those that cannot. */
async function changeOwn(
  path: Bytes,
  change: (entry: TreeEntry) => void,
  needsChange: (entry: TreeEntry) => boolean = () => true,
): Promise<readonly Bytes[]> {
  const left = new Set<Bytes>()
  const links = new HardLinks()
  for (const entry of walkChangingTree(path, { onProblem: (below) => left.add(below) })) {
    if (entry.found.uid !== geteuid?.()) left.add(entry.below)
    else if (needsChange(entry) && links.isLastName(entry) && !succeeds(() => change(entry)))
      left.add(entry.below)
    // The file server must answer other requests meanwhile.
    await nextTurn()
  }
  return [...left, ...links.linkedOutside().map(({ below }) => below)]
}
