import { runningTime } from '../../../system/running-time.ts'
import {
  closeSync,
  opendirSync,
  openSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  readSync,
  statSync,
} from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { isLive, parseStat, type ProcStat } from '../../../system/proc-stat.ts'
import { sendSignal } from '../../../system/send-signal.ts'
import { readGone, readLocked } from './process-files.ts'
import type { ProcessFacts } from './program-title.ts'
import { env as ownEnvironment } from 'node:process'
import { printableName } from '../../../system/linux/process-name.ts'

/** The clock ticks per second (USER_HZ), which are always 100 for user space on Linux. */
const TICKS_PER_SECOND = 100

/** How many words of a command line are examined. */
const MAX_WORDS = 100

export const JOB_ID_VARIABLE = 'ATELIER_JOB_ID'

const JOB_ID_ENTRY = new RegExp(`(?:^|\\0)${JOB_ID_VARIABLE}=([^\\0]*)`)

/** The variables that identify a job of Slurm, Grid Engine, PBS and LSF. */
const BATCH_JOB_ENTRY = /(?:^|\0)(SLURM_JOB_ID|SGE_JOB_SPOOL_DIR|PBS_JOBID|LSB_JOBID)=([^\0]*)/g

/**
 * Returns the job of a process from its environment (/proc/PID/environ). A process in another batch job than our `own` has
 * none: sbatch(1) has only copied the variables of the terminal in which it was called.
 */
export function parseJobId(environ: Buffer, own = ownEnvironment): string | undefined {
  const text = environ.toString('latin1')
  const [, id] = JOB_ID_ENTRY.exec(text) ?? []
  if (id === undefined) return undefined
  const batchJobs = [...text.matchAll(BATCH_JOB_ENTRY)]
  return batchJobs.every(([, name = '', value]) => own[name] === value) ? id : undefined
}

/** Returns the job's directory from the environment of a process. */
function parseJobDirectory(environ: Buffer): string | undefined {
  return /(?:^|\0)ATELIER_DIRECTORY=([^\0]*)/.exec(environ.toString())?.[1]
}

/** Returns the inode of a socket from a link in /proc/PID/fd. Undefined for other files. */
export function parseSocketLink(link: string): string | undefined {
  return /^socket:\[(\d+)\]$/.exec(link)?.[1]
}

interface ProcessMemory {
  readonly residentBytes: number
  readonly virtualBytes: number
  /** The most resident memory since the start of the program. */
  readonly peakBytes: number
}

/** Returns the memory in bytes from /proc/PID/status. Zero for a process that has exited. */
export function parseMemory(status: string): ProcessMemory {
  const kilobytes = (name: string) =>
    Number(new RegExp(`^${name}:\\s*(\\d+) kB$`, 'm').exec(status)?.[1] ?? 0)
  return {
    residentBytes: kilobytes('VmRSS') * 1024,
    virtualBytes: kilobytes('VmSize') * 1024,
    peakBytes: kilobytes('VmHWM') * 1024,
  }
}

export interface Process extends ProcStat {
  /** The account of the process. */
  readonly uid: number
  /** The job in its environment, if the environment is readable. */
  readonly jobId: string | undefined
}

/** Returns the id of the system boot. Start times are only comparable within one boot. */
export function bootId(): string {
  return readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim()
}

/** The job of a process, which stays the same until the process runs another program. */
interface Known {
  /** Changes with each execve(2); undefined if the environment must be read again. */
  readonly program: string | undefined
  readonly jobId: string | undefined
}

/** The processes that were read. Each environment is read only once, because `readLocked` is slow. */
const listed = new Map<number, Known>()

export function listPids(): number[] {
  const pids = new Set(readdirSync('/proc').map(Number).filter(Number.isInteger))
  for (const pid of listed.keys()) if (!pids.has(pid)) listed.delete(pid)
  return [...pids]
}

/** Returns all live processes, without those that exit meanwhile. To search repeatedly, use a `ProcessTable`. */
export function listProcesses(): Process[] {
  return listPids().flatMap((pid) => readProcess(pid) ?? [])
}

/** Returns the live process with this pid. */
export function readStat(pid: number): ProcStat | undefined {
  const text = readGone(() => readFileSync(`/proc/${pid}/stat`, 'utf8'))
  const stat = text === undefined ? undefined : parseStat(text)
  return stat !== undefined && isLive(stat) ? stat : undefined
}

/** Returns the job's directory from the environment of a process, if it is readable. */
export function readJobDirectory(pid: number): string | undefined {
  const environ = readLocked(pid, 'environ')
  return environ && parseJobDirectory(environ)
}

/** Returns the memory of a process in bytes, or zero if it has exited. */
export function readMemory(pid: number): ProcessMemory {
  return parseMemory(readGone(() => readFileSync(`/proc/${pid}/status`, 'utf8')) ?? '')
}

/**
 * Yields the open descriptors of a process, if they are readable: the inode for a socket, undefined for other files. It
 * reads each one only when needed.
 */
export function* readDescriptors(pid: number): Generator<string | undefined> {
  const path = `/proc/${pid}/fd`
  const folder = readGone(() => opendirSync(path))
  if (folder === undefined) return
  try {
    for (;;) {
      const entry = readGone(() => folder.readSync())
      if (!entry) return
      yield parseSocketLink(readGone(() => readlinkSync(join(path, entry.name))) ?? '')
    }
  } finally {
    folder.closeSync()
  }
}

/** Returns the printable name of a process. Empty if it has exited. */
function readName(pid: number): string {
  const name = readGone(() => readFileSync(`/proc/${pid}/comm`, 'latin1')) ?? ''
  return printableName(name.replace(/\n$/, ''))
}

/** Returns what a process runs, and where. The values are empty if it has exited. */
export function readProcessFacts(pid: number): ProcessFacts {
  const read = (file: 'cmdline' | 'environ') => readLocked(pid, file)?.toString() ?? ''
  return {
    name: readName(pid),
    words: read('cmdline')
      .split('\0', MAX_WORDS)
      .filter((word) => word !== ''),
    directory: readGone(() => readlinkSync(`/proc/${pid}/cwd`)) ?? '',
    notebook: /(?:^|\0)JPY_SESSION_NAME=([^\0]*)/.exec(read('environ'))?.[1],
  }
}

/** Returns the listening part of the tables of TCP sockets in our network namespace, IPv4 then IPv6 (proc_pid_net(5)). */
export function readTcpTables(): string {
  const tables = ['tcp', 'tcp6'].map((name) =>
    readGone(() => readListening(`/proc/self/net/${name}`)),
  )
  return tables.join('')
}

/** The beginning of a line about a socket that does not listen. */
const CONNECTION = /^ *\d+: \S+ \S+ (?!0A)\w\w /m

/** Reads a table up to its first connection. Listening sockets come first, and a busy node has thousands of others. */
function readListening(file: string): string {
  const descriptor = openSync(file, 'r')
  try {
    const buffer = Buffer.allocUnsafe(16_384)
    for (let text = ''; ;) {
      const bytes = readSync(descriptor, buffer)
      text += buffer.toString('latin1', 0, bytes)
      const end = text.search(CONNECTION)
      if (end >= 0 || bytes === 0) return end >= 0 ? text.slice(0, end) : text
    }
  } finally {
    closeSync(descriptor)
  }
}

/** Returns the live process with this pid, with its account and its job. */
export function readProcess(pid: number): Process | undefined {
  const known = listed.get(pid)
  // A new process may still be in execve(2).
  const read = known ? readGone(() => readFileSync(`/proc/${pid}/stat`)) : readLocked(pid, 'stat')
  const text = read?.toString() ?? ''
  const stat = parseStat(text)
  const owner = readGone(() => statSync(`/proc/${pid}`))
  if (stat === undefined || !isLive(stat) || owner === undefined) return undefined
  // The fields 50 and 51 are the addresses of the environment.
  const addresses = text.slice(text.lastIndexOf(') ')).split(' ').slice(48, 50)
  const program = [stat.startTime, stat.command, owner.uid, ...addresses].join(' ')
  const now = known?.program === program ? known : readKnown(pid, program)
  listed.set(pid, now)
  return { ...stat, uid: owner.uid, jobId: now.jobId }
}

function readKnown(pid: number, program: string): Known {
  const environ = readLocked(pid, 'environ')
  // Without addresses, the process has no environment or hides it. Otherwise a failure may pass.
  const isFinal = program.endsWith(' 0 0') ? !environ?.length : environ !== undefined
  return { program: isFinal ? program : undefined, jobId: environ && parseJobId(environ) }
}

/** The shell that leads a job's session, with the values that it recorded. */
export interface Leader {
  readonly pid: number
  readonly startTime: number
}

export interface JobMarks {
  readonly id: string
  /** Null if the job never started, or started before the last boot. */
  readonly leader: Leader | null
  readonly uid: number
  /** The pids in the job's cgroups. */
  readonly confined: ReadonlySet<number>
}

/**
 * Returns the processes of a job without its leader. These are its session, all descendants, all processes in its
 * cgroups, and those with its id in their environment. Jupyter's kernels and terminals, for example, have their own
 * sessions. The id only counts for processes of the job's account, because every user can set it.
 */
export function processesOfJob(processes: readonly Process[], job: JobMarks): Process[] {
  const { leader } = job
  const first = leader === null ? undefined : processes.find(({ pid }) => pid === leader.pid)
  const leaderLives = first !== undefined && first.startTime === leader?.startTime
  const members = new Set<number>(leaderLives ? [first.pid] : [])
  const inSession = (process: Process) => {
    if (leader === null || process.session !== leader.pid) return false
    if (first !== undefined) return leaderLives
    // The leader has exited, so its session id may now belong to another session.
    return process.uid === job.uid && process.startTime >= leader.startTime
  }
  for (const process of processes) {
    const isNamed = process.jobId === job.id && process.uid === job.uid
    if (isNamed || inSession(process) || job.confined.has(process.pid)) members.add(process.pid)
  }
  for (let before = -1; before !== members.size;) {
    before = members.size
    for (const { pid, parent } of processes) if (members.has(parent)) members.add(pid)
  }
  if (leaderLives) members.delete(first.pid)
  return processes.filter(({ pid }) => members.has(pid))
}

/** Returns the current processes of a job. */
export type FindProcesses = () => readonly Process[]

/** How many ms processes have to react to a signal. */
const LIMIT = 2_000
/** The time between two checks in ms. It doubles up to the second value, because each check lists /proc. */
const STEP = 20
const MAX_STEP = 200

/**
 * Sends signals until no process is left. Each process gets SIGTERM once, and SIGKILL after two seconds. `killAtOnce`
 * runs before each round of SIGKILL. Resolves with the pids that remain after four seconds.
 */
export async function sweep(
  find: FindProcesses,
  first: 'SIGTERM' | 'SIGKILL',
  killAtOnce: () => Promise<void> = async () => {},
): Promise<number[]> {
  const signalled = new Set<number>()
  for await (const waited of checks()) {
    const name = waited > LIMIT ? 'SIGKILL' : first
    if (name === 'SIGKILL') await killAtOnce()
    const present = find()
    if (present.length === 0 || waited > 2 * LIMIT) return present.map(({ pid }) => pid)
    for (const { pid } of present) {
      if (name === 'SIGKILL' || !signalled.has(pid)) sendSignal(pid, name)
      signalled.add(pid)
    }
  }
  return []
}

/** Sends signals to each process. Waits up to two seconds for the first process, because a new job may not have one yet. */
export async function signalAll(
  find: FindProcesses,
  names: readonly NodeJS.Signals[],
): Promise<void> {
  for await (const waited of checks()) {
    const present = find()
    for (const name of names) for (const { pid } of present) sendSignal(pid, name)
    if (present.length > 0 || waited > LIMIT) return
  }
}

/** Stops every process with SIGSTOP. It repeats this for up to two seconds, because processes may fork meanwhile. */
export async function suspend(find: FindProcesses): Promise<void> {
  for await (const waited of checks()) {
    const moving = find().filter(({ state }) => state !== 'T')
    if (moving.length === 0 || waited > LIMIT) return
    for (const { pid } of moving) sendSignal(pid, 'SIGSTOP')
  }
}

/** Yields the running time in ms, with increasing delays. */
async function* checks(): AsyncGenerator<number> {
  const begin = runningTime()
  for (let step = STEP; ; step = Math.min(2 * step, MAX_STEP)) {
    yield runningTime() - begin
    await delay(step)
  }
}

/** The total CPU time of a job at a certain time. */
export interface UsageSample {
  /** In ms of any monotonic clock. */
  readonly at: number
  readonly cpuSeconds: number
}

/** Returns the total CPU time of these processes in seconds. */
export function cpuSeconds(processes: readonly { readonly cpuTicks: number }[]): number {
  return processes.reduce((sum, { cpuTicks }) => sum + cpuTicks, 0) / TICKS_PER_SECOND
}

/**
 * Returns the CPU usage between two samples in percent of one core. It is 0 if the total decreased because a process
 * exited.
 */
export function cpuPercent(before: UsageSample, now: UsageSample): number {
  const elapsed = (now.at - before.at) / 1000
  if (elapsed <= 0) return 0
  return (100 * Math.max(0, now.cpuSeconds - before.cpuSeconds)) / elapsed
}
