import { spawnSync } from 'node:child_process'
import { readdirSync, readFileSync, readlinkSync } from 'node:fs'
import { systemCode } from '../../../errors.ts'

/** How long a process that waits in the kernel may delay a read, in ms. Waits for a local disk end sooner. */
const PATIENCE_MS = 500

const MAX_THREADS = 512

/** A busy server may need all that time to start cat. Without `stat` a process is in no list, so that file gets more attempts. */
const STAT_ATTEMPTS = 3

/** How often the files of each process could not be read in time during its current wait. */
const timeouts = new Map<number, number>()

/** Calls `read`. Returns undefined if the process has exited or is not accessible. */
export function readGone<T>(read: () => T): T | undefined {
  try {
    return read()
  } catch (error) {
    if (['ENOENT', 'ESRCH', 'EACCES', 'EPERM'].includes(systemCode(error) ?? '')) return undefined
    throw error
  }
}

/**
 * Reads a file of /proc/PID that needs a lock of the process. Returns undefined like `readGone`, and also if the process
 * keeps the lock. A process that waits for a lost file server in mmap(2) or execve(2) does, which also makes ps(1) hang.
 * A plain read would stop this program for all users until that server returns.
 */
export function readLocked(
  pid: number,
  file: 'cmdline' | 'environ' | 'io' | 'stat',
): Buffer | undefined {
  const path = `/proc/${pid}/${file}`
  if (!isWaiting(pid)) {
    timeouts.delete(pid)
    return readGone(() => readFileSync(path))
  }
  const failed = timeouts.get(pid) ?? 0
  if (failed >= (file === 'stat' ? STAT_ATTEMPTS : 1)) return undefined
  const { status, signal, stdout } = spawnSync('cat', [path], {
    env: { PATH: '/usr/bin:/bin' },
    timeout: PATIENCE_MS,
    killSignal: 'SIGKILL',
    maxBuffer: Infinity,
  })
  if (signal !== null) timeouts.set(pid, failed + 1)
  return status === 0 ? stdout : undefined
}

/** Returns the system call in which each thread of a process is. Returns undefined like `readLocked`, and for very many threads. */
export function readSystemCalls(pid: number): readonly string[] | undefined {
  return readGone(() => {
    const threads = readdirSync(`/proc/${pid}/task`)
    if (threads.length > MAX_THREADS || isWaiting(pid)) return undefined
    return threads.map((thread) => readFileSync(`/proc/${pid}/task/${thread}/syscall`, 'latin1'))
  })
}

/** Returns how many bytes a process and its ended children have read and written. Returns undefined like `readLocked`. */
export function readTransferredBytes(pid: number): number | undefined {
  const [, read, written] = /^rchar: (\d+)\nwchar: (\d+)/.exec(String(readLocked(pid, 'io'))) ?? []
  return read === undefined ? undefined : Number(read) + Number(written)
}

/** Returns the file to which a process writes its standard output. Undefined if it has none, or hides it. */
export function readOutputTarget(pid: number): string | undefined {
  return readGone(() => readlinkSync(`/proc/${pid}/fd/1`))
}

/** True if a thread of the process is in an uninterruptible wait. Unlike `stat`, `status` needs no lock. */
function isWaiting(pid: number): boolean {
  const statusOf = (path: string) => readGone(() => readFileSync(`${path}/status`, 'latin1')) ?? ''
  const waits = (status: string) => status.includes('\nState:\tD')
  const own = statusOf(`/proc/${pid}`)
  if (waits(own)) return true
  if (own.includes('\nThreads:\t1\n')) return false
  const threads = readGone(() => readdirSync(`/proc/${pid}/task`)) ?? []
  return threads.some((thread) => waits(statusOf(`/proc/${pid}/task/${thread}`)))
}
