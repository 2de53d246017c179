import { begunBy, permitOf } from './job-folders.ts'
import type { QueuedJob } from './listing.ts'

/** The exit code of a job's script that has no permit to begin. */
export const NO_PERMIT = 125

/** Returns whether Slurm has started a job that may have had no permit. The program could have the same exit code. */
export function mayLackPermit({ state, exitCode }: QueuedJob): boolean {
  return state === 'FAILED' && exitCode === NO_PERMIT
}

/**
 * Slurm may have several copies of a job, for example if two Launchers have submitted it. Returns the one that has begun or
 * has the permit to begin, by the names in the job's folder.
 */
export function countingCopy(
  copies: readonly QueuedJob[],
  names: readonly string[],
): QueuedJob | undefined {
  return (
    copies.find(({ slurmId }) => hasBegun(slurmId, names)) ??
    copies.find(({ comment }) => names.includes(permitOf(comment.attempt)))
  )
}

/** Returns whether a Slurm job has begun, by the names in the folder of our job. */
export function hasBegun(slurmId: string, names: readonly string[]): boolean {
  return names.some((name) => name.startsWith(begunBy(slurmId)))
}

/** Groups the jobs of the queue by our ids. */
export function copiesOf(jobs: readonly QueuedJob[]): ReadonlyMap<string, readonly QueuedJob[]> {
  const copies = new Map<string, QueuedJob[]>()
  for (const job of jobs) {
    const { id } = job.comment
    copies.set(id, [...(copies.get(id) ?? []), job])
  }
  return copies
}
