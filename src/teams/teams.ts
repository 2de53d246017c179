import { setTimeout as delay } from 'node:timers/promises'
import type { Origin } from '../audit/audit-event.ts'
import { AtelierError } from '../errors.ts'
import type { TeamOrder, TeamReport } from '../launcher/service/team-folders.ts'
import { type AdoptionPlan, planAdoption } from './adoption.ts'
import type { TeamDeps } from './team-parts.ts'
import { type Member, ownersOf, roleIn, stateOf, type Team, type TeamRole } from './team.ts'

/** The ACLs of a folder must fit into one block of ext4. */
const MAX_MEMBERS = 100
const MAX_OWNED = 100
/** How long a change waits for the folder. Large folders continue in the background. */
const SETTLE_MS = 10_000
const POLL_INTERVAL_MS = 100
const NO_TEAMS = 'This server has no team folders (teams.directory).'

/** The user who asks. `isAdministrator` is true only if the request may use that power. */
export interface TeamUser {
  readonly name: string
  readonly isAdministrator: boolean
  /** Called if only that power allows the request. */
  readonly usesPower: () => void
  readonly origin?: Origin | undefined
}

/** Creates teams and changes their members. Users who are no members get TEAM_NOT_FOUND. */
export class Teams {
  readonly #deps: TeamDeps

  constructor(deps: TeamDeps) {
    this.#deps = deps
  }

  /** Returns the user's teams, or all teams, with the user's role. */
  async list(user: TeamUser, isAll: boolean) {
    const { store, groupsOf } = this.#deps
    const { config } = this.#deps.live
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
    const { store } = this.#deps
    const { directory, mayCreate, teams } = await this.list(user, false)
    if (directory === null) refuse(NO_TEAMS)
    if (!mayCreate) refuse('You may not create team folders. Ask your administrator.')
    if (teams.filter(({ role }) => role === 'owner').length >= MAX_OWNED)
      refuse(`You own ${MAX_OWNED} team folders, which is the maximum.`)
    const owner = await this.#member(user.name, 'owner')
    if ((await store.list(name)).length > 0) throw new AtelierError('TEAM_EXISTS')
    const operation = user.isAdministrator ? 'adopt' : 'create'
    await orderNow(this.#deps, { operation, name, requester: requesterOf(owner) })
    if (!(await store.insert(name, [owner], user.isAdministrator, user.origin)))
      throw new AtelierError('TEAM_EXISTS')
  }

  /** Returns what `adopt` would do. The caller must be an administrator. */
  previewAdoption(name: string, owner: string): Promise<AdoptionPlan> {
    return this.#planAdoption(name, owner, true)
  }

  /** Creates a team for the existing folder of a group, and returns its members. The caller must be an administrator. */
  async adopt(name: string, owner: string): Promise<readonly Member[]> {
    const { members } = await this.#planAdoption(name, owner, false)
    await orderNow(this.#deps, { operation: 'adopt', name, isAdopting: true })
    if (!(await this.#deps.store.insert(name, members, true))) throw new AtelierError('TEAM_EXISTS')
    return members
  }

  /** Returns a warning for each team that has no owner without this user. */
  async warningsWithout(user: string): Promise<readonly string[]> {
    const orphans = (await this.#deps.store.list()).filter(
      (team) =>
        team.members.some(({ name, role }) => name === user && role === 'owner') &&
        ownersOf(team).every(({ name }) => name === user),
    )
    return orphans.map(
      ({ name }) =>
        `The team ${name} has lost its last owner. Name a new one: atelier team add ${name} USER --role owner`,
    )
  }

  /** Adds a member or changes a role, and returns the member's name. Without a role, it removes the member. Throws STATE_CHANGED unless the member has the role `seen`. */
  async setMember(
    user: TeamUser,
    name: string,
    who: string,
    role: TeamRole | null,
    seen?: TeamRole,
  ) {
    const { store } = this.#deps
    const isLeaving = role === null && who === user.name
    const team = await this.#allowed(user, name, isLeaving ? 'reader' : 'owner')
    if (seen !== undefined && team.members.find((each) => each.name === who)?.role !== seen) {
      const message = `${who} was removed or got another role after you saw the team, so nothing was done.`
      throw new AtelierError('STATE_CHANGED', message)
    }
    const member = role === null ? undefined : await this.#member(who, role)
    const changed = member?.name ?? who
    const others = team.members.filter((each) => each.name !== changed)
    if (role === null && others.length === team.members.length)
      throw new AtelierError('BAD_REQUEST', `${who} is not in the list of members.`)
    if (role !== null && others.length >= MAX_MEMBERS)
      refuse(`A team has at most ${MAX_MEMBERS} members. Add a group instead.`)
    if (
      !(await (member ? store.setMember(name, member, user.origin) : store.removeMember(name, who)))
    ) {
      const subject = changed === user.name ? 'You are' : `${changed} is`
      refuse(`${subject} the only owner. Make another member an owner first.`)
    }
    return changed
  }

  /**
   * Gives the team's permissions to files that have others, also to the user's own private ones. With `mayCopy`, copies
   * replace the entries that cannot be changed.
   */
  async repair(user: TeamUser, name: string, mayCopy: boolean): Promise<void> {
    await this.#allowed(user, name, mayCopy ? 'owner' : 'editor')
    // The uid also marks the repair as unfinished. Root stands for an administrator without an account.
    const asker = (await this.#deps.identify(user.name))?.id ?? 0
    await this.#deps.store.requestRepair(name, asker, mayCopy)
  }

  /** Removes a team whose folder is empty. Its name stays reserved for this user. */
  async remove(user: TeamUser, name: string): Promise<void> {
    await this.#allowed(user, name, 'owner')
    const requester = requesterOf(await this.#deps.identify(user.name))
    await orderNow(this.#deps, { operation: 'remove', name, requester })
    await this.#deps.store.remove(name)
  }

  /** Returns a team when its folder has followed the last change, or after ten seconds. */
  async settled(user: TeamUser, name: string) {
    this.#deps.reconcile(name)
    let found = await this.#find(user, name)
    const deadline = performance.now() + SETTLE_MS
    while (stateOf(found.team) === 'changing' && performance.now() < deadline) {
      await delay(POLL_INTERVAL_MS)
      found = { ...found, team: (await this.#deps.store.list(name))[0] ?? found.team }
    }
    return found
  }

  async #planAdoption(name: string, owner: string, withFiles: boolean): Promise<AdoptionPlan> {
    const { store, live } = this.#deps
    if (live.config.teams.directory === undefined) refuse(NO_TEAMS)
    if ((await store.list(name)).length > 0) throw new AtelierError('TEAM_EXISTS')
    return planAdoption(this.#deps, { name, owner: await this.#member(owner, 'owner'), withFiles })
  }

  async #find(user: TeamUser, name: string) {
    const [team] = await this.#deps.store.list(name)
    if (team === undefined) throw new AtelierError('TEAM_NOT_FOUND')
    return { team, role: roleIn(team, user.name, await this.#deps.groupsOf(user.name)) }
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
    const found = await this.#deps.identify(who)
    if (found !== undefined && (isGroup || found.id >= this.#deps.live.config.launcher.minimum_uid))
      return { ...found, role, isAbsent: false }
    const message = `This server has no ${isGroup ? 'group' : 'user'} ${who}. Write a user as ada, and a group as @lab.`
    throw new AtelierError('BAD_REQUEST', message)
  }
}

/** Waits for an order that takes no time. Throws TEAM_FOLDER with its problem. */
export async function orderNow(
  deps: Pick<TeamDeps, 'order'>,
  order: TeamOrder,
): Promise<TeamReport> {
  let last: TeamReport | undefined
  for await (const report of deps.order(order, AbortSignal.timeout(30_000))) last = report
  if (last?.isDone === true && last.problem === null) return last
  throw new AtelierError(
    'TEAM_FOLDER',
    last?.problem ?? 'The directory of team folders does not respond.',
  )
}

function requesterOf(account: Pick<Member, 'name' | 'id'> | undefined): string | null {
  return account === undefined ? null : `${account.name}:${account.id}`
}

function refuse(message: string): never {
  throw new AtelierError('TEAM_REFUSED', message)
}
