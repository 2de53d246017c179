import type { SubmittedJob } from '../../service/plugin-requests.ts'
import { unenforcedSentence } from '../../unenforced-limits.ts'
import type { Limits } from '../kit/job-record.ts'
import type { Enforcement } from './job-directory.ts'

const MIB = 2 ** 20
/** The limit for each process counts reserved memory too, and Node reserves over 512 MiB at its start. */
const MIN_FOR_IDE = 1024 * MIB

/** Adds a memory limit to those of a job that has none. Otherwise returns the same list. */
export function withDefaultMemory(
  limits: SubmittedJob['resourceLimits'],
  mib: number | undefined,
): SubmittedJob['resourceLimits'] {
  if (mib === undefined || limits.some(({ type }) => type === 'memory')) return limits
  return [...limits, { type: 'memory', value: String(mib), defaultValue: '', maxValue: '' }]
}

/** Raises the memory limit for each process of a session to what its IDE needs to start. */
export function withRoomForIde(enforcement: Enforcement, tags: readonly string[]): Enforcement {
  const { remaining } = enforcement
  const isSession = tags.some((tag) => tag.startsWith('session:'))
  if (remaining.memoryBytes === null || !isSession) return enforcement
  const memoryBytes = Math.max(remaining.memoryBytes, MIN_FOR_IDE)
  return { ...enforcement, remaining: { ...remaining, memoryBytes } }
}

/** Returns the status message of a job for the limits that no cgroup enforces; empty if there are none. */
export function unenforcedMessage({ cpus, memoryBytes, processes }: Limits): string {
  const limits = Object.entries({ cpuCount: cpus, memory: memoryBytes, processes })
  return unenforcedSentence(limits.flatMap(([type, value]) => (value === null ? [] : type))) ?? ''
}
