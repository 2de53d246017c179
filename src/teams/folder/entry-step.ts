/**
 * What the owner of a file is to the team. The account or a group of an `unknown` owner is missing, perhaps only during
 * a rename or an outage of the name service. A `system` account is not one of a person.
 */
export type TeamRelation = 'editor' | 'reader' | 'stranger' | 'unknown' | 'system'

/** A file or folder inside a team's folder. */
export interface Entry {
  readonly isFolder: boolean
  readonly mode: number
  readonly owner: TeamRelation
  /** Whether its owner has asked for this repair. */
  readonly isAskers: boolean
  /** Whether its ACL shows that it was created in a team folder. */
  readonly isBornInTeam: boolean
  /** Whether it has the team's current ACL. */
  readonly isCurrent: boolean
  /** Set while an administrator adopts the folder of a group. */
  readonly adoption?: { readonly hasFoldersGroup: boolean } | undefined
}

/**
 * - `keep`: the entry is right.
 * - `private`, `system`: the entry is wrong, and must not be changed for this reason.
 * - `share`: the entry gets the team's ACL.
 * - `take`: it also passes to the keeper, if the file system allows that.
 * - `seize`: like `take`, and a refusal is reported. Readers could give themselves write access to their own files.
 */
export type EntryStep = 'keep' | 'private' | 'system' | 'share' | 'take' | 'seize'

/** The setuid and setgid bits. */
export const SET_IDS = 0o6000
const STICKY = 0o1000

/**
 * Returns the bits of a mode that have no place in a team folder. A program that colleagues can change must not be setuid or
 * setgid. In a sticky folder, editors cannot replace or delete the files of colleagues.
 */
export function forbiddenBits({ isFolder, mode }: Pick<Entry, 'isFolder' | 'mode'>): number {
  return mode & (isFolder ? STICKY : SET_IDS)
}

/** Decides what an entry needs so that exactly the members have their access. */
export function entryStep(entry: Entry): EntryStep {
  const { isFolder, mode, owner, adoption } = entry
  const read = isFolder ? 0o5 : 0o4
  const isOpen =
    (mode & read) === read || (adoption?.hasFoldersGroup === true && ((mode >> 3) & read) === read)
  // An editor may have moved another user's private file here, from a folder that both can write to.
  const mayOpen = entry.isBornInTeam || entry.isAskers || isOpen
  if (owner === 'system') return adoption !== undefined && mayOpen ? 'take' : 'system'
  if (!mayOpen) return 'private'
  if (owner === 'reader') return 'seize'
  if (owner === 'stranger') return 'take'
  return entry.isCurrent && forbiddenBits(entry) === 0 ? 'keep' : 'share'
}
