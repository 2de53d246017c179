import type { Config } from '../config.ts'
import type { IdeName } from '../config/ide-names.ts'
import { AtelierError } from '../errors.ts'
import type { SessionLimits } from './session-limits.ts'
import type { ClusterOptions } from '../launcher/cluster-options.ts'

/** How long the groups of a user are cached, in ms. */
const FRESH_MS = 60_000
const NEVER = { stopIdleAfter: 0, maximumAge: 0 } as const
/** The default idle limits, in seconds. The first outlasts a long weekend, and the second frees what others wait for. */
const STOP_IDLE_AFTER = 4 * 86_400
const STOP_SCARCE_AFTER = 8 * 3600

/** What decides whether a session holds something scarce. */
interface SessionPlace {
  readonly location: { readonly kind: string } | null
  readonly options: ClusterOptions | null
  readonly app?: { readonly publication?: object }
}

/** Limits on idle time and age, in ms. For the last two, 0 means never. */
export interface IdleLimits {
  /** Idle time after which a session becomes Idle. */
  readonly idleAfter: number
  /** Idle time after which a session is stopped. */
  readonly stopIdleAfter: number
  /** Age at which a session is stopped, even if it is in use. */
  readonly maximumAge: number
  /**
   * When these limits took effect for this user, in ms since 1970; undefined if they always
   * applied.
   */
  readonly since?: number
}

interface Groups {
  readonly names: readonly string[]
  /** Since when the user has these groups, in ms since 1970. */
  readonly since: number
  /** When the groups were read, in ms of the monotonic clock. */
  readonly at: number
}

/**
 * Determines each user's limits from the current configuration and the user's groups. Groups are
 * cached for up to a minute.
 */
export class Limits {
  readonly #configured: () => Pick<Config, 'limits' | 'sessions'>
  readonly #groupsOf: (user: string, configured: readonly string[]) => Promise<readonly string[]>
  readonly #now: () => number
  readonly #elapsed: () => number
  readonly #groups = new Map<string, Groups>()
  readonly #reading = new Map<string, Promise<Groups>>()

  constructor(deps: {
    configured: () => Pick<Config, 'limits' | 'sessions'>
    /** Also returns the `configured` spellings of the user's groups. Throws if the groups cannot be read. */
    groupsOf: (user: string, configured: readonly string[]) => Promise<readonly string[]>
    /** In ms since 1970. */
    now?: () => number
    /** In ms, by a monotonic clock. */
    elapsed?: () => number
  }) {
    this.#configured = deps.configured
    this.#groupsOf = deps.groupsOf
    this.#now = deps.now ?? (() => Date.now())
    this.#elapsed = deps.elapsed ?? (() => performance.now())
  }

  /** Returns the user's limits. Throws if they depend on groups that have never been readable. */
  async of(user: string): Promise<UserLimits> {
    const { limits } = this.#configured()
    if (!nameGroups(limits)) return userLimits(limits, user, [])
    const known = this.#groups.get(user)
    if (known !== undefined && this.#isFresh(known)) return userLimits(limits, user, known.names)
    const { names } = await this.#readOnce(user).catch((error: unknown) => {
      if (known === undefined) throw error
      return known
    })
    return userLimits(limits, user, names)
  }

  /**
   * Returns the idle limits of this user from the cached groups, without waiting. While the groups
   * are unknown, sessions are never stopped. Without `session`, returns those of an ordinary one.
   */
  idleLimitsOf(user: string, session?: SessionPlace): IdleLimits {
    const config = this.#configured()
    const { limits } = config
    const idleAfter = config.sessions.idle_after_seconds * 1000
    const sleepAfter = config.sessions.published_sleep_seconds * 1000
    if (session?.app?.publication) return { idleAfter, stopIdleAfter: sleepAfter, maximumAge: 0 }
    const groups = nameGroups(limits) ? this.#knownGroups(user) : { names: [], since: 0 }
    if (groups === undefined) return { idleAfter, ...NEVER }
    const { stopIdleAfter, maximumAge } = userLimits(limits, user, groups.names)
    const isScarce = session?.location?.kind === 'address' || (session?.options?.gpus ?? 0) > 0
    const common =
      config.sessions.stop_idle_after_seconds ?? (isScarce ? STOP_SCARCE_AFTER : STOP_IDLE_AFTER)
    return {
      since: groups.since,
      idleAfter,
      stopIdleAfter: stopIdleAfter ?? common * 1000,
      maximumAge: maximumAge ?? config.sessions.maximum_age_seconds * 1000,
    }
  }

  /**
   * All times, for any user, after which a session changes its state, in ms. They determine how
   * often sessions are checked.
   */
  get times(): readonly number[] {
    const { limits, sessions } = this.#configured()
    const {
      idle_after_seconds: idle,
      stop_idle_after_seconds: stop = STOP_SCARCE_AFTER,
      maximum_age_seconds: age,
      published_sleep_seconds: sleep,
    } = sessions
    const common = [idle, stop, age, sleep].map((seconds) => seconds * 1000)
    return [...common.filter((time) => time > 0), ...stopTimes(limits)]
  }

  #knownGroups(user: string): Groups | undefined {
    const known = this.#groups.get(user)
    // The next caller gets the result.
    if (known === undefined || !this.#isFresh(known)) this.#readOnce(user).catch(() => undefined)
    return known
  }

  #isFresh({ at }: Groups): boolean {
    return this.#elapsed() - at < FRESH_MS
  }

  #readOnce(user: string): Promise<Groups> {
    const reading =
      this.#reading.get(user) ?? this.#read(user).finally(() => void this.#reading.delete(user))
    this.#reading.set(user, reading)
    return reading
  }

  async #read(user: string): Promise<Groups> {
    const tables = Object.keys(this.#configured().limits).filter((name) => name.startsWith(GROUP))
    const names = await this.#groupsOf(
      user,
      tables.map((name) => name.slice(GROUP.length)),
    )
    const before = this.#groups.get(user)
    const since = before && isSame(before.names, names) ? before.since : this.#now()
    const groups = { names, since, at: this.#elapsed() }
    this.#groups.set(user, groups)
    return groups
  }
}

function isSame(a: readonly string[], b: readonly string[]): boolean {
  return a.length === b.length && a.every((name) => b.includes(name))
}

/** The limits of a user; null means not configured. */
export interface UserLimits extends SessionLimits {
  /** Concurrent sessions on all nodes. */
  readonly sessions: number | null
  /** Concurrently running jobs on all nodes; further jobs wait. */
  readonly jobs: number | null
  /** Waiting jobs; further jobs are refused. */
  readonly jobsWaiting: number | null
  /** Schedules, including paused ones. */
  readonly schedules: number | null
  readonly ides: readonly IdeName[] | null
  readonly ssh: boolean | null
  readonly sshForwarding: boolean | null
  /** Names of resource profiles; the first is the default. */
  readonly profiles: readonly string[] | null
  /** True if the user may choose resources instead of a profile. */
  readonly customResources: boolean | null
  /** GPUs per session or job. */
  readonly gpus: number | null
  /** GPUs of the nodes for all sessions and jobs together. */
  readonly totalGpus?: number
  /** The quota of the home's file system. 0 lifts it. */
  readonly diskMib?: number
  readonly publish?: NonNullable<Config['limits'][string]['publish']>
  /** What all versions of the user's publications may take. */
  readonly publishedMib?: number
  /** In clusters on other hosts. */
  readonly timeLimitSeconds: number | null
  /** Names of Launcher clusters; the first is the default. */
  readonly clusters: readonly string[] | null
  /** Names of queues; the first is the default. */
  readonly queues: readonly string[] | null
  /** Container images; an asterisk at the end stands for any text. */
  readonly images: readonly string[] | null
  /** The further options of sbatch that batch scripts may have, by their long names. */
  readonly sbatchOptions: readonly string[] | null
  /** In ms; replaces the general setting. 0 means never. */
  readonly stopIdleAfter: number | null
  readonly maximumAge: number | null
}

const EVERYBODY = '*'
const GROUP = '@'
const MIB = 1024 * 1024

/** True if any limits depend on groups. */
export function nameGroups(configured: Config['limits']): boolean {
  return Object.keys(configured).some((name) => name.startsWith(GROUP))
}

/**
 * Determines the user's limits. For each key, the user's own table wins, then the last matching
 * group in the file, then `"*"`.
 */
export function userLimits(
  configured: Config['limits'],
  user: string,
  groups: readonly string[],
): UserLimits {
  return asLimits(Object.assign({}, ...tablesOf(configured, user, groups).map(withoutUnset)))
}

/** Returns the variables that the configuration gives to a user with these groups. */
export function siteVariables(
  configured: Config['limits'],
  user: string,
  groups: readonly string[],
): Record<string, string> {
  const tables = tablesOf(configured, user, groups)
  const entries = tables.flatMap((table) => table?.variables ?? [])
  const packages = new Set(tables.flatMap((table) => table?.packages ?? []).toReversed())
  if (packages.size > 0) entries.push(`ATELIER_PACKAGES=${[...packages].join(':')}`)
  return Object.fromEntries(entries.map((entry) => entry.split(/=(.*)/s, 2)))
}

/** Returns the tables that apply to a user. Later ones win. */
function tablesOf(configured: Config['limits'], user: string, groups: readonly string[]) {
  const isIn = new Set(groups.map((group) => GROUP + group))
  const ofGroups = Object.entries(configured).filter(([name]) => isIn.has(name))
  return [
    tableOf(configured, EVERYBODY),
    ...ofGroups.map(([, table]) => table),
    tableOf(configured, user),
  ]
}

/** Throws SSH_NOT_ALLOWED if these limits switch SSH off. */
export function requireSsh({ ssh }: Pick<UserLimits, 'ssh'>): void {
  if (ssh === false) throw new AtelierError('SSH_NOT_ALLOWED')
}

/** Returns all configured idle times and maximum ages in ms, without zeros. */
export function stopTimes(configured: Config['limits']): readonly number[] {
  return Object.values(configured)
    .map(asLimits)
    .flatMap(({ stopIdleAfter, maximumAge }) => [stopIdleAfter ?? 0, maximumAge ?? 0])
    .filter((time) => time > 0)
}

function tableOf(configured: Config['limits'], name: string): Config['limits'][string] {
  return Object.entries(configured).find(([key]) => key === name)?.[1] ?? {}
}

// Drop keys without a value; they would override other tables.
function withoutUnset(table: Config['limits'][string]): object {
  return Object.fromEntries(Object.entries(table).filter(([, value]) => value !== undefined))
}

function asLimits(table: Config['limits'][string]): UserLimits {
  const {
    sessions,
    jobs,
    jobs_waiting: jobsWaiting,
    schedules,
    cpus,
    memory_mib: mib,
    processes,
    open_files: openFiles,
    nice,
  } = table
  const { ides, profiles, gpus, clusters, queues, images } = table
  const { stop_idle_after_seconds: idle, maximum_age_seconds: age } = table
  return {
    sessions: sessions ?? null,
    jobs: jobs ?? null,
    jobsWaiting: jobsWaiting ?? null,
    schedules: schedules ?? null,
    cpus: cpus ?? null,
    memoryBytes: mib === undefined ? null : mib * MIB,
    processes: processes ?? null,
    openFiles: openFiles ?? null,
    nice: nice ?? null,
    ides: ides ?? null,
    ssh: table.ssh ?? null,
    sshForwarding: table.ssh_forwarding ?? null,
    profiles: profiles ?? null,
    customResources: table.custom_resources ?? null,
    gpus: gpus ?? null,
    ...(table.total_gpus !== undefined && { totalGpus: table.total_gpus }),
    ...(table.disk_mib !== undefined && { diskMib: table.disk_mib }),
    ...(table.publish !== undefined && { publish: table.publish }),
    ...(table.published_mib !== undefined && { publishedMib: table.published_mib }),
    timeLimitSeconds: table.time_limit_seconds ?? null,
    clusters: clusters ?? null,
    queues: queues ?? null,
    images: images ?? null,
    sbatchOptions: table.sbatch_options ?? null,
    stopIdleAfter: idle === undefined ? null : idle * 1000,
    maximumAge: age === undefined ? null : age * 1000,
  }
}
