import {
  chownSync,
  closeSync,
  fstatSync,
  linkSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  renameSync,
  rmSync,
  statfsSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { systemCode } from '../../../errors.ts'
import type { Account } from '../../../system/accounts/accounts.ts'
import { discardDraft, replaceFile } from '../../../system/files/replace-file.ts'
import type { Leader } from '../kit/processes.ts'
import { jobRecord, type JobRecord, type Limits, processLimits } from '../kit/job-record.ts'

/** The start of a job: its leader, and the id of the system boot. */
export type Beginning = Leader & { readonly bootId: string }

/** How a job's limits are enforced: by its cgroups, and the remaining limits for each process. */
export interface Enforcement {
  readonly cgroups: readonly string[]
  readonly remaining: Limits
}

/** The GPUs of a job, and whether the kernel denies the others. */
export interface Assignment {
  readonly uuids: readonly string[]
  readonly isConfined: boolean
}

const RECORD = 'job.json'
const BEGINNING = 'started'
/** The process that copies the job's output: its id and start time. */
const DRAIN = 'drain'
/** The folders of the cgroups that the job enters, one per line. */
const CGROUPS = 'cgroups'
/** The folders of the unit for all jobs, which the leader enters too, one per line. */
const UNIT_CGROUPS = 'unit-cgroups'
/** A link to the file that exists while that unit stops. */
const UNIT_STOPPING = 'unit-stopping'
/** The folder of the cgroup that tracks the job's processes. */
const TRACKING = 'tracking-cgroup'
/** The limits for each process of the job, one per line: name and value. */
const LIMITS = 'limits'
/** The UUIDs of the job's GPUs, one per line, after a line with CONFINED or with another word. */
const GPUS = 'gpus'
const CONFINED = 'confined'
/** What the OCI runtime reads for a job in an image. */
const RUNTIME_CONFIG = 'config.json'
/** The process id of the job's first program in its image, which that runtime writes. */
const PROGRAM = 'program'
/** The file for the reason why a job cannot start. */
const TROUBLE = 'trouble'
/** Enough for any reason. The account can write to this file for a moment, so its size is not trusted. */
const TROUBLE_BYTES = 4096
/** The leader overwrites this file with the exit code and renames it. */
const ENDING = 'ending'
/** The exit code, followed by TERM if the leader got that signal too. */
const EXIT = 'exit'
const BLANK = '   \n'
/** Exists if the leader has found the disk full when the job failed. */
const DISK_WAS_FULL = 'disk-was-full'
/** A disk with less free space counts as full, also for the leader, because other jobs keep freeing a few blocks. */
const MIN_FREE_BYTES = 1024 * 1024

/** The files of one job in `<scratch>/<id>/`, accessible only to us. Methods throw the errors of node:fs. */
export class JobDirectory {
  readonly path: string

  constructor(path: string) {
    this.path = path
  }

  get stdout(): string {
    return join(this.path, 'stdout')
  }

  get stderr(): string {
    return join(this.path, 'stderr')
  }

  /** The file with the order in which the job wrote to its two outputs. */
  get order(): string {
    return join(this.path, 'order')
  }

  /**
   * Creates the whole directory or nothing. The output files belong to `owner`, so that they count for its quota.
   */
  static create(scratch: string, record: JobRecord, owner: Account | null): JobDirectory {
    const unfinished = new JobDirectory(join(scratch, `.${record.id}`))
    try {
      mkdirSync(unfinished.path, { mode: 0o700 })
      unfinished.save(record)
      writeFileSync(join(unfinished.path, ENDING), BLANK, { mode: 0o600 })
      // Exists in advance, so that the leader can use it on a full disk.
      writeFileSync(join(unfinished.path, TROUBLE), '', { mode: 0o600 })
      for (const file of [unfinished.stdout, unfinished.stderr]) {
        writeFileSync(file, '', { mode: 0o600 })
        if (owner !== null) chownSync(file, owner.uid, owner.gid)
      }
      renameSync(unfinished.path, join(scratch, record.id))
    } catch (error) {
      unfinished.remove()
      throw error
    }
    return new JobDirectory(join(scratch, record.id))
  }

  /** Replaces the record atomically. */
  save(record: JobRecord): void {
    replaceFile(join(this.path, RECORD), JSON.stringify(record))
  }

  /** Reads the record. Throws if it is invalid too. */
  load(): JobRecord {
    const file = join(this.path, RECORD)
    discardDraft(file)
    return jobRecord.parse(JSON.parse(readFileSync(file, 'utf8')))
  }

  /** Returns whether the file system of this directory has next to no space left for users, or had none at the job's end. */
  isDiskFull(): boolean {
    const { bavail, bsize } = statfsSync(dirname(this.path))
    return bavail * bsize < MIN_FREE_BYTES || this.#read(DISK_WAS_FULL) !== undefined
  }

  /** Saves the limits that the leader applies to the job. */
  limit({ cgroups, remaining }: Enforcement): void {
    if (cgroups.length > 0) this.#write(CGROUPS, cgroups.join('\n'))
    const lines = processLimits(remaining)
    if (lines.length > 0) this.#write(LIMITS, lines.join('\n'))
  }

  /** Returns the folders of the job's cgroups with limits. */
  readCgroups(): string[] {
    return (this.#read(CGROUPS) ?? '').split('\n').filter((line) => line !== '')
  }

  /** Saves the job's GPUs, and adds the cgroup that denies the others to those that the job must enter. */
  assign(uuids: readonly string[], cgroup: string | undefined): void {
    this.#write(GPUS, [cgroup === undefined ? 'open' : CONFINED, ...uuids].join('\n'))
    if (cgroup === undefined) return
    this.#write(CGROUPS, [...new Set([...this.readCgroups(), cgroup])].join('\n'))
  }

  /** Returns the job's GPUs; undefined if it started while jobs shared all GPUs. */
  readAssignment(): Assignment | undefined {
    const [state, ...uuids] = this.#read(GPUS)?.trimEnd().split('\n') ?? []
    return state === undefined ? undefined : { uuids, isConfined: state === CONFINED }
  }

  /** Saves the cgroups that the leader and the job enter first, and the file that exists while their unit stops. */
  join(unitCgroups: readonly string[], stoppingFile?: string): void {
    if (stoppingFile !== undefined) symlinkSync(stoppingFile, join(this.path, UNIT_STOPPING))
    if (unitCgroups.length > 0) this.#write(UNIT_CGROUPS, unitCgroups.join('\n'))
  }

  configureRuntime(config: object): void {
    this.#write(RUNTIME_CONFIG, JSON.stringify(config))
  }

  /** Returns the process id of the job's first program in its image, once that has started. */
  readProgram(): number | undefined {
    return Number(this.#read(PROGRAM)) || undefined
  }

  track(folder: string | undefined): void {
    if (folder !== undefined) this.#write(TRACKING, folder)
  }

  /** Returns the folder of the cgroup that tracks the job's processes, if there is one. */
  readTracking(): string | undefined {
    return this.#read(TRACKING)?.trimEnd()
  }

  /** Saves the standard input of a job that is about to start. */
  provideInput(text: string, owner: Account | null): void {
    if (text === '') return
    writeFileSync(this.#input, text, { mode: 0o600 })
    if (owner !== null) chownSync(this.#input, owner.uid, owner.gid)
  }

  /** Opens the job's standard input, and deletes its file. Returns undefined if there is none. */
  takeInput(): number | undefined {
    try {
      const descriptor = openSync(this.#input, 'r')
      rmSync(this.#input)
      return descriptor
    } catch (error) {
      if (systemCode(error) === 'ENOENT') return undefined
      throw error
    }
  }

  /** Opens the job's output files for appending. */
  openOutput(): [stdout: number, stderr: number] {
    return [openSync(this.stdout, 'a'), openSync(this.stderr, 'a')]
  }

  /** Returns how the job started, or undefined if it has not started yet. */
  readBeginning(): Beginning | undefined {
    const text = this.#read(BEGINNING)
    if (text === undefined) return undefined
    const [pid, startTime, bootId = ''] = text.trim().split(' ')
    return { pid: Number(pid), startTime: Number(startTime), bootId }
  }

  /** Returns the process that copies the job's output, if it has one. */
  readDrain(): Leader | undefined {
    const [, pid, startTime] = /^(\d+) (\d+)\n$/.exec(this.#read(DRAIN) ?? '') ?? []
    return pid === undefined ? undefined : { pid: Number(pid), startTime: Number(startTime) }
  }

  /** Prevents a job from starting by taking the lock that its leader needs. Returns false if the job has already started. */
  forbidBeginning(): boolean {
    try {
      // A link to an existing file needs no disk space.
      linkSync(join(this.path, ENDING), join(this.path, BEGINNING))
      return true
    } catch (error) {
      // ENOENT means that the job has already ended.
      if (!['EEXIST', 'ENOENT'].includes(systemCode(error) ?? '')) throw error
      // A blank file means that an earlier plugin prevented the start, but exited before removing the job.
      return this.#read(BEGINNING) === BLANK
    }
  }

  /** Returns the exit code that the job's leader recorded, if there is one. */
  readExitCode(): number | undefined {
    const code = Number.parseInt(this.#read(EXIT) ?? '', 10)
    return Number.isNaN(code) ? undefined : code
  }

  /** Returns whether the job's leader got SIGTERM, which the plugin never sends to it. */
  wasTerminated(): boolean {
    return this.#read(EXIT)?.includes('TERM') === true
  }

  /** Notes that the job still runs, because a power cut leaves no other trace of its time. Never throws. */
  noteAlive(): void {
    try {
      utimesSync(join(this.path, BEGINNING), new Date(), new Date())
    } catch {
      // The previous note stays.
    }
  }

  /** Returns when the job ended, or else when it last showed that it ran, in ms since 1970. */
  readEndTime(): number {
    const changed = (name: string) =>
      statSync(join(this.path, name), { throwIfNoEntry: false })?.mtimeMs ?? 0
    return changed(EXIT) || Math.max(...[BEGINNING, 'stdout', 'stderr'].map(changed))
  }

  /** Returns why the job's command could not start, or an empty string. */
  readTrouble(): string {
    return readEnd(join(this.path, TROUBLE), TROUBLE_BYTES).split('\n').at(-2) ?? ''
  }

  /** Returns false while the job has not passed the checks of become-job.sh. A full disk would hide its mark. */
  mayBePrepared(): boolean {
    return (
      readEnd(join(this.path, TROUBLE), TROUBLE_BYTES).endsWith('prepared\n\n') || this.isDiskFull()
    )
  }

  /** Removes a job whose start was prevented. The order makes sure that a late leader never finds the lock free. */
  withdraw(): void {
    const name = `.${basename(this.path)}`
    const unfinished = new JobDirectory(join(dirname(this.path), name))
    // After this, a leader can only link the file that it has already written. So that file goes first and the lock
    // last.
    renameSync(this.path, unfinished.path)
    for (const file of readdirSync(unfinished.path)) {
      if (file !== BEGINNING) rmSync(join(unfinished.path, file), { force: true })
    }
    unfinished.remove()
  }

  /** Deletes the job permanently. */
  remove(): void {
    rmSync(this.path, { recursive: true, force: true })
  }

  get #input(): string {
    return join(this.path, 'stdin')
  }

  #write(name: string, text: string): void {
    writeFileSync(join(this.path, name), `${text}\n`, { mode: 0o600 })
  }

  #read(name: string): string | undefined {
    try {
      return readFileSync(join(this.path, name), 'utf8')
    } catch (error) {
      if (systemCode(error) === 'ENOENT') return undefined
      throw error
    }
  }
}

/** Returns the last bytes of a file, or an empty string if it does not exist. */
function readEnd(path: string, bytes: number): string {
  try {
    const file = openSync(path, 'r')
    try {
      const { size } = fstatSync(file)
      const end = Buffer.alloc(Math.min(size, bytes))
      const read = readSync(file, end, 0, end.length, size - end.length)
      return end.toString('utf8', 0, read)
    } finally {
      closeSync(file)
    }
  } catch (error) {
    if (systemCode(error) === 'ENOENT') return ''
    throw error
  }
}
