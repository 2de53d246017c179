import { setTimeout as delay } from 'node:timers/promises'
import type { Config } from '../config.ts'
import { AtelierError } from '../errors.ts'
import type { TeamOrder, TeamReport } from '../launcher/service/team-folders.ts'
import { type Member, roleIn, stateOf, type Team, type TeamRole, type TeamStore } from './team.ts'

/** The ACLs of a folder must fit into one block of ext4. */
const MOST_MEMBERS = 100
const MOST_OWNED = 100
/** How often and how long a change waits for the folder. Large folders continue in the background. */
const [LOOKS, LOOK_MS] = [100, 100]

/** The user who asks. `isAdministrator` is true only if the request may use that power. */
export interface TeamUser {
  readonly name: string
  readonly isAdministrator: boolean
  /** Called if only that power allows the request. */
  readonly usesPower: () => void
}

/** Dependencies of `Teams` and its task. */
export interface TeamParts {
  readonly store: TeamStore
  readonly live: { readonly config: Pick<Config, 'teams' | 'launcher'> }
  readonly order: (order: TeamOrder, signal: AbortSignal) => AsyncIterable<TeamReport>
  /** Returns a user or `@group` as the name service spells it. Throws NAME_SERVICE_UNAVAILABLE. */
  readonly identify: (member: string) => Promise<Pick<Member, 'name' | 'id'> | undefined>
  readonly groupsOf: (user: string) => Promise<readonly string[]>
  /** Runs the task that changes the folders. */
  readonly reconcile: (team: string) => void
}

/** Creates teams and changes their members. Users who are no members get TEAM_NOT_FOUND. */
export class Teams {
  readonly #parts: TeamParts

  constructor(parts: TeamParts) {
    this.#parts = parts
  }

  /** Returns the user's teams, or all teams, with the user's role. */
  async list(user: TeamUser, isAll: boolean) {
    const { store, groupsOf } = this.#parts
    const { config } = this.#parts.live
    const { directory = null, creators } = config.teams
    if (directory === null) return { directory, mayCreate: false, teams: [] }
    const groups = await groupsOf(user.name)
    const names = ['*', user.name, ...groups.map((group) => `@${group}`)]
    const all = (await store.list()).map((team) => ({
      team,
      role: roleIn(team, user.name, groups),
    }))
    const mayCreate = user.isAdministrator || creators.some((name) => names.includes(name))
    return { directory, mayCreate, teams: all.filter(({ role }) => isAll || role !== null) }
  }

  /** Creates a team with its folder. For an administrator, the folder may exist with files. */
  async create(user: TeamUser, name: string): Promise<void> {
    const { store } = this.#parts
    const { directory, mayCreate, teams } = await this.list(user, false)
    if (directory === null) refuse('This server has no team folders (teams.directory).')
    if (!mayCreate) refuse('You may not create team folders. Ask your administrator.')
    if (teams.filter(({ role }) => role === 'owner').length >= MOST_OWNED)
      refuse(`You own ${MOST_OWNED} team folders, which is the maximum.`)
    const owner = await this.#member(user.name, 'owner')
    if ((await store.list(name)).length > 0) throw new AtelierError('TEAM_EXISTS')
    await orderNow(this.#parts, { operation: user.isAdministrator ? 'adopt' : 'create', name })
    if (!(await store.insert(name, owner))) throw new AtelierError('TEAM_EXISTS')
  }

  /** Adds a member or changes a role, and returns the member's name. Without a role, it removes the member. */
  async setMember(user: TeamUser, name: string, who: string, role: TeamRole | null) {
    const { store } = this.#parts
    const isLeaving = role === null && who === user.name
    const team = await this.#allowed(user, name, isLeaving ? 'reader' : 'owner')
    const member = role === null ? undefined : await this.#member(who, role)
    const changed = member?.name ?? who
    const others = team.members.filter((each) => each.name !== changed)
    if (role === null && others.length === team.members.length)
      throw new AtelierError('BAD_REQUEST', `${who} is not in the list of members.`)
    if (role !== null && others.length >= MOST_MEMBERS)
      refuse(`A team has at most ${MOST_MEMBERS} members. Add a group instead.`)
    const hasOwner = role === 'owner' || others.some((m) => m.role === 'owner' && !m.isAbsent)
    if (changed === user.name && !hasOwner && roleIn(team, user.name, []) === 'owner')
      refuse('You are the only owner. Make another member an owner first.')
    await (member === undefined ? store.removeMember(name, who) : store.setMember(name, member))
    return changed
  }

  /** Gives the team's permissions to files that have others, also to the user's own private ones. */
  async repair(user: TeamUser, name: string): Promise<void> {
    await this.#allowed(user, name, 'editor')
    await this.#parts.store.requestRepair(name, (await this.#parts.identify(user.name))?.id ?? null)
  }

  /** Removes a team whose folder is empty. */
  async remove(user: TeamUser, name: string): Promise<void> {
    await this.#allowed(user, name, 'owner')
    await orderNow(this.#parts, { operation: 'remove', name })
    await this.#parts.store.remove(name)
  }

  /** Returns a team when its folder has followed the last change, or after ten seconds. */
  async settled(user: TeamUser, name: string) {
    this.#parts.reconcile(name)
    let found = await this.#find(user, name)
    for (let look = 0; look < LOOKS && stateOf(found.team) === 'changing'; look++) {
      await delay(LOOK_MS)
      found = { ...found, team: (await this.#parts.store.list(name))[0] ?? found.team }
    }
    return found
  }

  async #find(user: TeamUser, name: string) {
    const [team] = await this.#parts.store.list(name)
    if (team === undefined) throw new AtelierError('TEAM_NOT_FOUND')
    return { team, role: roleIn(team, user.name, await this.#parts.groupsOf(user.name)) }
  }

  async #allowed(user: TeamUser, name: string, least: TeamRole): Promise<Team> {
    const { team, role } = await this.#find(user, name)
    if (role === 'owner' || role === least || (role !== null && least === 'reader')) return team
    if (user.isAdministrator) user.usesPower()
    else if (role === null) throw new AtelierError('TEAM_NOT_FOUND')
    else refuse(`Only an ${least} of this team can do this.`)
    return team
  }

  async #member(who: string, role: TeamRole): Promise<Member> {
    const isGroup = who.startsWith('@')
    if (isGroup && role === 'owner')
      throw new AtelierError('BAD_REQUEST', 'A group can be an editor or a reader, but no owner.')
    const found = await this.#parts.identify(who)
    if (
      found !== undefined &&
      (isGroup || found.id >= this.#parts.live.config.launcher.minimum_uid)
    )
      return { ...found, role, isAbsent: false }
    const message = `This server has no ${isGroup ? 'group' : 'user'} ${who}. Write a user as ada, and a group as @lab.`
    throw new AtelierError('BAD_REQUEST', message)
  }
}

/** Waits for an order that takes no time. Throws TEAM_FOLDER with its problem. */
export async function orderNow(parts: Pick<TeamParts, 'order'>, order: TeamOrder): Promise<void> {
  let problem: string | null = 'The directory of team folders does not respond.'
  for await (const report of parts.order(order, AbortSignal.timeout(30_000))) {
    if (report.isDone) problem = report.problem
  }
  if (problem !== null) throw new AtelierError('TEAM_FOLDER', problem)
}

function refuse(message: string): never {
  throw new AtelierError('TEAM_REFUSED', message)
}
