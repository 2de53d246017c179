import { mkdirSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { tryOr } from '../../../system/fallbacks.ts'
import { cgroupsIn, moveInto, pidsIn, readOr, removeCgroup } from './cgroup-files.ts'
import { type CgroupPaths, OWN_LEAF } from './cgroup-paths.ts'
import { type Limits, NO_LIMITS } from '../kit/job-record.ts'

/** Longer than a job takes to start. */
const SETTLED_MS = 10_000
const MAX_MOVES = 10

/** Manages the cgroups of jobs with limits: one folder for each job and controller, which the job enters at its start. */
export class JobCgroups {
  readonly #paths: CgroupPaths | undefined
  readonly #name: string

  /** `name` is the name of the cgroup that contains all our jobs. */
  constructor({
    places,
    name = 'atelier-jobs',
  }: {
    places: CgroupPaths | undefined
    name?: string
  }) {
    this.#paths = places
    this.#name = name
  }

  /**
   * Creates the cgroups of a job, and returns their folders and the limits that they cannot enforce. Throws the errors
   * of node:fs, after removing what it has created.
   */
  create(
    id: string,
    limits: Limits,
  ): { readonly folders: readonly string[]; readonly remaining: Limits } {
    const places = this.#paths
    const { enforced, remaining } = divideLimits(places, limits)
    const wanted =
      places === undefined ? [] : limitFiles(places, { ...enforced, nice: limits.nice })
    const folders = [...new Set(wanted.map(({ place }) => join(place, this.#name, id)))]
    try {
      for (const folder of folders) {
        mkdirSync(join(folder, '..'), { recursive: true })
        if (places?.version === 2) enableControllers(join(folder, '..'), wanted)
        mkdirSync(folder)
      }
      for (const { place, file, value, optional } of wanted) {
        try {
          writeFileSync(join(place, this.#name, id, file), value)
        } catch (error) {
          // Kernels without swap accounting do not have this file.
          if (optional !== true) throw error
        }
      }
      return { folders: [...new Set([...folders, ...this.#createCounting(id, limits)])], remaining }
    } catch (error) {
      this.remove(folders)
      throw error
    }
  }

  /** Returns how often the kernel refused a new process in these cgroups because of their limit. */
  refusedProcesses(folders: readonly string[]): number {
    return this.#count(folders, 'pids.events', /^max (\d+)$/m)
  }

  /**
   * Returns the total memory of all processes in these cgroups in bytes, without reclaimable cache. Returns undefined
   * if none of the cgroups measures it.
   */
  memory(folders: readonly string[]): number | undefined {
    const [file, cache] =
      this.#paths?.version === 1
        ? ['memory.usage_in_bytes', /^total_inactive_file (\d+)$/m]
        : ['memory.current', /^inactive_file (\d+)$/m]
    for (const folder of folders) {
      const used = Number.parseInt(readOr(join(folder, file), ''), 10)
      if (Number.isNaN(used)) continue
      return Math.max(0, used - this.#count([folder], 'memory.stat', cache))
    }
    return undefined
  }

  /** Like `memory`, but also without the cache of files that are in use. */
  heldMemory(folders: readonly string[]): number | undefined {
    const used = this.memory(folders)
    const cache = this.#paths?.version === 1 ? /^total_active_file (\d+)$/m : /^active_file (\d+)$/m
    return used && Math.max(0, used - this.#count(folders, 'memory.stat', cache))
  }

  /** Returns the bytes of files in memory that count toward the limit of these cgroups. */
  filesInMemory(folders: readonly string[]): number {
    return this.#count(folders, 'memory.stat', /^shmem (\d+)$/m)
  }

  /** Returns the processes in these cgroups, even if they have left the job's session. */
  pids(folders: readonly string[]): number[] {
    return [...new Set(folders.flatMap(pidsIn))]
  }

  /**
   * Removes the cgroups of all jobs except these, because an interrupted submission leaves some behind. New cgroups and
   * those with processes stay, because they may belong to another Atelier on this host.
   */
  removeOthers(ids: ReadonlySet<string>): void {
    const { memory, cpu, pids, cpuacct } = this.#paths ?? {}
    const places = [memory, cpu, pids, cpuacct].filter((place) => place !== undefined)
    for (const parent of new Set(places.map((place) => join(place, this.#name)))) {
      const folders = cgroupsIn(parent).filter((name) => !ids.has(name))
      this.remove(folders.map((name) => join(parent, name)).filter(isSettled))
    }
  }

  /** Removes cgroups without processes. If that fails, the cgroup stays, which does no harm. */
  remove(folders: readonly string[]): void {
    folders.forEach(removeCgroup)
  }

  /** In version 1, creates the cgroup that counts a job's processor time. A job also runs without it. */
  #createCounting(id: string, { nice }: Limits): string[] {
    const { cpu, cpuacct } = this.#paths ?? {}
    if (cpuacct === undefined) return []
    const folder = join(cpuacct, this.#name, id)
    try {
      mkdirSync(folder, { recursive: true })
      // Most systems mount both controllers together.
      if (cpu === cpuacct && nice) writeFileSync(join(folder, 'cpu.shares'), sharesOf(nice))
      return [folder]
    } catch {
      return []
    }
  }

  #count(folders: readonly string[], file: string, count: RegExp): number {
    const counts = folders.map((folder) => count.exec(readOr(join(folder, file), ''))?.[1] ?? 0)
    return Math.max(0, ...counts.map(Number))
  }
}

/** In version 2, enables the controllers of these files, from our own cgroup down to `parent`, which contains the jobs. */
function enableControllers(parent: string, files: readonly LimitFile[]): void {
  const own = join(parent, '..')
  const controllers = new Set(files.map(({ file }) => `+${file.split('.')[0]}`))
  const handDown = (folder: string, change: string) =>
    writeFileSync(join(folder, 'cgroup.subtree_control'), change)
  // Only the root of all cgroups has no type, and may keep its processes.
  const type = readOr(join(own, 'cgroup.type'), '')
  // With processes in the cgroup, the kernel refuses memory, but accepts cpu and pids and makes the cgroup threaded.
  if (type !== '') moveToLeaf(own)
  for (const folder of [own, parent]) handDown(folder, [...controllers].toSorted().join(' '))
}

/** Moves all processes out of a cgroup. Throws if some remain. */
function moveToLeaf(own: string): void {
  const leaf = join(own, OWN_LEAF)
  // A process may fork before it has moved.
  for (let round = 0; readOr(join(own, 'cgroup.procs'), '') !== ''; round++) {
    if (round === MAX_MOVES) throw new Error(`The cgroup ${own} has processes that cannot move.`)
    mkdirSync(leaf, { recursive: true })
    for (const pid of pidsIn(own)) moveInto(leaf, pid)
  }
}

/** Returns the processor time that the first counting cgroup among these has used, in either version. */
export function cpuSecondsIn(folders: readonly string[]): number | undefined {
  for (const folder of folders) {
    const nanoseconds = Number(readOr(join(folder, 'cpuacct.usage'), ''))
    if (nanoseconds > 0) return nanoseconds / 1e9
    const [, microseconds] = /^usage_usec (\d+)$/m.exec(readOr(join(folder, 'cpu.stat'), '')) ?? []
    // A cgroup that the job could not enter stays at 0.
    if (Number(microseconds) > 0) return Number(microseconds) / 1e6
  }
  return undefined
}

/** Returns whether a folder is so old that its job has either entered it or never will. */
function isSettled(folder: string): boolean {
  const stat = tryOr(() => statSync(folder), undefined)
  return stat !== undefined && stat.isDirectory() && Date.now() - stat.mtimeMs > SETTLED_MS
}

const PERIOD_US = 100_000
/** The ratio of CPU shares between two adjacent nice values. */
const NICE_STEP = 1.25
const SHARES = 1024

/** A limit, as a file to write in a cgroup below `place`. */
interface LimitFile {
  readonly place: string
  readonly file: string
  readonly value: string
  /** True if some kernels do not have this file. */
  readonly optional?: boolean
}

/** Divides limits into those that cgroups can enforce here (`enforced`), and the others (`remaining`). */
function divideLimits(
  places: CgroupPaths | undefined,
  limits: Limits,
): { readonly enforced: Limits; readonly remaining: Limits } {
  const { cpu, memory, pids } = places ?? {}
  const enforced = {
    ...NO_LIMITS,
    cpus: cpu === undefined ? null : limits.cpus,
    memoryBytes: memory === undefined ? null : limits.memoryBytes,
    processes: pids === undefined ? null : limits.processes,
  }
  return {
    enforced,
    remaining: {
      ...limits,
      cpus: enforced.cpus === null ? limits.cpus : null,
      memoryBytes: enforced.memoryBytes === null ? limits.memoryBytes : null,
      processes: enforced.processes === null ? limits.processes : null,
    },
  }
}

/** Returns the files that set these limits, for the available controllers. */
function limitFiles(
  places: CgroupPaths,
  { cpus, memoryBytes, processes, nice }: Limits,
): readonly LimitFile[] {
  const { version, cpu, memory, pids } = places
  return [
    ...(memoryBytes === null || memory === undefined
      ? []
      : memoryFiles(version, memory, memoryBytes)),
    ...(cpu === undefined ? [] : cpuFiles(version, cpu, cpus, nice ?? 0)),
    ...(processes === null || pids === undefined
      ? []
      : [{ place: pids, file: 'pids.max', value: String(processes) }]),
  ]
}

function memoryFiles(version: 1 | 2, place: string, bytes: number): LimitFile[] {
  const value = String(bytes)
  return version === 1
    ? [
        { place, file: 'memory.limit_in_bytes', value },
        { place, file: 'memory.memsw.limit_in_bytes', value, optional: true },
      ]
    : [
        { place, file: 'memory.max', value },
        { place, file: 'memory.swap.max', value: '0', optional: true },
      ]
}

// Nice values only compare processes within a cgroup, so the cgroup itself needs a lower weight too. In version 2, all
// jobs have their own share as soon as one has a limit.
function cpuFiles(version: 1 | 2, place: string, cpus: number | null, nice: number): LimitFile[] {
  const [weight, value] = version === 1 ? ['cpu.shares', sharesOf(nice)] : ['cpu.weight.nice', nice]
  const lower = nice === 0 ? [] : [{ place, file: weight, value: String(value), optional: true }]
  if (cpus === null) return version === 1 ? [] : lower
  const quota = String(Math.max(1000, Math.round(cpus * PERIOD_US)))
  return version === 1
    ? [
        { place, file: 'cpu.cfs_period_us', value: String(PERIOD_US) },
        { place, file: 'cpu.cfs_quota_us', value: quota },
        ...lower,
      ]
    : [{ place, file: 'cpu.max', value: `${quota} ${PERIOD_US}` }, ...lower]
}

function sharesOf(nice: number): string {
  return String(Math.round(SHARES / NICE_STEP ** nice))
}
