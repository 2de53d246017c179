/**
 * The timing of gossip in ms, with names from the SWIM paper (Das, Gupta, Motivala 2002) and
 * memberlist.
 */
export interface Timing {
  /** Interval at which each member probes another one; the paper's protocol period T'. */
  readonly probeInterval: number
  /** Timeout of a direct probe before other members are asked to probe. */
  readonly probeTimeout: number
  /** Timeout of the indirect probes before the member is suspected. */
  readonly indirectProbeTimeout: number
  /** Number of members that are asked to probe indirectly; the paper's k. */
  readonly indirectProbes: number
  /** A member that doubts its own health stretches its probes by up to this factor. */
  readonly maxSlowdown: number
  /** A confirmed suspicion lasts suspicionMultiplier * max(1, log10(N)) * probeInterval. */
  readonly suspicionMultiplier: number
  /** A suspicion that no other member confirms lasts this many times as long. */
  readonly suspicionMaxMultiplier: number
  /** Number of members besides the first accuser that confirm a suspicion fully. */
  readonly confirmations: number
  /** Minimum duration of a suspicion if the member's port still accepts connections. */
  readonly stallTimeout: number
  /**
   * Each member forwards an update ceil(retransmitMultiplier * log10(N + 1)) times; the paper's
   * lambda.
   */
  readonly retransmitMultiplier: number
  /** Interval at which pending updates are sent. */
  readonly gossipInterval: number
  /** Number of random members that get them. */
  readonly gossipMembers: number
  /** Interval of full exchanges with a random member, unknown seeds and failed members. */
  readonly syncInterval: number
  /** Interval at which the seeds are contacted while no other member is known. */
  readonly joinInterval: number
  /** Time until a failed member is removed. */
  readonly reapFailedAfter: number
  /** Time until a member that has left is removed. Until then, old updates cannot restore it. */
  readonly reapLeftAfter: number
}

/**
 * Defaults for servers in one data centre. A dead member is suspected after 0.5 to 2 s and marked
 * as failed 4.5 s later, among up to 10 members. So any silence of less than 5 s is harmless, as with
 * memberlist's defaults. A stalled process gets 15 s, the time that requests wait for a restart.
 */
export const DEFAULT_TIMING: Timing = {
  probeInterval: 500,
  probeTimeout: 200,
  indirectProbeTimeout: 300,
  indirectProbes: 3,
  maxSlowdown: 8,
  suspicionMultiplier: 9,
  suspicionMaxMultiplier: 6,
  confirmations: 2,
  stallTimeout: 15_000,
  retransmitMultiplier: 10,
  gossipInterval: 100,
  gossipMembers: 3,
  syncInterval: 5000,
  joinInterval: 1000,
  reapFailedAfter: 24 * 3_600_000,
  reapLeftAfter: 3_600_000,
}

/** Returns the defaults with these changes. Throws a RangeError that names an invalid value. */
export function timingWith(changed: Partial<Timing>): Timing {
  const timing = { ...DEFAULT_TIMING, ...changed }
  for (const [name, value] of Object.entries(timing)) {
    if (!(Number.isFinite(value) && value > 0)) {
      throw new RangeError(`gossip timing: ${name} must be a positive number, not ${value}`)
    }
  }
  const { probeTimeout, indirectProbeTimeout, probeInterval } = timing
  if (probeTimeout + indirectProbeTimeout > probeInterval) {
    throw new RangeError(
      `gossip timing: the sum of probeTimeout (${probeTimeout}) and indirectProbeTimeout (${indirectProbeTimeout}) must ` +
        `not exceed probeInterval (${probeInterval})`,
    )
  }
  return timing
}

/**
 * Returns how long a suspected member has to refute before it is marked as failed, in ms, for a
 * cluster of this size. Confirmations shorten the time by Lifeguard's formula. The default is the
 * shortest time.
 */
export function suspicionTimeout(
  members: number,
  timing: Timing,
  confirmations = Infinity,
): number {
  const { suspicionMultiplier, suspicionMaxMultiplier, probeInterval } = timing
  const shortest = suspicionMultiplier * Math.max(1, Math.log10(members)) * probeInterval
  const wanted = requiredConfirmations(members, timing)
  if (confirmations >= wanted) return Math.round(shortest)
  const longest = shortest * suspicionMaxMultiplier
  const confirmed = Math.log(confirmations + 1) / Math.log(wanted + 1)
  return Math.round(longest - confirmed * (longest - shortest))
}

/** Returns how many confirmations a suspicion needs: none if too few members remain besides suspect and accuser. */
export function requiredConfirmations(members: number, { confirmations }: Timing): number {
  return members - 2 < confirmations ? 0 : confirmations
}

/**
 * Returns the delay in ms until the next sync, for a cluster of this size including the local
 * member.
 */
export function syncPeriod(
  members: number,
  { syncInterval, joinInterval }: Pick<Timing, 'syncInterval' | 'joinInterval'>,
): number {
  if (members <= 1) return Math.min(joinInterval, syncInterval)
  // A sync contains all members, so larger clusters do it less often, as in memberlist.
  return syncInterval * Math.max(1, Math.ceil(Math.log2(members) - 5) + 1)
}

/**
 * Changes a time randomly by up to a fifth, so that members do not synchronize. `random` is in [0,
 * 1).
 */
export function jittered(ms: number, random: number): number {
  return Math.round(ms * (0.8 + 0.4 * random))
}

/** The current time, as a parameter so that tests can control it. */
export interface Clock {
  /** Milliseconds since 1970; can jump. */
  wall(): number
  /** Milliseconds since an arbitrary start; never decreases. */
  monotonic(): number
}

/** The clock of this server. */
export const systemClock: Clock = {
  wall: () => Date.now(),
  monotonic: () => performance.now(),
}

/** Resolves after `ms`. Uses the global timer, which tests replace. */
export function pause(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms))
}
