import type { Origin } from '../audit/audit-event.ts'
import type { TeamOrder, TeamReport } from '../launcher/service/team-folders.ts'

/** The file that marks the directory of team folders, for programs that do not know the configuration. */
export const TEAMS_MARKER = '.atelier-teams'
/** The bin at the top of a folder that several users share. */
export const TEAM_BIN = '.Trash-team'

/** What a member may do. Owners are editors who also manage the members. */
export const TEAM_ROLES = ['owner', 'editor', 'reader'] as const

/** One of `TEAM_ROLES`. */
export type TeamRole = (typeof TEAM_ROLES)[number]

/** A user or group in a team. */
export interface Member {
  /** The name of a user, or `@` and that of a group. */
  readonly name: string
  /** The uid or gid that the name had when it was added. */
  readonly id: number
  readonly role: TeamRole
  /** True while the name is missing or has another id. The member then has no access, so that no newcomer inherits it. */
  readonly isAbsent: boolean
}

/** A team, with the state of its folder. */
export interface Team {
  readonly name: string
  readonly members: readonly Member[]
  /** How often a repair was requested, and by which uid if the last one has not finished. */
  readonly repairs: number
  readonly asker: number | null
  /** Whether an owner has allowed copies for the unfinished repair. */
  readonly mayCopy: boolean
  /** True until the files of an adopted folder have the team's permissions. */
  readonly isAdopting: boolean
  /** The `desiredStateKey` that the last finished order had. */
  readonly tried: string | null
  readonly report: TeamReport | null
}

/** Stores teams. Every method throws DATABASE_UNAVAILABLE. */
export interface TeamStore {
  /** Returns the team with this name, or all teams. */
  list(name?: string): Promise<readonly Team[]>
  /** Returns false if the team exists. */
  insert(
    name: string,
    members: readonly Member[],
    isAdopting: boolean,
    origin?: Origin,
  ): Promise<boolean>
  remove(name: string): Promise<void>
  /** Returns false, and changes nothing, if the team would lose its last owner. */
  setMember(name: string, member: Member, origin?: Origin): Promise<boolean>
  /** Returns false, and changes nothing, if the member is the last owner. */
  removeMember(name: string, member: string): Promise<boolean>
  /** Returns false if another node was faster, or the member has changed. */
  setAbsent(name: string, member: Member): Promise<boolean>
  requestRepair(name: string, asker: number | null, mayCopy: boolean): Promise<void>
  /** Reserves the team's folder for some seconds. Returns false if another node works on it. */
  claim(name: string): Promise<boolean>
  /** Stores the progress of an order, and extends the claim. The last report ends it. */
  note(team: Team, report: TeamReport): Promise<void>
}

/** Returns the order that makes the folder match the team. */
export function toOrder({ name, members, asker, mayCopy, isAdopting }: Team): TeamOrder {
  const grants = members.filter(({ isAbsent }) => !isAbsent).map(toGrant)
  const absent = members.filter(({ isAbsent }) => isAbsent).map(toGrant)
  return { operation: 'apply', name, grants, absent, asker, mayCopy, isAdopting }
}

/** Returns a member as an entry of an order. */
export function toGrant({ name, id, role }: Member) {
  return { isGroup: name.startsWith('@'), id, canWrite: role !== 'reader' }
}

/** Returns the owners whose accounts exist. */
export function ownersOf({ members }: Team): readonly Member[] {
  return members.filter(({ role, isAbsent }) => role === 'owner' && !isAbsent)
}

/** Returns a text that changes whenever the folder needs a new order. */
export function desiredStateKey(team: Team): string {
  return JSON.stringify([team.repairs, toOrder(team).grants])
}

/** Returns whether the folder matches the team. */
export function stateOf(team: Team): 'ready' | 'changing' | 'failed' {
  if (team.tried !== desiredStateKey(team)) return 'changing'
  return team.report?.problem == null ? 'ready' : 'failed'
}

/** Returns a user's role. As in the kernel, the user's own entry wins over those of groups. */
export function roleIn(team: Team, user: string, groups: readonly string[]): TeamRole | null {
  const present = team.members.filter(({ isAbsent }) => !isAbsent)
  const own = present.find(({ name }) => name === user)
  if (own !== undefined) return own.role
  const names = new Set(groups.map((group) => `@${group}`))
  const roles = present.filter(({ name }) => names.has(name)).map(({ role }) => role)
  return TEAM_ROLES.find((role) => roles.includes(role)) ?? null
}
