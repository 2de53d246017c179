import type { SlurmCommands } from './commands.ts'
import type { QueuedJob } from './listing.ts'
import { findObstacle } from './wait-reasons.ts'

// With its default settings, Slurm accepts jobs that it can never start, and says so only in their reason. `sbatch --test-only`
// is no substitute: it passes such jobs, and refuses jobs whose nodes are only drained.

/** For how long after a submission a reason counts as Slurm's verdict, in ms. Later it follows from a change that may be undone. */
const VERDICT_WITHIN = 300_000

type JudgedJob = Pick<
  QueuedJob,
  'slurmId' | 'state' | 'reason' | 'queue' | 'hasStarted' | 'submittedAt' | 'endsAt'
>

/** Cancels the new jobs that Slurm can never start. Returns the jobs, with the state FAILED for those cancelled earlier. */
export async function applyVerdicts<Job extends JudgedJob>(
  jobs: readonly Job[],
  commands: Pick<SlurmCommands, 'run'>,
  now = Date.now(),
): Promise<Job[]> {
  const hopeless = jobs.filter((job) => job.state === 'PENDING' && isHopeless(job, now))
  if (hopeless.length > 0) {
    await commands.run('scancel', [
      '--state=PENDING',
      ...new Set(hopeless.map(({ slurmId }) => slurmId)),
    ])
  }
  // A cancelled job keeps its reason, so every Launcher comes to the same result.
  return jobs.map((job) =>
    job.state === 'CANCELLED' && isHopeless(job, job.endsAt) ? { ...job, state: 'FAILED' } : job,
  )
}

function isHopeless({ reason, queue, hasStarted, submittedAt }: JudgedJob, at: number): boolean {
  // With several partitions, the reason may apply to only one of them.
  if (hasStarted || queue.includes(',')) return false
  return at - submittedAt < VERDICT_WITHIN && findObstacle(reason) !== undefined
}
