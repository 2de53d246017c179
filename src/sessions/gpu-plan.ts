/** After this time in ms, a job with several GPUs goes first, unless its user has another job with GPUs running. */
const OVERDUE_MS = 3_600_000

/** A session or job that has GPUs of a node, or waits for them there. */
export interface GpuClaim {
  readonly id?: string
  readonly user?: string
  readonly node: string
  readonly gpus: number
  readonly waits: boolean
  /** When a job was submitted. Sessions have none. */
  readonly createdAt?: Date
}

export interface GpuFacts {
  /** How many GPUs of each node work. */
  readonly usable: ReadonlyMap<string, number>
  /** The nodes that accept work. */
  readonly open: readonly string[]
  /** Waiting jobs are in the order of their submission. */
  readonly claims: readonly GpuClaim[]
  /** Returns how many GPUs a user may have at a time. */
  readonly totalOf: (user: string | undefined) => number
  readonly now: number
}

export interface GpuPlan {
  /** The node on which a waiting job can start now, by its id. */
  readonly targets: ReadonlyMap<string | undefined, string>
  /** The GPUs of each node that are left for new work. */
  readonly free: ReadonlyMap<string, number>
}

/**
 * Gives the unused GPUs to waiting jobs: each time to the oldest job of the user who has the fewest. A job that does not fit
 * keeps the unused GPUs of one node, so that smaller jobs cannot pass it for ever. It keeps none where sessions are in its
 * way, because these may last for days.
 */
export function planGpus({ usable, open, claims, totalOf, now }: GpuFacts): GpuPlan {
  const [free, besideSessions] = [new Map(usable), new Map(usable)]
  const [held, heldByJobs] = [
    new Map<string | undefined, number>(),
    new Map<string | undefined, number>(),
  ]
  const hold = ({ user, gpus, createdAt }: GpuClaim, node: string) => {
    add(free, node, -gpus)
    add(held, user, gpus)
    if (createdAt === undefined) add(besideSessions, node, -gpus)
    else add(heldByJobs, user, gpus)
  }
  const queues = new Map<string | undefined, GpuClaim[]>()
  for (const claim of claims.toReversed()) {
    if (!claim.waits) hold(claim, claim.node)
    else if (queues.get(claim.user)?.push(claim) === undefined) queues.set(claim.user, [claim])
  }
  const ageOf = ({ createdAt }: GpuClaim) => now - (createdAt?.getTime() ?? now)
  const isOverdue = (job: GpuClaim) =>
    job.gpus > 1 && ageOf(job) > OVERDUE_MS && !heldByJobs.has(job.user)
  const rankOf = (job: GpuClaim) => (isOverdue(job) ? -1 : countOf(held, job.user))
  const places = new Map(claims.map((claim, place) => [claim, place]))

  const targets = new Map<string | undefined, string>()
  while ([...free.values()].some((count) => count > 0)) {
    const oldest = [...queues.values()].flatMap((queue) => queue.at(-1) ?? [])
    const [job] = oldest.toSorted(
      (a, b) => rankOf(a) - rankOf(b) || countOf(places, a) - countOf(places, b),
    )
    if (job === undefined) break
    queues.get(job.user)?.pop()
    if (countOf(held, job.user) + job.gpus > totalOf(job.user)) continue
    const target = [job.node, ...open].find((node) => countOf(free, node) >= job.gpus)
    const [later] = open
      .filter((node) => countOf(besideSessions, node) >= job.gpus)
      .toSorted((a, b) => countOf(free, b) - countOf(free, a))
    const node = target ?? later
    if (node !== undefined) hold(job, node)
    if (target !== undefined) targets.set(job.id, target)
  }
  return { targets, free }
}

function countOf<Key>(counts: ReadonlyMap<Key, number>, key: Key): number {
  return counts.get(key) ?? 0
}

function add<Key>(counts: Map<Key, number>, key: Key, amount: number): void {
  counts.set(key, Math.max(0, countOf(counts, key) + amount))
}
