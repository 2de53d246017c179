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

type User = GpuClaim['user']

export interface GpuFacts {
  /** How many GPUs of each node work. */
  readonly usable: ReadonlyMap<string, number>
  /** The nodes that accept work. */
  readonly open: readonly string[]
  /** Waiting jobs are in the order of their submission. */
  readonly claims: readonly GpuClaim[]
  /** Returns how many GPUs a user may have at a time. */
  readonly totalOf: (user: User) => number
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
 * reserves the unused GPUs of one node, so that smaller jobs cannot pass it for ever.
 */
export function planGpus({ usable, open, claims, totalOf, now }: GpuFacts): GpuPlan {
  const usage = new GpuUsage(usable)
  for (const claim of claims) {
    if (!claim.waits) usage.assign(claim, claim.node)
  }

  const queues = queuesByUser(claims)
  const targets = new Map<string | undefined, string>()
  while (usage.hasFreeGpus()) {
    const job = takeNextJob(queues, usage, now)
    if (job === undefined) break
    if (usage.heldBy(job.user) + job.gpus > totalOf(job.user)) continue

    const target = [job.node, ...open].find((node) => usage.freeOn(node) >= job.gpus)
    if (target !== undefined) targets.set(job.id, target)
    const node = target ?? chooseNodeToReserve(job, open, usage)
    if (node !== undefined) usage.assign(job, node)
  }
  return { targets, free: usage.free }
}

interface QueuedJob {
  readonly job: GpuClaim
  /** Lower for a job that was submitted earlier, by any user. */
  readonly order: number
}

/** Returns the waiting jobs of each user, oldest first. */
function queuesByUser(claims: readonly GpuClaim[]): readonly QueuedJob[][] {
  const queues = new Map<User, QueuedJob[]>()
  for (const [order, job] of claims.entries()) {
    if (!job.waits) continue
    const queue = queues.get(job.user) ?? []
    queue.push({ job, order })
    queues.set(job.user, queue)
  }
  return [...queues.values()]
}

/** Removes the job whose turn it is from its queue, and returns it. Only the oldest job of each user competes. */
function takeNextJob(
  queues: readonly QueuedJob[][],
  usage: GpuUsage,
  now: number,
): GpuClaim | undefined {
  const candidates = queues.flatMap((queue) => {
    const [oldest] = queue
    if (oldest === undefined) return []
    const { job, order } = oldest
    const rank = isOverdue(job, usage, now) ? -1 : usage.heldBy(job.user)
    return { queue, rank, order }
  })
  const [winner] = candidates.toSorted((a, b) => a.rank - b.rank || a.order - b.order)
  return winner?.queue.shift()?.job
}

function isOverdue({ gpus, user, createdAt }: GpuClaim, usage: GpuUsage, now: number): boolean {
  const waitedMs = now - (createdAt?.getTime() ?? now)
  return gpus > 1 && waitedMs > OVERDUE_MS && !usage.hasJob(user)
}

/**
 * Returns the node with the most free GPUs, among those on which the job fits once other jobs have ended. A job does not
 * wait for sessions, because these may last for days.
 */
function chooseNodeToReserve(
  job: GpuClaim,
  open: readonly string[],
  usage: GpuUsage,
): string | undefined {
  return open
    .filter((node) => usage.freeWithoutJobsOn(node) >= job.gpus)
    .toSorted((a, b) => usage.freeOn(b) - usage.freeOn(a))
    .at(0)
}

/** Counts the GPUs that are in use or reserved, by node and by user. */
class GpuUsage {
  readonly free: Map<string, number>
  readonly #freeWithoutJobs: Map<string, number>
  readonly #heldByUser = new Map<User, number>()
  readonly #usersWithJobs = new Set<User>()

  constructor(usable: ReadonlyMap<string, number>) {
    this.free = new Map(usable)
    this.#freeWithoutJobs = new Map(usable)
  }

  /** Gives a claim its GPUs on a node. A reservation takes all that are free there, which are fewer than it needs. */
  assign({ user, gpus, createdAt }: GpuClaim, node: string): void {
    this.free.set(node, Math.max(0, this.freeOn(node) - gpus))
    this.#heldByUser.set(user, this.heldBy(user) + gpus)
    const isJob = createdAt !== undefined
    if (isJob) this.#usersWithJobs.add(user)
    else this.#freeWithoutJobs.set(node, Math.max(0, this.freeWithoutJobsOn(node) - gpus))
  }

  hasFreeGpus(): boolean {
    return [...this.free.values()].some((count) => count > 0)
  }

  freeOn(node: string): number {
    return this.free.get(node) ?? 0
  }

  freeWithoutJobsOn(node: string): number {
    return this.#freeWithoutJobs.get(node) ?? 0
  }

  heldBy(user: User): number {
    return this.#heldByUser.get(user) ?? 0
  }

  hasJob(user: User): boolean {
    return this.#usersWithJobs.has(user)
  }
}
