import { AtelierError } from '../errors.ts'
import { durationWords } from '../system/formats/format-duration.ts'
import type { ResourceOptions } from './resource-options.ts'
import type { UserLimits } from './limits.ts'
import type { SessionLimits } from './session-limits.ts'

/** A resource profile: what a session can use; null means unlimited. */
export interface Profile {
  readonly name: string
  /** The name shown to users. */
  readonly title: string
  readonly cpus: number | null
  readonly memoryBytes: number | null
  /** The Launcher cluster that it runs in; null for any. */
  readonly cluster: string | null
  /** What it chooses in that cluster; null if nothing. */
  readonly options: ResourceOptions | null
}

export interface ResourceRequest {
  /** The name of a resource profile; null for the default. */
  readonly profile: string | null
  readonly cluster?: string | null | undefined
  readonly options?: ResourceOptions | null | undefined
}

export interface ChosenResources {
  /** The name of the resource profile; null if none. */
  readonly profile: string | null
  readonly limits: SessionLimits
  /** The Launcher cluster; null for the default one. */
  readonly cluster: string | null
  readonly options: ResourceOptions | null
}

/** Sessions that name no cluster run here. */
const DEFAULT_CLUSTER = 'Local'
const MIB = 1024 * 1024

/** What a user can choose only in place of a resource profile. */
const FREE = ['cpus', 'memoryMib', 'gpus', 'gpuType'] as const

/**
 * Decides what a session or job gets that names a cluster, options, or a profile with either of them.
 * `profile` is the requested profile, and `offered` has all profiles of the user. Throws BAD_REQUEST
 * or CLUSTER_UNKNOWN with the limit and what would be right.
 */
export function chooseResources(
  request: ResourceRequest,
  {
    limits,
    profile: requested,
    offered,
  }: {
    readonly limits: UserLimits
    readonly profile: Profile | null
    readonly offered: readonly Profile[]
  },
): ChosenResources {
  const options = request.options ?? {}
  const isFree = requested === null && FREE.some((field) => options[field] != null)
  const wanted = request.cluster ?? null
  if (requested !== null && wanted !== null && !runsIn(requested, wanted)) {
    const message = `The resource profile ${requested.name} runs in the cluster ${requested.cluster}.`
    throw new AtelierError('CLUSTER_UNKNOWN', message)
  }
  const standard = offered.find((each) => wanted === null || runsIn(each, wanted))
  const profile = isFree ? null : (requested ?? standard ?? null)
  const cluster = own(profile?.cluster ?? wanted ?? limits.clusters?.[0] ?? null)
  requireCluster(cluster, limits)
  if (isFree) requireFreeChoice(cluster, limits, offered)
  const merged = mergeOptions(options, profile)
  return {
    profile: profile?.name ?? null,
    limits: limitsFor(merged, { profile, limits, cluster }),
    cluster,
    options: withoutNulls(withinLimits(merged, { limits, cluster })),
  }
}

/** Returns the request for another profile. It keeps the user's own options, unless the new profile decides them. */
export function withProfile(
  request: ResourceRequest,
  name: string,
  offered: readonly Profile[],
): ResourceRequest {
  const ofProfiles = offered
    .filter((profile) => profile.name === name || profile.name === request.profile)
    .flatMap(({ options }) => Object.keys(options ?? {}))
  const decided = new Set<string>([...FREE, ...ofProfiles])
  const kept = Object.entries(request.options ?? {}).filter(([field]) => !decided.has(field))
  return { ...request, profile: name, options: withoutNulls(Object.fromEntries(kept)) }
}

/** True if the user may choose processors, memory and GPUs in this cluster instead of a profile. */
export function mayChooseFreely(
  cluster: string | null,
  { customResources }: Pick<UserLimits, 'customResources'>,
  offered: readonly Pick<Profile, 'cluster'>[],
): boolean {
  const name = cluster ?? DEFAULT_CLUSTER
  return customResources ?? !offered.some((profile) => runsIn(profile, name))
}

/** True if the user may choose this image. */
export function mayUseImage(image: string, { images }: Pick<UserLimits, 'images'>): boolean {
  if (images === null) return true
  return images.some((allowed) =>
    allowed.endsWith('*') ? image.startsWith(allowed.slice(0, -1)) : image === allowed,
  )
}

/** True if a profile can run in this cluster. */
function runsIn(profile: Pick<Profile, 'cluster'>, cluster: string): boolean {
  return profile.cluster === null || own(profile.cluster) === own(cluster)
}

/** Returns the cluster that a request names; null for the default one. */
export function clusterOf({ cluster = null }: Pick<ResourceRequest, 'cluster'>): string | null {
  return own(cluster)
}

function own(cluster: string | null): string | null {
  return cluster === DEFAULT_CLUSTER ? null : cluster
}

function requireCluster(cluster: string | null, { clusters }: UserLimits): void {
  if (clusters === null || clusters.includes(cluster ?? DEFAULT_CLUSTER)) return
  const message = `You are not allowed to use this Launcher cluster. Available: ${clusters.join(', ')}.`
  throw new AtelierError('CLUSTER_UNKNOWN', message)
}

function requireFreeChoice(
  cluster: string | null,
  limits: UserLimits,
  offered: readonly Profile[],
): void {
  if (mayChooseFreely(cluster, limits, offered)) return
  const names = offered
    .filter((each) => runsIn(each, cluster ?? DEFAULT_CLUSTER))
    .map(({ name }) => name)
  const instead =
    names.length === 0 ? 'Leave these options out.' : `Choose one of these: ${names.join(', ')}.`
  throw new AtelierError(
    'PROFILE_UNKNOWN',
    `Your administrator lets you use resource profiles only. ${instead}`,
  )
}

/** Combines the options of the user with those of the profile. Throws BAD_REQUEST if they differ. */
function mergeOptions(options: ResourceOptions, profile: Profile | null): ResourceOptions {
  if (profile === null) return options
  const fixed = profile.options ?? {}
  const merged: Record<string, string | number> = {}
  for (const [field, value] of Object.entries({ ...fixed, ...withoutNulls(options) })) {
    const fixedValue = fixed[field as keyof ResourceOptions] ?? null
    const isFixed = fixedValue !== null || FREE.some((each) => each === field)
    // Users may ask for less time than the profile has.
    const isLess = field === 'timeLimitSeconds' && Number(value) <= Number(fixedValue ?? 0)
    if (isFixed && value !== fixedValue && !isLess) throw fixedBy(profile, field, fixedValue)
    if (value != null) merged[field] = value
  }
  return merged
}

function fixedBy(profile: Profile, field: string, value: string | number | null): AtelierError {
  const has = value === null ? 'does not allow this choice' : `sets this to ${value}`
  return refused(field, `the resource profile ${profile.name} ${has}.`)
}

function limitsFor(
  { cpus, memoryMib }: ResourceOptions,
  {
    profile,
    limits,
    cluster,
  }: {
    readonly profile: Profile | null
    readonly limits: UserLimits
    readonly cluster: string | null
  },
): SessionLimits {
  const { processes, openFiles, nice } = limits
  const rest = { processes, openFiles, nice }
  if (profile !== null) return { cpus: profile.cpus, memoryBytes: profile.memoryBytes, ...rest }
  const memoryBytes = memoryMib == null ? null : memoryMib * MIB
  requireAtMost('cpus', cpus ?? null, limits.cpus, 'processors')
  const mostMib = limits.memoryBytes === null ? null : limits.memoryBytes / MIB
  requireAtMost('memoryMib', memoryMib ?? null, mostMib, 'MiB of memory')
  // In other clusters a limit reserves resources, so users get the maximum only if they choose it.
  const standard = cluster === null ? limits : { cpus: null, memoryBytes: null }
  return { cpus: cpus ?? standard.cpus, memoryBytes: memoryBytes ?? standard.memoryBytes, ...rest }
}

/** Applies the user's limits to the options. Throws BAD_REQUEST if an option exceeds them. */
function withinLimits(
  options: ResourceOptions,
  { limits, cluster }: { readonly limits: UserLimits; readonly cluster: string | null },
): ResourceOptions {
  const { gpuType = null, image = null } = options
  const gpus = options.gpus ?? (gpuType === null ? null : 1)
  requireAtMost('gpus', gpus, limits.gpus, 'GPUs')
  const most = limits.timeLimitSeconds
  const time = options.timeLimitSeconds ?? null
  if (time !== null && most !== null && time > most) {
    throw refused('timeLimitSeconds', `your administrator allows at most ${durationWords(most)}.`)
  }
  const isElsewhere = cluster !== null
  const queue = options.queue ?? (isElsewhere ? (limits.queues?.[0] ?? null) : null)
  if (queue !== null && limits.queues?.includes(queue) === false) {
    throw refused('queue', `you may use: ${limits.queues.join(', ')}.`)
  }
  if (image !== null && !mayUseImage(image, limits)) {
    const allowed = limits.images?.join(', ') || 'none'
    throw refused('image', `your administrator does not allow this image. Allowed: ${allowed}.`)
  }
  const timeLimitSeconds = time ?? (isElsewhere ? most : null)
  return { ...options, gpus, queue, timeLimitSeconds }
}

function requireAtMost(
  field: string,
  value: number | null,
  most: number | null,
  unit: string,
): void {
  if (value === null || most === null || value <= most) return
  throw refused(field, `your administrator allows you at most ${most} ${unit}.`)
}

function refused(field: string, message: string): AtelierError {
  return new AtelierError('BAD_REQUEST', `options.${field}: ${message}`)
}

export function withoutNulls(options: ResourceOptions): ResourceOptions | null {
  const set = Object.entries(options).filter(([, value]) => value != null)
  return set.length === 0 ? null : Object.fromEntries(set)
}
