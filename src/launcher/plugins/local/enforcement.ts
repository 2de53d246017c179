import { unenforcedSentence } from '../../unenforced-limits.ts'
import type { Limits } from '../kit/job-record.ts'
import { readOr } from './cgroup-files.ts'
import type { Enforcement } from './job-directory.ts'

const MIB = 2 ** 20
/** More than the largest process of an IDE needs. */
const IDE_BYTES = 256 * MIB
/** The limit for each process counts reserved memory too, and Node 24 reserves over 512 MiB at its start. */
const LEAST_FOR_IDE = 1024 * MIB
/** The largest oom_score_adj, which counts as much as the whole limit (proc_pid_oom_score_adj(5)). */
const WHOLE_LIMIT = 1000

/**
 * Returns the variable with which terminals and kernels make the kernel kill them before the IDE. A larger score would
 * also sacrifice them to other users' programs if the whole server runs out of memory.
 */
export function oomVariable({ memoryBytes }: Limits, remaining: Limits): Record<string, string> {
  if (memoryBytes === null || remaining.memoryBytes !== null) return {}
  const own = Number(readOr('/proc/self/oom_score_adj', '0'))
  const score = own + Math.ceil((WHOLE_LIMIT * IDE_BYTES) / memoryBytes)
  return { ATELIER_OOM_SCORE: String(Math.min(score, WHOLE_LIMIT)) }
}

/** Raises the memory limit for each process of a session to what its IDE needs to start. */
export function withRoomForIde(enforcement: Enforcement, tags: readonly string[]): Enforcement {
  const { remaining } = enforcement
  const isSession = tags.some((tag) => tag.startsWith('session:'))
  if (remaining.memoryBytes === null || !isSession) return enforcement
  const memoryBytes = Math.max(remaining.memoryBytes, LEAST_FOR_IDE)
  return { ...enforcement, remaining: { ...remaining, memoryBytes } }
}

/** Returns the status message of a job for the limits that no cgroup enforces; empty if there are none. */
export function unenforcedMessage({ cpus, memoryBytes, processes }: Limits): string {
  const limits = Object.entries({ cpuCount: cpus, memory: memoryBytes, processes })
  return unenforcedSentence(limits.flatMap(([type, value]) => (value === null ? [] : type))) ?? ''
}
