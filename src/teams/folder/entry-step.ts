/**
 * What the owner of a file is to the team. The account of an `unknown` owner is missing, perhaps only during an outage
 * of the name service. A `system` account is not one of a person.
 */
export type Standing = 'editor' | 'reader' | 'stranger' | 'unknown' | 'system'

/** A file or folder inside a team's folder. */
export interface Entry {
  readonly isFolder: boolean
  readonly mode: number
  readonly links: number
  readonly owner: Standing
  /** Whether its owner has asked for this repair. */
  readonly isAskers: boolean
  /** Whether its ACL shows that it was created in a team folder. */
  readonly isBornInTeam: boolean
  /** Whether it has the team's current ACL. */
  readonly isCurrent: boolean
}

/**
 * - `keep`: the entry is right.
 * - `leave`: the entry is wrong, and must not be changed.
 * - `share`: the entry gets the team's ACL.
 * - `take`: it also passes to the keeper, if the file system allows that.
 * - `seize`: like `take`, and otherwise a copy replaces it. A reader could give himself write access to his own file.
 * - `replace`: a copy replaces it. Its other names may be outside, and a setuid program would run a teammate's code.
 */
export type EntryStep = 'keep' | 'leave' | 'share' | 'take' | 'seize' | 'replace'

/** Decides what an entry needs so that exactly the members have their access. */
export function entryStep(entry: Entry): EntryStep {
  const { isFolder, mode, owner } = entry
  const open = isFolder ? 0o005 : 0o004
  // An editor may have moved another user's private file here, from a folder that both can write to.
  const mayOpen = entry.isBornInTeam || entry.isAskers || (mode & open) === open
  if (!mayOpen || owner === 'system') return 'leave'
  const isSpecial = !isFolder && (entry.links > 1 || (mode & 0o6000) !== 0)
  if (isSpecial) return entry.isCurrent && owner === 'editor' ? 'keep' : 'replace'
  if (owner === 'reader') return 'seize'
  if (owner === 'stranger') return 'take'
  return entry.isCurrent ? 'keep' : 'share'
}
