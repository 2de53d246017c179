import { z } from 'zod'
import type { ApiTokens } from '../../auth/api-tokens.ts'
import type { ProviderUsers } from '../../auth/openid/users.ts'
import type { KnownUsers } from '../../auth/users/known-users.ts'
import type { UserAccess } from '../../auth/users/user-access.ts'
import type { UserAdministration } from '../../auth/users/user-administration.ts'
import type { User } from '../../auth/users/user.ts'
import type { UsageStore } from '../../database/history/usage-report.ts'
import type { RunningJobs } from '../../jobs/running-jobs.ts'
import type { Schedules } from '../../jobs/schedules/schedules.ts'
import type { Limits } from '../../placement/limits.ts'
import { isFinal } from '../../placement/session-state.ts'
import type { Sessions } from '../../sessions/sessions.ts'
import { findGroups, nameService } from '../../system/accounts/accounts.ts'
import type { Api } from '../api.ts'
import { type Caller, reachedUsers, reachOf, type RoleDeps } from '../others.ts'
import { tokenJson } from '../sign-in/token-json.ts'
import { userResponse, userDetailsResponse, type UserDetailsJson, userJson } from './user-json.ts'

export interface UserDeps extends RoleDeps {
  readonly users: Pick<KnownUsers, 'readAll' | 'all' | 'get'>
  readonly accounts: Pick<UserAccess, 'judge' | 'isAdministrator' | 'accessEnd' | 'warningOf'>
  readonly userAdministration: UserAdministration
  readonly claims: Pick<ProviderUsers, 'find' | 'all'>
  readonly apiTokens: Pick<ApiTokens, 'listTokens' | 'revokeToken'>
  readonly sessions: Pick<Sessions, 'listSessions' | 'findSession' | 'stopSession'>
  readonly runningJobs: Pick<RunningJobs, 'all'>
  readonly schedules: Pick<Schedules, 'listSchedules'>
  readonly userLimits: Pick<Limits, 'of' | 'idleLimitsOf'>
  readonly pastUse: Pick<UsageStore, 'lastActive'>
}

export const USER_PARAMS = { user: z.string().min(1).max(300) }

/** How many users are looked up in the name service at the same time. */
const AT_ONCE = 4
/** How many users' groups are looked up at the same time. The name service gathers them into few calls. */
const GROUPS_AT_ONCE = 100

const listUsers = {
  id: 'listUsers',
  right: 'view',
  administrators: true,
  method: 'get',
  path: '/users',
  summary: 'List the users, by name',
  query: {
    text: z
      .string()
      .max(300)
      .default('')
      .describe('Text in the user name, real name, address or subject, ignoring case.'),
    group: z.string().max(300).default('').describe('Only the members of this group.'),
    after: z.string().max(300).default('').describe('`next` of the previous page.'),
    limit: z.coerce.number().int().min(1).max(200).default(50),
  },
  errors: ['NAME_SERVICE_UNAVAILABLE'],
  responses: {
    200: {
      description: 'Users who have signed in, or for whom Atelier stores anything.',
      body: z.object({
        items: z.array(userResponse),
        next: z.string().nullable().describe('Null on the last page.'),
        group: z.string().optional().describe('The group that was requested.'),
      }),
    },
  },
} as const

const getUser = {
  id: 'getUser',
  right: 'view',
  administrators: true,
  method: 'get',
  path: '/users/{user}',
  summary: 'Get a user with sessions, jobs, tokens and schedules',
  params: USER_PARAMS,
  errors: ['USER_NOT_FOUND'],
  responses: { 200: { description: 'The user.', body: userDetailsResponse } },
} as const

export function userRoutes(api: Api, deps: UserDeps): void {
  const { users, userAdministration } = deps
  // The reason of a lock is a note for those who may lift it.
  const shownTo = async (reader: Caller, user: User, how?: 'check') => {
    const details = await collectUserDetails(user, deps, how)
    if (details.lock === null) return details
    const mayUnlock = await reachOf({ ...reader, right: 'lock' })?.has(user.name)
    return mayUnlock ? details : { ...details, lock: { ...details.lock, reason: null } }
  }

  api.add('admin', listUsers, async (request) => {
    const { text, group, after, limit } = request.query
    await users.readAll()
    const reached = (await reachedUsers(request))?.flatMap((name) => users.get(name) ?? [])
    const identities = await deps.claims.all()
    const hasText = ({ name, person }: User) => {
      const { realName, email } = identities.get(name) ?? {}
      return [name, person?.subject, realName, email].some((field) =>
        field?.toLowerCase().includes(text.toLowerCase()),
      )
    }
    const named = (reached ?? users.all())
      .filter((user) => user.name > after && hasText(user) && !user.isErased)
      .toSorted((a, b) => (a.name < b.name ? -1 : 1))
    const rest = group === '' ? named : await membersOf(group, named, limit + 1)
    const page = rest.slice(0, limit)
    const items = []
    for (let at = 0; at < page.length; at += AT_ONCE) {
      const some = page.slice(at, at + AT_ONCE)
      items.push(...(await Promise.all(some.map((user) => shownTo(request, user, 'check')))))
    }
    const next = rest.length > limit ? (page.at(-1)?.name ?? null) : null
    const shown = await Promise.all(
      items.map(async (item) => userResponse.parse({ ...item, ...(await personOf(item)) })),
    )
    return { status: 200, body: { items: shown, next, ...(group !== '' && { group }) } }
  })

  api.add('admin', getUser, async (request) => {
    const details = await shownTo(request, await userAdministration.findUser(request.params.user))
    const limits = details.access === 'admitted' ? await limitsOf(details.name, deps) : undefined
    return { status: 200, body: { ...details, ...(await personOf(details)), limits } }
  })
}

/** Returns the limits of a user; undefined if they depend on groups that cannot be read. */
async function limitsOf(
  name: string,
  { userLimits }: UserDeps,
): Promise<UserDetailsJson['limits']> {
  const limits = await userLimits.of(name).catch(() => undefined)
  if (limits === undefined) return undefined
  const { sessions, jobs, cpus, memoryBytes, gpus, diskMib } = limits
  const { stopIdleAfter, maximumAge } = userLimits.idleLimitsOf(name)
  return {
    sessions,
    jobs,
    cpus,
    memoryBytes,
    gpus,
    diskBytes: diskMib ? diskMib * 1024 * 1024 : null,
    stopIdleAfterSeconds: stopIdleAfter / 1000,
    maximumAgeSeconds: maximumAge / 1000,
  }
}

/** Returns what helps to recognize a user; nothing if the name service does not answer. It gathers simultaneous calls. */
async function personOf({ name, access, realName: fromProvider }: UserDetailsJson) {
  if (access === 'unknown' || access === 'other-account') return {}
  const [realName, groups] = await Promise.all([
    nameService.realNameOf(name),
    findGroups(name),
  ]).catch(() => [])
  return { realName: fromProvider ?? (realName || undefined), groups }
}

/** Returns the members of a group among `users`, and stops when it has `enough`. Throws NAME_SERVICE_UNAVAILABLE. */
async function membersOf(group: string, users: readonly User[], enough: number): Promise<User[]> {
  const members: User[] = []
  for (let at = 0; at < users.length && members.length < enough; at += GROUPS_AT_ONCE) {
    const some = users.slice(at, at + GROUPS_AT_ONCE)
    const groups = await Promise.all(some.map(({ name }) => findGroups(name, [group])))
    members.push(...some.filter((_, index) => groups[index]?.includes(group)))
  }
  return members
}

/** Returns the sessions and jobs of a user that have not ended. */
export function workOf(name: string, { sessions, runningJobs }: UserDeps) {
  return {
    sessions: sessions.listSessions(name).filter(({ state }) => !isFinal(state)),
    jobs: runningJobs.all().filter(({ user }) => user === name),
  }
}

/** Collects all about a user. `how` says how old the account may be. */
export async function collectUserDetails(
  user: User,
  deps: UserDeps,
  how: 'check' | 'lookUpNow' = 'lookUpNow',
): Promise<UserDetailsJson> {
  const { accounts, claims, apiTokens } = deps
  const { sessions, jobs } = workOf(user.name, deps)
  const standing = await accounts.judge(user.name, how).catch(() => undefined)
  const tokens = await apiTokens.listTokens(user.name)
  const schedules = await deps.schedules.listSchedules(user.name)
  const lastActive = await deps.pastUse.lastActive(user.name)
  const identity = user.confirmedAt === null ? undefined : await claims.find(user.name)
  const counts = {
    sessions: sessions.length,
    jobs: jobs.length,
    tokens: tokens.filter(({ expiresAt }) => expiresAt === null || expiresAt > new Date()).length,
    schedules: schedules.length,
  }
  return {
    ...userJson(user, {
      admission: standing,
      accessEnd: accounts.accessEnd(user.name),
      warning: accounts.warningOf(user),
      lastActive,
      counts,
    }),
    isAdministrator: standing && (await accounts.isAdministrator(user.name).catch(() => undefined)),
    roles: standing?.admitted ? (await deps.roles.heldBy(user.name)).names : [],
    realName: identity?.realName,
    email: identity?.email,
    providerGroups: identity?.groups ?? [],
    sessions: sessions.map(({ id, name, ide, state, epoch: run }) => ({
      id,
      name,
      ide,
      state,
      run,
    })),
    failedSessions: deps.sessions
      .listSessions(user.name)
      .filter(({ state }) => state === 'Failed')
      .map(({ id, name, ide, reason, stateAt }) => ({
        id,
        name,
        ide,
        reason,
        at: stateAt.toISOString(),
      })),
    jobs: jobs.map(({ id, name, state }) => ({ id, name, state })),
    tokens: tokens.map(tokenJson),
    schedules: schedules.map(({ id, name, cron, enabled }) => ({ id, name, cron, enabled })),
  }
}
