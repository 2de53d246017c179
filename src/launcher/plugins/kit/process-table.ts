import type { ProcStat } from '../../../system/proc-stat.ts'
import {
  type JobMarks,
  listPids,
  type Process,
  processesOfJob,
  readProcess,
  readStat,
} from './processes.ts'

/** How long a list of pids stays valid for repeated searches, in ms. */
const FRESH_FOR = 50
/** How long known processes are not read again, in ms. The system does not reuse a pid that soon. */
const KNOWN_FOR = 6000
/** How long a new process may still be changing its account and environment, in ms. */
const YOUNG_FOR = 1000

/** Reads the processes of a system. The functions return undefined for a process that has exited. */
export interface ProcessSource {
  pids(): readonly number[]
  stat(pid: number): ProcStat | undefined
  /** Takes several times as long as `stat`. */
  read(pid: number): Process | undefined
}

interface Known {
  readonly process: Process
  /** When the process was first seen with its current program, in ms. */
  readonly since: number
  readonly isYoung: boolean
}

/**
 * Remembers all processes of the system, so that the search for those of one job does not read all of /proc. With a
 * thousand jobs, that would take a third of a second for each search.
 */
export class ProcessTable {
  readonly #source: ProcessSource
  readonly #now: () => number
  #cache = new Map<number, Known>()
  #relatives: Relatives | undefined
  #listedAt = -Infinity
  #scannedAt = -Infinity

  /** The parameters are for tests. */
  constructor({
    source = { pids: listPids, stat: readStat, read: readProcess } as ProcessSource,
    now = () => performance.now(),
  } = {}) {
    this.#source = source
    this.#now = now
  }

  /** Reads the state of every process. Call it before `lastSeen`. */
  scan(): void {
    this.#update(true)
  }

  /** Returns the processes of a job as the table has them, without reading anything. */
  lastSeen(job: JobMarks): Process[] {
    return processesOfJob(this.#around(job), job)
  }

  /** Returns the current processes of a job. With `recent`, those of the last 50 ms may be missing. */
  current(job: JobMarks, age: 'fresh' | 'recent' = 'fresh'): Process[] {
    const now = this.#now()
    if (age === 'fresh' || now - this.#listedAt > FRESH_FOR) {
      this.#update(now - this.#scannedAt > KNOWN_FOR)
    }
    // Callers send signals to these pids, so nothing that was remembered may decide.
    const pids = new Set([...this.#around(job).map(({ pid }) => pid), ...job.confined])
    const present = [...pids].sort((a, b) => a - b).flatMap((pid) => this.#source.read(pid) ?? [])
    return processesOfJob(present, job)
  }

  #update(isScan: boolean): void {
    const pids = new Set(this.#source.pids())
    const now = this.#now()
    const known = new Map<number, Known>()
    for (const pid of pids) {
      const before = this.#cache.get(pid)
      // A process whose parent has exited has a new one.
      const parent = before?.process.parent ?? 0
      const isKept = !isScan && before?.isYoung === false && (parent === 0 || pids.has(parent))
      const entry = isKept ? before : this.#readAgain(pid, before, now)
      if (entry !== undefined) known.set(pid, entry)
    }
    this.#cache = known
    this.#relatives = undefined
    // The time after reading, so that a slow result is also used.
    this.#listedAt = this.#now()
    if (isScan) this.#scannedAt = this.#listedAt
  }

  #readAgain(pid: number, before: Known | undefined, now: number): Known | undefined {
    const stat = before && this.#source.stat(pid)
    const isSame =
      stat !== undefined &&
      stat.startTime === before?.process.startTime &&
      stat.command === before.process.command
    if (isSame && !before.isYoung) return { ...before, process: { ...before.process, ...stat } }
    const process = this.#source.read(pid)
    const since = isSame ? before.since : now
    return process && { process, since, isYoung: now - since < YOUNG_FOR }
  }

  /** Returns all known processes that may belong to a job, with its leader. */
  #around({ id, leader, confined }: JobMarks): Process[] {
    const { byJob, bySession, byParent } = (this.#relatives ??= relativesOf(this.#cache.values()))
    const pids = new Set([...confined, ...(byJob.get(id) ?? [])])
    if (leader !== null) {
      for (const pid of [leader.pid, ...(bySession.get(leader.pid) ?? [])]) pids.add(pid)
    }
    // The loop also visits the pids that it adds.
    for (const pid of pids) for (const child of byParent.get(pid) ?? []) pids.add(child)
    return [...pids].flatMap((pid) => this.#cache.get(pid)?.process ?? [])
  }
}

/** The pids of processes by what connects them with a job. */
interface Relatives {
  readonly byJob: Map<string, number[]>
  readonly bySession: Map<number, number[]>
  readonly byParent: Map<number, number[]>
}

function relativesOf(all: Iterable<Known>): Relatives {
  const relatives: Relatives = { byJob: new Map(), bySession: new Map(), byParent: new Map() }
  const add = <Key>(index: Map<Key, number[]>, key: Key, pid: number) => {
    const pids = index.get(key)
    if (pids === undefined) index.set(key, [pid])
    else pids.push(pid)
  }
  for (const { process } of all) {
    const { pid, jobId, session, parent } = process
    if (jobId !== undefined) add(relatives.byJob, jobId, pid)
    add(relatives.bySession, session, pid)
    add(relatives.byParent, parent, pid)
  }
  return relatives
}
