import type { Config } from '../config.ts'
import { AtelierError } from '../errors.ts'
import type { JobSpec } from '../launcher/service/job.ts'
import {
  chooseResources,
  type ChosenResources,
  clusterOf,
  mayUseImage,
  type Profile,
  type ResourceRequest,
  withoutNulls,
} from './chosen-resources.ts'
import { smaller } from './cluster-choices.ts'
import type { Limits, UserLimits } from './limits.ts'
import type { IdeName } from '../config/ide-names.ts'
import type { SessionLimits } from './session-limits.ts'

const MIB = 1024 * 1024

/** Provides the configured resource profiles to users. */
export class Profiles {
  readonly #deps

  constructor(deps: { configured: () => Config['profiles']; limits: Pick<Limits, 'of'> }) {
    this.#deps = deps
  }

  /**
   * Returns the profiles that this user can choose, reduced to the user's limits. The first is the
   * default.
   */
  async list(user: string): Promise<readonly Profile[]> {
    return offeredProfiles(this.#all(), await this.#deps.limits.of(user))
  }

  /**
   * Returns a profile by name, or the default profile if `name` is null. Returns null if the user
   * has no profiles and requests none. Throws PROFILE_UNKNOWN with the available profiles.
   */
  async choose(user: string, name: string | null): Promise<Profile | null> {
    const offered = await this.list(user)
    if (name === null) return offered[0] ?? null
    const profile = offered.find((each) => each.name === name)
    if (profile !== undefined) return profile
    const known = offered.map((each) => each.name).join(', ')
    const isThere = this.#all().some((each) => each.name === name)
    const what = isThere ? 'You are not allowed to use this resource profile' : NO_SUCH_PROFILE
    const choice = known === '' ? 'None is available.' : `Available: ${known}.`
    throw new AtelierError('PROFILE_UNKNOWN', `${what}. ${choice}`)
  }

  #all(): readonly Profile[] {
    return Object.entries(this.#deps.configured()).map(([name, table]) => ({
      name,
      title: table.title ?? name,
      cpus: table.cpus ?? null,
      memoryBytes: table.memory_mib === undefined ? null : table.memory_mib * MIB,
      cluster: table.cluster ?? null,
      options: profileOptions(table),
    }))
  }
}

function profileOptions(profile: Config['profiles'][string]): Profile['options'] {
  const { queue, account, qos, constraint, gpus, image } = profile
  const { gpu_type: gpuType, time_limit_seconds: timeLimitSeconds } = profile
  return withoutNulls({ queue, account, qos, constraint, gpus, gpuType, timeLimitSeconds, image })
}

const NO_SUCH_PROFILE = 'There is no resource profile with this name'

/**
 * Returns the profiles that a user with these limits can choose, in the order of the limits and
 * reduced to them.
 */
function offeredProfiles(all: readonly Profile[], limits: UserLimits): readonly Profile[] {
  const names = limits.profiles ?? all.map(({ name }) => name)
  return [...new Set(names)]
    .flatMap((name) => all.filter((each) => each.name === name))
    .filter((profile) => isAllowed(profile, limits))
    .map((profile) => ({
      ...profile,
      cpus: smaller(profile.cpus, limits.cpus),
      memoryBytes: smaller(profile.memoryBytes, limits.memoryBytes),
      options: profile.options && reducedOptions(profile.options, limits),
    }))
}

function isAllowed({ cluster, options }: Profile, limits: UserLimits): boolean {
  const { queue, image } = options ?? {}
  return (
    (cluster === null || limits.clusters?.includes(cluster) !== false) &&
    (queue == null || limits.queues?.includes(queue) !== false) &&
    (image == null || mayUseImage(image, limits))
  )
}

function reducedOptions(
  { gpus = null, timeLimitSeconds = null, ...options }: NonNullable<Profile['options']>,
  limits: UserLimits,
): Profile['options'] {
  const reduced = gpus === null ? null : smaller(gpus, limits.gpus)
  const time = timeLimitSeconds === null ? null : smaller(timeLimitSeconds, limits.timeLimitSeconds)
  return {
    ...options,
    ...(reduced !== null && reduced > 0 && { gpus: reduced }),
    ...(time !== null && { timeLimitSeconds: time }),
  }
}

/**
 * The resources granted to a new session or job. `cluster` is missing unless a profile or the limits
 * name another one than the request, and `options` if there are none.
 */
type GrantedResources = Pick<ChosenResources, 'profile' | 'limits'> &
  Partial<Pick<ChosenResources, 'cluster' | 'options'>>

interface Grant extends GrantedResources {
  /** Maximum number of concurrent sessions of the user; null for unlimited. */
  readonly most: number | null
}

interface JobGrant extends GrantedResources {
  /** Set for another profile than the default one. */
  readonly requestsLimits?: true
  /** Maximum number of running and waiting jobs of the user; null for unlimited. */
  readonly maxUnfinished: number | null
}

/** Decides from the current limits and resource profiles what a session or job can use. */
export class Grants {
  readonly #deps

  constructor(deps: { limits: Pick<Limits, 'of'>; profiles: Pick<Profiles, 'choose' | 'list'> }) {
    this.#deps = deps
  }

  /**
   * Returns the grant for a session. `ide` is null for a published app, which has its own right. Throws IDE_NOT_ALLOWED, PROFILE_UNKNOWN, CLUSTER_UNKNOWN or
   * BAD_REQUEST.
   */
  async grant(
    user: string,
    wanted: ResourceRequest & { readonly ide: IdeName | null },
  ): Promise<Grant> {
    const limits = await this.#deps.limits.of(user)
    if (wanted.ide !== null && limits.ides?.includes(wanted.ide) === false) {
      const allowed = limits.ides.join(', ')
      const which =
        allowed === ''
          ? 'Your administrator does not allow you any IDE'
          : `You can start: ${allowed}`
      throw new AtelierError('IDE_NOT_ALLOWED', `You are not allowed to start this IDE. ${which}.`)
    }
    return { ...(await this.#resources(user, wanted, limits)), most: limits.sessions }
  }

  /**
   * Returns the grant for a job: for its whole request, or only for the name of a profile. Throws
   * PROFILE_UNKNOWN, CLUSTER_UNKNOWN or BAD_REQUEST.
   */
  async grantJob(user: string, wanted: ResourceRequest | string | null): Promise<JobGrant> {
    const limits = await this.#deps.limits.of(user)
    const request = typeof wanted === 'object' && wanted !== null ? wanted : { profile: wanted }
    const resources = await this.#resources(user, request, limits)
    const [standard] = await this.#deps.profiles.list(user)
    const isChosen = request.profile !== null && request.profile !== standard?.name
    return {
      ...resources,
      ...(isChosen && { requestsLimits: true }),
      maxUnfinished: maxUnfinishedJobs(limits),
    }
  }

  async #resources(
    user: string,
    request: ResourceRequest,
    limits: UserLimits,
  ): Promise<GrantedResources> {
    const profile = await this.#deps.profiles.choose(user, request.profile)
    const names = [
      request.cluster,
      request.options,
      limits.clusters,
      profile?.cluster,
      profile?.options,
    ]
    if (names.every((each) => each == null)) {
      return { profile: profile?.name ?? null, limits: sessionLimits(profile, limits) }
    }
    const requested = request.profile === null ? null : profile
    const offered = await this.#deps.profiles.list(user)
    const chosen = chooseResources(request, { limits, profile: requested, offered })
    const { cluster, ...resources } = chosen
    // Otherwise the name in the request stays, which users can search for.
    const isOther = cluster !== clusterOf(request)
    return { ...resources, ...(isOther && { cluster }) }
  }
}

/** Default limit of waiting jobs; every node keeps them in memory. */
const MAX_WAITING = 2000

/**
 * Returns the maximum number of running and waiting jobs for these limits. If no job may run, none
 * may wait. If the number of running jobs is unlimited, running jobs count as waiting.
 */
function maxUnfinishedJobs({
  jobs,
  jobsWaiting,
}: Pick<UserLimits, 'jobs' | 'jobsWaiting'>): number {
  if (jobs === 0) return 0
  return (jobs ?? 0) + (jobsWaiting ?? MAX_WAITING)
}

/**
 * Returns the limits of a session with this profile, or without one, for a user with these limits.
 */
export function sessionLimits(profile: Profile | null, limits: UserLimits): SessionLimits {
  const { cpus, memoryBytes } = profile ?? limits
  const { processes, openFiles, nice } = limits
  return { cpus, memoryBytes, processes, openFiles, nice }
}

/** Converts a session's limits to the fields and units of the Launcher. */
export function jobLimits(
  profile: string | null,
  { cpus, memoryBytes, processes, openFiles, nice }: SessionLimits,
): Pick<JobSpec, 'resourceProfile' | 'resourceLimits'> {
  const limits = {
    cpuCount: cpus,
    memory: memoryBytes === null ? null : memoryBytes / MIB,
    processes,
    openFiles,
    nice,
  }
  const resourceLimits = Object.entries(limits).flatMap(([type, value]) =>
    value === null ? [] : [{ type, value: String(value) }],
  )
  return {
    ...(profile !== null && { resourceProfile: profile }),
    ...(resourceLimits.length > 0 && { resourceLimits }),
  }
}
