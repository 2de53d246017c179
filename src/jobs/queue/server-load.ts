import type { ExternalClusters } from '../../launcher/external-clusters.ts'
import type { JobUsage } from '../../launcher/service/job.ts'
import type { RoomFacts, RunningClaim } from '../../placement/room-plan.ts'
import {
  maxRequestOn,
  maxRoom,
  NO_ROOM,
  type Room,
  roomForJobs,
  sumRooms,
} from '../../placement/room.ts'
import type { RunningJobs } from '../running-jobs.ts'
import type { WorkbenchJob } from '../workbench-job.ts'
import { measuredRequest, requestedRoom } from './job-room.ts'

/** How long the first measurement may take after a start of the node or the Launcher, in ms. */
const MEASURED_WITHIN_MS = 12_000
const IDLE_CPUS = 0.05

interface MeasuredWork {
  readonly jobId: string | null
  readonly state: string
  readonly stateAt: Date
}

interface ServerLoadDeps {
  readonly node: string
  /** Returns the size of each server that belongs to the cluster, by the name of its node. */
  readonly servers: () => ReadonlyMap<string, Room>
  readonly reservePercent: () => number
  readonly unfinished: Pick<RunningJobs, 'submitted' | 'lines' | 'get'>
  /** Returns the sessions on this server that have not ended. */
  readonly sessions: () => readonly MeasuredWork[]
  readonly usage: { of(work: MeasuredWork): JobUsage | undefined }
  readonly externalClusters: Pick<ExternalClusters, 'has'>
}

/** Knows what the servers have, and what the work on this one takes. */
export class ServerLoad {
  readonly #deps: ServerLoadDeps
  #unmeasuredSince: number | undefined

  constructor(deps: ServerLoadDeps) {
    this.#deps = deps
  }

  /** Returns the most that one job can request on each server, by the name of its node. */
  maxRequests(): ReadonlyMap<string, Room> {
    const { servers, reservePercent } = this.#deps
    return new Map(
      [...servers()].map(([name, size]) => [name, maxRequestOn(size, reservePercent())]),
    )
  }

  /** Returns what a job requests; undefined on an external cluster. */
  requestOf(job: WorkbenchJob): Room | undefined {
    if (this.#deps.externalClusters.has(job.cluster)) return undefined
    return requestedRoom(job, [...this.maxRequests().values()])
  }

  /** True if the job that has submitted this one still runs. */
  isChild({ parent }: WorkbenchJob): boolean {
    return parent !== undefined && this.#deps.unfinished.get(parent) !== undefined
  }

  facts(): Pick<RoomFacts<unknown>, 'maxRequest' | 'capacity' | 'running'> {
    const { node, servers, reservePercent, sessions, unfinished } = this.#deps
    const size = servers().get(node) ?? NO_ROOM
    const ofSessions = sumRooms(sessions().map((session) => this.#useOf(session)))
    const submitted = unfinished.submitted()
    const waiting = unfinished.lines().map(([first]) => first)
    const parents = new Set([...submitted, ...waiting].map(({ parent }) => parent))
    return {
      maxRequest: maxRequestOn(size, reservePercent()),
      capacity: roomForJobs(size, reservePercent(), ofSessions),
      running: submitted.map((job) => this.#claimOf(job, parents.has(job.id))),
    }
  }

  /** False for some seconds after a restart, while work that has been running for longer has no measurement yet. */
  isMeasured(): boolean {
    const now = Date.now()
    const older = [...this.#deps.sessions(), ...this.#ownJobs()].filter(
      ({ jobId, stateAt }) => jobId !== null && now - stateAt.getTime() > MEASURED_WITHIN_MS,
    )
    const isMissing = older.length > 0 && !older.some((work) => this.#deps.usage.of(work))
    this.#unmeasuredSince = isMissing ? (this.#unmeasuredSince ?? now) : undefined
    return now - (this.#unmeasuredSince ?? 0) > MEASURED_WITHIN_MS
  }

  /** True if no job on this server computes. */
  isIdle(): boolean {
    return this.#ownJobs().every((job) => this.#useOf(job).cpus < IDLE_CPUS)
  }

  #ownJobs(): readonly WorkbenchJob[] {
    return this.#deps.unfinished.submitted().filter((job) => this.#isHere(job))
  }

  #isHere({ node, cluster }: WorkbenchJob): boolean {
    return node === this.#deps.node && !this.#deps.externalClusters.has(cluster)
  }

  #claimOf(job: WorkbenchJob, isParent: boolean): RunningClaim {
    const isHere = this.#isHere(job)
    const request = this.requestOf(job) ?? NO_ROOM
    const isMeasured = Date.now() - job.stateAt.getTime() > MEASURED_WITHIN_MS
    return {
      user: job.user,
      room: maxRoom(
        isMeasured && job.state === 'Running' ? measuredRequest(job, request) : request,
        isHere ? this.#useOf(job) : NO_ROOM,
      ),
      isHere,
      isOfSweep: job.sweep !== undefined,
      isChild: this.isChild(job),
      isParent,
      createdAt: job.createdAt.getTime(),
      startedAt: job.submittedAt?.getTime() ?? 0,
    }
  }

  #useOf(work: MeasuredWork): Room {
    const use = this.#deps.usage.of(work)
    if (use === undefined) return NO_ROOM
    return { cpus: use.cpuPercent / 100, memoryBytes: use.heldBytes ?? use.residentBytes }
  }
}
