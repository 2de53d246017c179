// Decides which ids hold after a restore. A server that has started on an empty database has given names of the backup
// new ids. The backup's ids win, because people's files and the ACLs of team folders have them.
//
// A restore retires the later ids, so each Launcher removes its account or group and creates the backup's. Only a restore
// decides that: a node cannot tell whether the database or its own copy has the id that people's files have. If a home
// already has the later uid, the restore refuses, because Atelier changes the owner of no file.
import type { Assignment } from '../../launcher/service/accounts/assignment.ts'
import { mayClaim } from './assigning-sign-in.ts'

/** An assignment that is not retired. */
export type NamedAssignment = Assignment & { readonly name: string }

/** An assignment of the backup, and a later one that contradicts it. */
export interface IdConflict {
  readonly restored: NamedAssignment
  readonly later: NamedAssignment
}

/** How the assignments of a backup differ from the later ones. */
export interface IdComparison {
  /** The ids that have no name after the restore. Nodes remove their accounts and groups. */
  readonly retired: readonly number[]
  /** One name has two ids. The later id is retired. */
  readonly replaced: readonly IdConflict[]
  /** One id has two names. Only an administrator can resolve that, because a Launcher never gives an id a second name. */
  readonly reused: readonly IdConflict[]
}

/** What decides whether a later account can be removed. */
export interface AccountUse {
  /** The uid of each entry in the directory of the homes, by its name. */
  readonly homeOwners: ReadonlyMap<string, number>
  /** The later accounts with sessions or jobs that have not ended. */
  readonly busyUids: ReadonlySet<number>
}

/** A reason to refuse a restore. */
export interface RestoreObstacle extends IdConflict {
  readonly kind: 'reused-id' | 'other-person' | 'running-work' | 'owns-home'
}

/** Compares a backup with the replaced database and the Launcher's ledger. `later` may have an id once from each. */
export function compareIds(
  backup: readonly Assignment[],
  later: readonly Assignment[],
): IdComparison {
  const retiredLater = new Set(retiredIds(later))
  const isInUse = (entry: Assignment): entry is NamedAssignment =>
    entry.name !== null && !retiredLater.has(entry.id)
  const byId = new Map(backup.filter(isInUse).map((entry) => [entry.id, entry]))
  const byName = new Map(backup.filter(isInUse).map((entry) => [memberName(entry), entry]))
  const distinct = new Map(
    later.filter(isInUse).map((entry) => [`${entry.id} ${memberName(entry)}`, entry]),
  )
  const replaced: IdConflict[] = []
  const reused: IdConflict[] = []
  for (const entry of distinct.values()) {
    const sameId = byId.get(entry.id)
    const sameName = byName.get(memberName(entry))
    if (sameId === sameName) continue
    if (sameId !== undefined) reused.push({ restored: sameId, later: entry })
    else if (sameName !== undefined) replaced.push({ restored: sameName, later: entry })
  }
  const replacedIds = replaced.map((conflict) => conflict.later.id)
  const retired = new Set([...retiredIds(backup), ...retiredLater, ...replacedIds])
  return { retired: [...retired], replaced, reused }
}

/** Returns what the administrator must resolve before the backup's ids can return, in the order of the steps. */
export function findObstacles(
  { replaced, reused }: IdComparison,
  { homeOwners, busyUids }: AccountUse,
): readonly RestoreObstacle[] {
  const obstacles: RestoreObstacle[] = []
  for (const conflict of replaced) {
    const { restored, later } = conflict
    if (later.isGroup) continue
    // userdel refuses while a process of the account runs.
    if (busyUids.has(later.id)) obstacles.push({ ...conflict, kind: 'running-work' })
    // The later person's cookies would open the account of the backup.
    if (later.owner !== null && !mayClaim(restored, later.owner))
      obstacles.push({ ...conflict, kind: 'other-person' })
    if (homeOwners.get(later.name) === later.id) obstacles.push({ ...conflict, kind: 'owns-home' })
  }
  for (const conflict of reused) obstacles.push({ ...conflict, kind: 'reused-id' })
  return obstacles
}

/** Returns the name of an account, or `@` and the name of a group, as teams spell their members. */
export function memberName({ name, isGroup }: NamedAssignment): string {
  return isGroup ? `@${name}` : name
}

function retiredIds(assignments: readonly Assignment[]): readonly number[] {
  return assignments.filter(({ name }) => name === null).map(({ id }) => id)
}
