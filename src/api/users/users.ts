import { z } from 'zod'
import type { ApiTokens } from '../../auth/api-tokens.ts'
import type { ProviderUsers } from '../../auth/openid/users.ts'
import type { KnownUsers } from '../../auth/users/known-users.ts'
import type { UserAccess } from '../../auth/users/user-access.ts'
import type { UserAdministration } from '../../auth/users/user-administration.ts'
import type { User } from '../../auth/users/user.ts'
import type { UsageStore, UserActivity } from '../../database/history/usage-report.ts'
import type { RunningJobs } from '../../jobs/running-jobs.ts'
import type { Schedules } from '../../jobs/schedules/schedules.ts'
import type { Limits } from '../../placement/limits.ts'
import { isFinal } from '../../placement/session-state.ts'
import type { Sessions } from '../../sessions/sessions.ts'
import { findGroups, membershipTest, nameService } from '../../system/accounts/accounts.ts'
import type { Api } from '../api.ts'
import { type Caller, reachedUsers, reachOf, type RoleDeps } from '../others.ts'
import { tokenJson } from '../sign-in/token-json.ts'
import {
  userResponse,
  userDetailsResponse,
  type UserDetailsJson,
  type UserJson,
  userJson,
} from './user-json.ts'

export interface UserDeps extends RoleDeps {
  readonly users: Pick<KnownUsers, 'readAll' | 'readSome' | 'all' | 'get'>
  readonly accounts: Pick<
    UserAccess,
    'judge' | 'isAdministrator' | 'accessEnd' | 'warningOf' | 'judgedGroups'
  >
  readonly userAdministration: UserAdministration
  readonly claims: Pick<ProviderUsers, 'find' | 'all'>
  readonly apiTokens: Pick<ApiTokens, 'listTokens' | 'revokeToken'>
  readonly sessions: Pick<Sessions, 'listSessions' | 'findSession' | 'stopSession'>
  readonly runningJobs: Pick<RunningJobs, 'all'>
  readonly schedules: Pick<Schedules, 'listSchedules'>
  readonly userLimits: Pick<Limits, 'of' | 'idleLimitsOf'>
  readonly pastUse: Pick<UsageStore, 'activity'>
}

export const USER_PARAMS = { user: z.string().min(1).max(300) }

/** The longest page. The name service gathers the lookups of that many users into a few programs. */
const MAX_USERS = 200

const NO_ACTIVITY: UserActivity = { lastActive: null, tokens: 0, schedules: 0 }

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
    limit: z.coerce.number().int().min(1).max(MAX_USERS).default(50),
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
  const shownTo = async <Json extends UserJson>(reader: Caller, json: Json): Promise<Json> => {
    if (json.lock === null) return json
    const mayUnlock = await reachOf({ ...reader, right: 'lock' })?.has(json.name)
    return mayUnlock ? json : { ...json, lock: { ...json.lock, reason: null } }
  }

  api.add('admin', listUsers, async (request) => {
    const { text, group, after, limit } = request.query
    // Later pages read only their own rows, so that a long list does not read all rows for each page.
    if (after === '') await users.readAll()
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
    const names = rest.slice(0, limit).map(({ name }) => name)
    if (after !== '') await users.readSome(names)
    const page = names.flatMap((name) => users.get(name) ?? []).filter(({ isErased }) => !isErased)
    const next = rest.length > limit ? (names.at(-1) ?? null) : null
    const activities = await deps.pastUse.activity(names)
    const jobs = Map.groupBy(deps.runningJobs.all(), ({ user }) => user)
    const items = await Promise.all(
      page.map(async (user) => {
        const json = await summarizeUser(user, deps, {
          how: 'check',
          activity: activities.get(user.name),
          identity: user.confirmedAt === null ? undefined : identities.get(user.name),
          jobs: jobs.get(user.name)?.length ?? 0,
        })
        return { ...(await shownTo(request, json)), ...(await personOf(json, deps)) }
      }),
    )
    return { status: 200, body: { items, next, ...(group !== '' && { group }) } }
  })

  api.add('admin', getUser, async (request) => {
    const user = await userAdministration.findUser(request.params.user)
    const details = await shownTo(request, await collectUserDetails(user, deps))
    const limits = details.access === 'admitted' ? await limitsOf(details.name, deps) : undefined
    return { status: 200, body: { ...details, ...(await personOf(details, deps)), limits } }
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
async function personOf(
  { name, access, realName: fromProvider }: UserJson,
  { accounts }: UserDeps,
) {
  if (access === 'unknown' || access === 'other-account') return {}
  const [realName, groups] = await Promise.all([
    nameService.realNameOf(name),
    accounts.judgedGroups(name) ?? findGroups(name),
  ]).catch(() => [])
  return { realName: fromProvider ?? (realName || undefined), groups }
}

/** Returns the members of a group among `users`, and stops when it has `enough`. Throws NAME_SERVICE_UNAVAILABLE. */
async function membersOf(group: string, users: readonly User[], enough: number): Promise<User[]> {
  const isMember = await membershipTest(group)
  const members: User[] = []
  for (let at = 0; at < users.length && members.length < enough; at += MAX_USERS) {
    const some = users.slice(at, at + MAX_USERS)
    const results = await Promise.all(some.map(({ name }) => isMember(name)))
    members.push(...some.filter((_, index) => results[index]))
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

/** What callers read for one user, or for a whole page at once. */
interface SummaryFacts {
  /** How old the account may be. */
  readonly how: 'check' | 'lookUpNow'
  readonly activity: UserActivity | undefined
  readonly identity: Awaited<ReturnType<ProviderUsers['find']>>
  /** The number of jobs that have not ended. */
  readonly jobs: number
}

/** Returns a user as the list shows it. It sends no query to the database. */
async function summarizeUser(
  user: User,
  { accounts, sessions, roles }: UserDeps,
  { how, activity = NO_ACTIVITY, identity, jobs }: SummaryFacts,
) {
  const { lastActive, tokens, schedules } = activity
  const admission = await accounts.judge(user.name, how).catch(() => undefined)
  const running = sessions.listSessions(user.name).filter(({ state }) => !isFinal(state))
  return {
    ...userJson(user, {
      admission,
      accessEnd: accounts.accessEnd(user.name),
      warning: accounts.warningOf(user),
      lastActive,
      counts: { sessions: running.length, jobs, tokens, schedules },
    }),
    isAdministrator:
      admission && (await accounts.isAdministrator(user.name).catch(() => undefined)),
    roles: admission?.admitted ? (await roles.heldBy(user.name)).names : [],
    realName: identity?.realName,
    email: identity?.email,
  }
}

/** Collects all about a user, after a new lookup of the account. */
export async function collectUserDetails(user: User, deps: UserDeps): Promise<UserDetailsJson> {
  const { sessions, jobs } = workOf(user.name, deps)
  const tokens = await deps.apiTokens.listTokens(user.name)
  const schedules = await deps.schedules.listSchedules(user.name)
  const activity = (await deps.pastUse.activity([user.name])).get(user.name)
  const identity = user.confirmedAt === null ? undefined : await deps.claims.find(user.name)
  return {
    ...(await summarizeUser(user, deps, {
      how: 'lookUpNow',
      activity,
      identity,
      jobs: jobs.length,
    })),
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
