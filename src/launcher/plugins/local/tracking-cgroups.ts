import { createHash } from 'node:crypto'
import { mkdirSync, readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import type { Log } from '../../../log.ts'
import { sendSignal } from '../../../system/send-signal.ts'
import { cgroupsIn, moveInto, pidsIn, readOr, removeCgroup, tryWrite } from './cgroup-files.ts'
import { MOUNTS, OWN_CGROUPS, type TrackingCgroup, unitCgroupPaths } from './cgroup-paths.ts'
import { cpuSecondsIn, type JobCgroups } from './job-cgroups.ts'
import type { JobDirectory } from './job-directory.ts'
import type { MemoryKills } from '../../service/job.ts'
import { readMemoryKills, readPeakMemory } from '../kit/cgroup-memory.ts'
import {
  type JobRecord,
  memoryMessage,
  processesMessage,
  readLimits,
  SERVER_MEMORY,
} from '../kit/job-record.ts'

/** How many ms a cgroup may take to freeze, which only waits for processes in the kernel. */
const FREEZE_LIMIT = 200
const STEP = 5
/** The share of a memory limit above which the message names files in memory. */
const MANY_FILES = 0.25
const FILES_IN_MEMORY =
  'Files in /dev/shm, or in a /tmp that is in memory, take much of it until you delete them. Write large files to $TMPDIR instead.'

/**
 * Creates a cgroup for each job, even without limits. It reliably identifies the job's processes, because only systemd can
 * move them out (`UserScopes`). Without cgroups, jobs are only identified by session and environment.
 */
export class TrackingCgroups {
  readonly #deps
  readonly #parent: string
  #failed = false

  constructor(deps: {
    readonly place: TrackingCgroup | undefined
    /** The scratch path of these jobs, because two Ateliers on one host must not remove each other's cgroups. */
    readonly scratchPath: string
    readonly log: Log
  }) {
    this.#deps = deps
    this.#parent = join(deps.place?.folder ?? '/nowhere', cgroupOfScratch(deps.scratchPath))
  }

  /** The cgroup of version 2 that contains the systemd of each user; undefined if jobs are tracked in version 1. */
  get userSlice(): string | undefined {
    return this.#deps.place?.userSlice
  }

  /** Creates the cgroup of a job and returns its folder, or undefined if that is not possible. */
  create(id: string): string | undefined {
    if (this.#deps.place === undefined) return undefined
    const folder = join(this.#parent, id)
    try {
      mkdirSync(folder, { recursive: true })
      return folder
    } catch (error) {
      if (!this.#failed) this.#deps.log.warn({ err: error }, 'Cannot create cgroups for jobs')
      this.#failed = true
      return undefined
    }
  }

  pids(folder: string | undefined): number[] {
    return folder === undefined ? [] : pidsIn(folder)
  }

  /** Sends SIGKILL to all processes of a job's cgroup at once, so that none can fork meanwhile. */
  async kill(folder: string | undefined): Promise<void> {
    if (folder === undefined || this.pids(folder).length === 0) return
    if (this.#deps.place?.kills === 'unified' && tryWrite(join(folder, 'cgroup.kill'), '1')) return
    const freezer = join(folder, 'freezer.state')
    const freezes = this.#deps.place?.kills === 'freezer' && tryWrite(freezer, 'FROZEN')
    const begin = performance.now()
    while (freezes && readOr(freezer, 'FROZEN') !== 'FROZEN\n') {
      if (performance.now() - begin > FREEZE_LIMIT) break
      await delay(STEP)
    }
    for (const pid of this.pids(folder)) sendSignal(pid, 'SIGKILL')
    // Frozen processes only die after they are thawed.
    if (freezes) tryWrite(freezer, 'THAWED')
  }

  /** Removes a job's cgroup. If it still contains a process, `strays` returns it later. */
  remove(folder: string | undefined): void {
    if (folder !== undefined) removeCgroup(folder)
  }

  /** Returns the cgroups of our jobs except for these ids. Their processes are leftovers. */
  strays(ids: ReadonlySet<string>): string[] {
    if (this.#deps.place === undefined) return []
    return cgroupsIn(this.#parent)
      .filter((name) => !ids.has(name))
      .map((name) => join(this.#parent, name))
  }
}

/** Returns the name of the cgroup that contains all cgroups for this scratch path. */
export function cgroupOfScratch(scratchPath: string): string {
  const hash = createHash('sha256').update(resolve(scratchPath)).digest('hex')
  return `atelier-jobs-${hash.slice(0, 12)}`
}

/**
 * The cgroups of a separate systemd unit for all jobs. With it, stopping the Launcher's unit does not affect jobs, and
 * administrators can limit all jobs together.
 */
export class UnitCgroups {
  readonly #deps

  /** `file` is a copy of OWN_CGROUPS from that unit. Without it, jobs stay in the Launcher's cgroups. */
  constructor(deps: { file: string | undefined; log: Log }) {
    this.#deps = deps
  }

  /** The file that the unit creates before it stops its processes. */
  get stoppingFile(): string | undefined {
    return this.#deps.file && `${this.#deps.file}.stopping`
  }

  /** Returns the folders that a job enters first. If the unit is not running, it logs a warning and returns none. */
  folders(): readonly string[] {
    if (this.#deps.file === undefined) return []
    try {
      const [unit = '', own = '', mounts = ''] = [this.#deps.file, OWN_CGROUPS, MOUNTS].map(
        (file) => readFileSync(file, 'utf8'),
      )
      const folders = unitCgroupPaths(unit, own, mounts)
      for (const folder of folders) mkdirSync(folder, { recursive: true })
      return folders
    } catch (error) {
      this.#deps.log.warn(
        { err: error },
        "Cannot use the cgroup for jobs; a job starts in the Launcher's cgroup",
      )
      return []
    }
  }
}

interface JobConfinementDeps {
  readonly directory: Pick<JobDirectory, 'readCgroups' | 'readTracking'>
  readonly cgroups: JobCgroups
  readonly tracking: TrackingCgroups
}

/** The cgroups of one job: those with its limits, and the one that tracks its processes. */
export class JobConfinement {
  readonly #deps: JobConfinementDeps
  #limiting: readonly string[] | undefined
  #cache: { readonly folder: string | undefined } | undefined

  constructor(deps: JobConfinementDeps) {
    this.#deps = deps
  }

  pids(): ReadonlySet<number> {
    return new Set([
      ...this.#deps.tracking.pids(this.#trackingFolder),
      ...this.#deps.cgroups.pids(this.#folders),
    ])
  }

  /** The total memory of the job's processes in bytes; undefined if it is not measured. */
  get memory(): number | undefined {
    return this.#deps.cgroups.memory(this.#folders)
  }

  /** That memory without any file cache. */
  get heldMemory(): number | undefined {
    return this.#deps.cgroups.heldMemory(this.#folders)
  }

  /** The processor time of the job, with that of processes that have ended; undefined if it is not measured. */
  get cpuSeconds(): number | undefined {
    return cpuSecondsIn(this.#allFolders)
  }

  get peakMemoryBytes(): number | undefined {
    return readPeakMemory(this.#allFolders)
  }

  get memoryKills(): MemoryKills | undefined {
    return readMemoryKills(this.#allFolders)
  }

  /** Whether the kernel has killed a process of a job with limits. Other jobs keep the result that their exit code gives. */
  get isInterrupted(): boolean {
    return readMemoryKills(this.#folders) !== undefined
  }

  /** Returns a message if the kernel enforced a limit of the job or the server, which the exit code does not show. */
  atLimit({ resourceLimits }: Pick<JobRecord, 'resourceLimits'>): string | undefined {
    const { memoryBytes, processes } = readLimits(resourceLimits)
    const full = this.memoryKills?.cause
    if (full === 'limit' && memoryBytes !== null) {
      const hasFiles = this.#deps.cgroups.filesInMemory(this.#folders) > memoryBytes * MANY_FILES
      return `${memoryMessage(memoryBytes)}${hasFiles ? ` ${FILES_IN_MEMORY}` : ''}`
    }
    if (full !== undefined) return SERVER_MEMORY
    if (processes !== null && this.#deps.cgroups.refusedProcesses(this.#folders) > 0) {
      return processesMessage(processes)
    }
    return undefined
  }

  /** Moves a process back into the job's cgroup of version 2. */
  takeBack(pid: number): void {
    if (this.#trackingFolder !== undefined) moveInto(this.#trackingFolder, pid)
  }

  /** Kills all processes of the job at once, if the kernel supports that. */
  kill(): ReturnType<TrackingCgroups['kill']> {
    return this.#deps.tracking.kill(this.#trackingFolder)
  }

  /** Removes the cgroups after the job has ended. */
  remove(): void {
    this.#deps.cgroups.remove(this.#folders)
    this.#deps.tracking.remove(this.#trackingFolder)
  }

  // Cached, because the job's cgroups never change.
  get #folders(): readonly string[] {
    this.#limiting ??= this.#deps.directory.readCgroups()
    return this.#limiting
  }

  get #allFolders(): readonly string[] {
    const tracking = this.#trackingFolder
    return tracking === undefined ? this.#folders : [...this.#folders, tracking]
  }

  get #trackingFolder(): string | undefined {
    this.#cache ??= { folder: this.#deps.directory.readTracking() }
    return this.#cache.folder
  }
}
