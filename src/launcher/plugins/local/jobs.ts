import { chmodSync, mkdirSync } from 'node:fs'
import { join } from 'node:path'
import type { SubmittedJob } from '../../service/plugin-requests.ts'
import { type JobStartDeps, JobSubmission } from './job-submission.ts'
import type { PamSessions } from './pam-sessions.ts'
import { JobConfinement } from './tracking-cgroups.ts'
import { type JobPlace, JobPlaces } from './job-places.ts'
import {
  hasExpired,
  type JobRecord,
  maySee,
  jobNotFound,
  type JobRequest,
} from '../kit/job-record.ts'
import { LocalJob } from './job.ts'
import { Orphans } from './orphans.ts'
import { UserScopes } from './user-scopes.ts'
import { ScratchLock } from '../kit/scratch-lock.ts'
import { ProcessTable } from '../kit/process-table.ts'
import { bootId, type Process } from '../kit/processes.ts'
import { TemporaryFolders } from './temporary-folder.ts'

/** The time between two rounds of checks, in ms. */
const CHECK_EVERY = 250
/** More jobs than this take turns, but each job is checked within the second number of rounds. */
const CHECKS_PER_ROUND = 50
const MAX_ROUNDS = 8
/** The time between two searches for expired jobs and leftovers, in ms. */
const EXPIRE_EVERY = 60_000
/** How long ended jobs are kept in memory, in ms. */
const KEPT_IN_MEMORY = 60_000

interface LocalJobsDeps extends JobStartDeps {
  readonly expiryMs: number
  readonly sessions: PamSessions
}

/** The jobs of the local plugin, in memory and below the scratch path. */
export class LocalJobs {
  readonly #deps: LocalJobsDeps
  #expiryMs: number
  readonly #jobs = new Map<string, LocalJob>()
  readonly #listeners = new Set<(job: LocalJob) => void>()
  readonly #places: JobPlaces
  readonly #placeOf = new WeakMap<LocalJob, JobPlace>()
  readonly #lock: ScratchLock
  readonly #bootId = bootId()
  readonly #table = new ProcessTable()
  readonly #orphans: Orphans
  readonly #temporary = new TemporaryFolders()
  readonly #submission: JobSubmission
  /** The ids of jobs with unreadable records. Their processes are left alone. */
  readonly #unreadable = new Set<string>()
  #knowsAll = false
  #round = 0
  #timers: NodeJS.Timeout[] = []

  /** `expiryMs` is how long ended jobs are kept. */
  constructor(options: LocalJobsDeps) {
    this.#deps = options
    this.#expiryMs = options.expiryMs
    const root = join(options.scratchPath, 'run')
    this.#places = new JobPlaces(options)
    const { tracking, log } = options
    this.#orphans = new Orphans({ root, tracking, liveJobIds: () => this.#liveJobIds(), log })
    this.#lock = new ScratchLock({ directory: options.scratchPath })
    this.#submission = new JobSubmission({
      ...options,
      places: this.#places,
      temporary: this.#temporary,
      add: (place, record) => this.#add(place, record),
      forget: (id) => this.#jobs.delete(id),
    })
  }

  /** Loads the jobs from disk and starts to manage them. Throws a PluginError if no job could ever start. */
  async start(): Promise<void> {
    await this.#deps.accounts.start()
    const made = mkdirSync(this.#deps.scratchPath, { recursive: true, mode: 0o711 })
    // Accounts must be able to reach their private directories, even if another process created this one.
    if (this.#deps.ownUid === 0) chmodSync(this.#deps.scratchPath, 0o711)
    await this.#lock.take()
    const places = this.#places.existing()
    for (const { directories } of places) directories.prepare()
    const stored = new Map(places.flatMap((place) => place.storedIds().map((id) => [id, place])))
    await this.#deps.gpus?.start(() => this.#liveJobIds())
    const loaded = [...stored].flatMap(([id, place]) => this.#load(id, place) ?? [])
    loaded.sort((a, b) => a.record.submissionTime.localeCompare(b.record.submissionTime))
    for (const { place, record } of loaded) this.#add(place, record)
    await Promise.all(this.list().map((job) => this.#recover(job)))
    for (const place of places) {
      const isStale = (id: string) => !stored.has(id) || this.#jobs.get(id)?.hasEnded
      const stale = place.directories.list().filter(isStale)
      await Promise.all(stale.map((id) => this.#clear(id, place)))
    }
    this.#knowsAll = true
    if (made !== undefined && this.#orphans.exist()) {
      // The disk may not be mounted. Then all records are missing, and these processes are no orphans.
      this.#knowsAll = false
      this.#deps.log.warn(
        { path: made },
        'Found processes of jobs, but no records of any job; leaving them alone',
      )
    }
    this.#expire()
    const checks = setInterval(() => this.#check(), CHECK_EVERY)
    const expiries = setInterval(() => this.#expire(), EXPIRE_EVERY)
    const scopes = new UserScopes({
      slice: this.#deps.tracking.userSlice,
      jobs: () => this.list(),
    })
    this.#timers = [checks, expiries, ...scopes.watch()].map((timer) => timer.unref())
  }

  // A directory that belongs to an account may resist removal. This must not stop the recovery of other jobs.
  async #clear(id: string, place: JobPlace): Promise<void> {
    try {
      this.#temporary.release(id)
      await place.directories.remove(id)
    } catch (error) {
      this.#deps.log.warn({ err: error, job: id }, 'Cannot clean up after a job')
    }
  }

  /** Stops managing the jobs, which keep running. */
  stop(): void {
    for (const timer of this.#timers) clearInterval(timer)
    // The next plugin may have jobs that this one does not know.
    this.#knowsAll = false
    this.#deps.gpus?.stop()
    this.#lock.release()
  }

  /** Changes how long ended jobs are kept. */
  keepFor(expiryMs: number): void {
    this.#expiryMs = expiryMs
  }

  /** Calls `listener` after each change of a status, until the returned function is called. */
  listen(listener: (job: LocalJob) => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  /** Returns all jobs, oldest first. */
  list(): LocalJob[] {
    return [...this.#jobs.values()]
  }

  /** Returns each running job with its processes. Reads each process of the system once. */
  running(): Map<LocalJob, readonly Process[]> {
    this.#table.scan()
    const running = this.list().filter(({ record }) => record.status === 'Running')
    return new Map(running.map((job) => [job, this.#table.lastSeen(job.marks())]))
  }

  /** Returns a job if the requesting user may see it. Otherwise throws a PluginError. */
  find({ jobId, username }: JobRequest): LocalJob {
    const job = this.#jobs.get(jobId)
    if (job !== undefined && maySee({ username }, job.record.user)) return job
    throw jobNotFound()
  }

  /**
   * Returns one job, or with the id `*` all jobs that the requesting user may see. Throws a PluginError if the job does
   * not exist.
   */
  requested(request: JobRequest): LocalJob[] {
    if (request.jobId !== '*') return [this.find(request)]
    return this.list().filter(({ record }) => maySee(request, record.user))
  }

  /** Returns a job. Throws a PluginError if it does not exist. */
  get(id: string): LocalJob {
    return this.find({ jobId: id, username: '*' })
  }

  socket(id: string): string {
    return this.#place(this.#jobs.get(id)).directories.socket(id)
  }

  /** Starts a job. If that fails, it removes everything and throws a PluginError with a message for the user. */
  submit(submitted: SubmittedJob): Promise<LocalJob> {
    return this.#submission.submit(submitted)
  }

  #place(job: LocalJob | undefined): JobPlace {
    return (job && this.#placeOf.get(job)) ?? this.#places.onDisk
  }

  #add(place: JobPlace, record: JobRecord): LocalJob {
    const directory = place.directoryOf(record.id)
    const job = new LocalJob({
      directory,
      record,
      bootId: this.#bootId,
      ownUid: this.#deps.ownUid,
      confinement: new JobConfinement({
        directory,
        cgroups: this.#deps.cgroups,
        tracking: this.#deps.tracking,
      }),
      table: this.#table,
      log: this.#deps.log,
      onChange: (changed) => this.#listeners.forEach((listener) => listener(changed)),
      cleanUp: async () => {
        await this.#deps.sessions.close(directory.path)
        this.#temporary.release(record.id)
        await place.directories.remove(record.id)
      },
    })
    this.#jobs.set(record.id, job)
    this.#placeOf.set(job, place)
    if (!job.hasEnded) this.#temporary.hold(record)
    return job
  }

  #load(id: string, place: JobPlace): { place: JobPlace; record: JobRecord } | undefined {
    const directory = place.directoryOf(id)
    try {
      this.#deps.gpus?.hold(id, directory.readAssignment())
      return { place, record: directory.load() }
    } catch (error) {
      // Left in place, because its processes are unknown.
      this.#unreadable.add(id)
      this.#deps.log.error({ err: error, job: id }, 'Cannot read the record of a job')
      return undefined
    }
  }

  async #recover(job: LocalJob): Promise<void> {
    const { id } = job.record
    try {
      if (await job.recover()) return
      // Removes the job as if it had never been submitted, so that a repeated submission with the same key starts it.
      this.#jobs.delete(id)
      job.withdraw()
      this.#temporary.release(id)
      await this.#place(job).directories.remove(id)
      this.#deps.log.info({ job: id }, 'Discarded a job that had not started')
    } catch (error) {
      this.#deps.log.error({ err: error, job: id }, 'Cannot recover a job')
    }
  }

  #check(): void {
    const live = this.list().filter((job) => !job.hasEnded)
    for (const job of dueJobs(live, this.#round++)) void job.check()
  }

  #expire(): void {
    for (const [id, job] of this.#jobs) {
      const isOnDisk = this.#place(job) === this.#places.onDisk
      if (!hasExpired(job.record, isOnDisk ? this.#expiryMs : KEPT_IN_MEMORY)) continue
      job.remove()
      this.#jobs.delete(id)
    }
    this.#deps.cgroups.removeOthers(this.#alive())
    this.#deps.gpus?.cleanUp()
    void this.#orphans.sweep()
  }

  /** Returns the ids of jobs that have not ended, as far as this plugin knows. */
  #alive(): ReadonlySet<string> {
    const running = this.list().filter((job) => !job.hasEnded)
    return new Set([...running.map(({ record }) => record.id), ...this.#unreadable])
  }

  #liveJobIds(): ReadonlySet<string> | undefined {
    return this.#knowsAll ? this.#alive() : undefined
  }
}

/** Returns the jobs to check in a round. Checking a thousand jobs in every round would take most of a processor. */
export function dueJobs<Job extends Pick<LocalJob, 'isChanging'>>(
  jobs: readonly Job[],
  round: number,
): Job[] {
  const rounds = Math.min(MAX_ROUNDS, Math.ceil(jobs.length / CHECKS_PER_ROUND))
  return jobs.filter((job, place) => job.isChanging || place % rounds === round % rounds)
}
