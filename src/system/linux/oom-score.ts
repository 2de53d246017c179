import { readFileSync, writeFileSync } from 'node:fs'
import { succeeds, tryOr } from '../fallbacks.ts'

/** Returns the oom_score_adj of this process, which its children inherit (proc_pid_oom_score_adj(5)). */
export function ownOomScore(): number {
  return tryOr(() => Number(readFileSync('/proc/self/oom_score_adj', 'utf8')), 0)
}

/** Removes the protection against the OOM killer that a new child has inherited. Ignores a child that has ended. */
export function dropOomProtection(pid: number): void {
  if (ownOomScore() < 0) succeeds(() => writeFileSync(`/proc/${pid}/oom_score_adj`, '0'))
}
