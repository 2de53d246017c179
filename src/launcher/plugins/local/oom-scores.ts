// Decides what the kernel kills first if memory runs out. A point of oom_score_adj counts as a thousandth of that memory.
import { writeFileSync } from 'node:fs'
import { succeeds } from '../../../system/fallbacks.ts'
import { serverMemory } from '../../../system/linux/memory-shares.ts'
import { ownOomScore } from '../../../system/linux/oom-score.ts'
import type { Limits } from '../kit/job-record.ts'

/** More than the largest process of an IDE needs. */
const IDE_BYTES = 256 * 2 ** 20
const WHOLE_MEMORY = 1000
/**
 * Puts users' programs before Atelier and any database. Lowering the scores of those is not enough: containers and
 * ordinary accounts may not, and Debian's Postgres resets the score of each connection.
 */
const USER_POINTS = 200

/** Returns the score of all processes of a job. Workbench jobs go before the IDEs of sessions. */
export function oomScore(
  tags: readonly string[],
  { own, memoryBytes } = { own: ownOomScore(), memoryBytes: serverMemory() },
): number {
  const isWorkbenchJob = tags.some((tag) => tag.startsWith('workbench-job:'))
  const score = Math.max(own, 0) + USER_POINTS + (isWorkbenchJob ? idePoints(memoryBytes) : 0)
  return Math.min(score, WHOLE_MEMORY)
}

/**
 * Returns the variable with which terminals and kernels make the kernel kill them before the IDE, which has `score`. A
 * larger value would also sacrifice them to other users' programs if the whole server runs out of memory.
 */
export function oomVariable(
  score: number,
  { memoryBytes }: Limits,
  remaining: Limits,
): Record<string, string> {
  if (memoryBytes === null || remaining.memoryBytes !== null) return {}
  return { ATELIER_OOM_SCORE: String(Math.min(score + idePoints(memoryBytes), WHOLE_MEMORY)) }
}

/** Gives a process and its later children the highest score. Ignores a process that has ended. */
export function killFirst(pid: number): void {
  succeeds(() => writeFileSync(`/proc/${pid}/oom_score_adj`, String(WHOLE_MEMORY)))
}

function idePoints(memoryBytes: number): number {
  return Math.ceil((WHOLE_MEMORY * IDE_BYTES) / memoryBytes)
}
