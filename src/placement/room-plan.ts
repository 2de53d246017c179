// Decides which waiting jobs start on one server. Each node plans only for its own, because only it knows the measured use.
import { addRoom, fitsInto, minRoom, NO_ROOM, type Room, subtractRoom, sumRooms } from './room.ts'

/** One plan starts at most so many jobs, so that a long queue on an external cluster delays no other. */
export const MAX_STARTS = 100

interface JobTraits {
  readonly user: string
  readonly isOfSweep: boolean
  /** True if a job that still runs has submitted it, and may wait for it. */
  readonly isChild: boolean
}

export interface RunningClaim extends JobTraits {
  /** The larger one of its request and its measured use; none on an external cluster. */
  readonly room: Room
  readonly isHere: boolean
  /** True if it has submitted jobs that have not ended. */
  readonly isParent: boolean
  /** In ms since 1970. */
  readonly createdAt: number
  readonly startedAt: number
}

/** Waiting jobs that differ only in their age, oldest first. If one cannot start, neither can the later ones. */
export interface Line<Job> extends JobTraits {
  readonly jobs: readonly Job[]
  /** What each job requests; missing on an external cluster. */
  readonly request?: Room | undefined
  /** This node starts the jobs of `own` lines, and those of `offered` ones, which lack room on their own node. */
  readonly owner: 'own' | 'offered' | 'other'
  /** True if this server keeps room for the first job, which only one of all servers should do. */
  readonly keepsRoom: boolean
}

export interface RoomFacts<Job> {
  /** The most that one job can request here. */
  readonly maxRequest: Room
  /** What all jobs together may have now. */
  readonly capacity: Room
  /** The jobs of all nodes and clusters. */
  readonly running: readonly RunningClaim[]
  readonly lines: readonly Line<Job>[]
  /** Returns how many jobs a user may run at a time. */
  readonly limitOf: (user: string) => number
  readonly now: number
}

/**
 * What a job waits for: its user's `limit`, a larger `server`, or memory that `sessions`, other jobs (`memory`) or only
 * `parents` have. With `turn`, its room is kept for a larger job.
 */
export type Lack = 'limit' | 'server' | 'sessions' | 'memory' | 'parents' | 'processors' | 'turn'

export interface RoomPlan<Job> {
  /** A job that `passesLimit` does not count against its user's limit. */
  readonly starts: readonly { readonly job: Job; readonly passesLimit: boolean }[]
  /** The first job of each own line that cannot start. */
  readonly waits: readonly { readonly job: Job; readonly lack: Lack }[]
}

/**
 * Gives the free room to waiting jobs, each time to the user who has the least. Memory is never overbooked. A user's first
 * job shares busy processors.
 */
export function planRoom<Job extends { readonly createdAt: Date }>(
  facts: RoomFacts<Job>,
): RoomPlan<Job> {
  const ledger = new Ledger(facts)
  const starts: RoomPlan<Job>['starts'][number][] = []
  const waits: RoomPlan<Job>['waits'][number][] = []
  // Jobs that other nodes start matter only because they come first in their user's limit.
  const lines = facts.lines.filter(
    ({ owner, user }) => owner !== 'other' || facts.limitOf(user) < Infinity,
  )
  const turns = lines.flatMap((line) => turnOf(line, 0))
  const queues = [...Map.groupBy(turns, ({ line }) => line.user).values()]
  while (starts.length < MAX_STARTS) {
    const queue = nextQueue(queues, ledger)
    const turn = queue?.shift()
    if (queue === undefined || turn === undefined) break
    const { job, line, index } = turn
    const lack = ledger.findLack(turn)
    if (lack !== undefined) {
      ledger.keepRoom(turn, lack)
      if (line.owner === 'own') waits.push({ job, lack })
      continue
    }
    if (line.owner !== 'other') starts.push({ job, passesLimit: ledger.isOnlyChild(line) })
    ledger.start(turn)
    queue.push(...turnOf(line, index + 1))
  }
  return { starts, waits }
}

/** The job at `index` of a line. */
interface Turn<Job = unknown> {
  readonly line: Line<Job>
  readonly index: number
  readonly job: Job
  readonly createdAt: number
}

function turnOf<Job extends { readonly createdAt: Date }>(
  line: Line<Job>,
  index: number,
): Turn<Job>[] {
  const job = line.jobs[index]
  return job === undefined ? [] : [{ line, index, job, createdAt: job.createdAt.getTime() }]
}

/** Returns the queue of the user whose turn it is, with that user's next job first. */
function nextQueue<Job>(queues: readonly Turn<Job>[][], ledger: Ledger): Turn<Job>[] | undefined {
  const ranked = queues.flatMap((queue) => {
    queue.sort((a, b) => precedence(a.line) - precedence(b.line) || a.createdAt - b.createdAt)
    return queue[0] ? { queue, share: ledger.shareOf(queue[0]), createdAt: queue[0].createdAt } : []
  })
  return ranked.toSorted((a, b) => a.share - b.share || a.createdAt - b.createdAt)[0]?.queue
}

/** Orders the jobs of one user: children, single jobs, sweeps. */
export function precedence({ isChild, isOfSweep }: Omit<JobTraits, 'user'>): number {
  return (isChild ? 0 : 2) + (isOfSweep ? 1 : 0)
}

/** Counts the room that is in use or kept, and each user's jobs. */
class Ledger {
  readonly #facts: Omit<RoomFacts<unknown>, 'lines'>
  readonly #here: RunningClaim[]
  readonly #byUser: Map<string, RunningClaim[]>
  /** The places in each user's limit that waiting jobs hold. */
  readonly #keptPlaces = new Map<string, number>()
  #free: Room
  /** What jobs may take without delaying those for which room is kept. */
  #spare: Room = { cpus: Infinity, memoryBytes: Infinity }

  constructor(facts: Omit<RoomFacts<unknown>, 'lines'>) {
    this.#facts = facts
    this.#here = facts.running.filter(({ isHere }) => isHere)
    this.#byUser = Map.groupBy(facts.running, ({ user }) => user)
    this.#free = subtractRoom(facts.capacity, sumRooms(this.#here.map(({ room }) => room)))
  }

  /** One child of each user may always run if there is memory. Otherwise parents could take all places, and wait for ever. */
  isOnlyChild({ user, isChild }: JobTraits): boolean {
    return isChild && !this.#claimsOf(user).some((claim) => claim.isChild && !claim.isParent)
  }

  /** Returns the share of this server that the user's earlier jobs have, in processors or in memory. */
  shareOf(turn: Turn): number {
    if (this.isOnlyChild(turn.line)) return -1
    const held = this.#heldBefore(turn)
    const { cpus, memoryBytes } = this.#facts.maxRequest
    return Math.max(held.cpus / cpus, held.memoryBytes / memoryBytes)
  }

  findLack(turn: Turn): Lack | undefined {
    const { user, request, owner } = turn.line
    const { limitOf, maxRequest, capacity } = this.#facts
    const isOnlyChild = this.isOnlyChild(turn.line)
    const places = this.#claimsOf(user).length + (this.#keptPlaces.get(user) ?? 0)
    if (places >= limitOf(user) && !isOnlyChild) return 'limit'
    if (request === undefined || owner === 'other') return undefined
    if (!fitsInto(request, maxRequest)) return 'server'
    if (request.memoryBytes > capacity.memoryBytes) return 'sessions'
    if (request.memoryBytes > this.#free.memoryBytes)
      return isOnlyChild && this.#here.every(({ isParent }) => isParent) ? 'parents' : 'memory'
    if (isOnlyChild) return undefined
    const cpus = this.#ownCpus(turn)
    if (cpus > Math.max(0, this.#free.cpus)) return 'processors'
    const isSpare = request.memoryBytes <= this.#spare.memoryBytes
    return isSpare && cpus <= Math.max(0, this.#spare.cpus) ? undefined : 'turn'
  }

  /**
   * Keeps later jobs from passing this one for ever. Together, the jobs that start after its submission may only have what
   * it does not need. So it fits at the latest when the earlier ones have ended, and small jobs still run meanwhile.
   */
  keepRoom(turn: Turn, lack: Lack): void {
    const { user, request, keepsRoom } = turn.line
    // No job waits for sessions, because these may last for days.
    if (request === undefined || ['limit', 'server', 'sessions'].includes(lack)) return
    this.#keptPlaces.set(user, (this.#keptPlaces.get(user) ?? 0) + 1)
    if (!keepsRoom) return
    const passers = this.#here.filter(({ startedAt }) => startedAt >= turn.createdAt)
    const taken = addRoom(request, sumRooms(passers.map(({ room }) => room)))
    const spare = subtractRoom(this.#facts.capacity, taken)
    const needsCpus = this.#ownCpus(turn) > 0 && request.cpus <= this.#facts.capacity.cpus
    this.#spare = minRoom(this.#spare, { ...spare, ...(!needsCpus && { cpus: Infinity }) })
  }

  start({ line, createdAt }: Turn): void {
    const { user, isOfSweep, isChild, request: room = NO_ROOM } = line
    const isHere = line.owner !== 'other' && line.request !== undefined
    const times = { createdAt, startedAt: this.#facts.now }
    const claim = { user, isOfSweep, isChild, isParent: false, room, isHere, ...times }
    this.#byUser.set(user, [...this.#claimsOf(user), claim])
    if (!isHere) return
    this.#here.push(claim)
    this.#free = subtractRoom(this.#free, room)
    this.#spare = subtractRoom(this.#spare, room)
  }

  /** Returns the processors that must be free for a job. The first job of a user shares them. */
  #ownCpus(turn: Turn): number {
    return this.#heldBefore(turn).memoryBytes === 0 ? 0 : (turn.line.request?.cpus ?? 0)
  }

  /** The user's later jobs do not count, so that they cannot hold a job back. For a single job, neither do sweeps. */
  #heldBefore({ line, createdAt }: Turn): Room {
    const earlier = this.#claimsOf(line.user).filter(
      (claim) => claim.createdAt <= createdAt && (line.isOfSweep || !claim.isOfSweep),
    )
    return sumRooms(earlier.map(({ room }) => room))
  }

  #claimsOf(user: string): readonly RunningClaim[] {
    return this.#byUser.get(user) ?? []
  }
}
