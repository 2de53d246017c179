import type { GpuRequest, GpuWork } from '../placement/gpu-pool.ts'
import type { PlacedWork } from '../placement/placement.ts'
import { type Session } from '../sessions/session.ts'
import { isFinal } from '../placement/session-state.ts'
import type { RunningJobs } from './running-jobs.ts'
import type { WorkbenchJob } from './workbench-job.ts'

/** Converts a job to the form that placement counts, like a session. */
export function heldJob({ node, state, stateAt }: WorkbenchJob): PlacedWork {
  return { node, stateAt, state: state === 'Pending' ? 'Starting' : 'Active' }
}

/** More waiting jobs than these change no decision about nodes or GPUs. */
const MAX_COUNTED = 100

/** Returns the submitted jobs and the first ones of each line, each with the reason why its line waits. */
export function foremostJobs(
  unfinished: Pick<RunningJobs, 'submitted' | 'lines'>,
): readonly WorkbenchJob[] {
  const waiting = unfinished.lines().flatMap((line) => {
    const [{ reason, standsAside = false, options }] = line
    const first = line.slice(0, MAX_COUNTED)
    // Only the plan for GPUs reads the reason.
    return options?.gpus == null ? first : first.map((job) => ({ ...job, reason, standsAside }))
  })
  return [...unfinished.submitted(), ...waiting]
}

/** Returns what a job asks of placement. */
export function jobPlacementRequest(
  job: Pick<WorkbenchJob, 'id' | 'user' | 'imageDigest'> & GpuRequest,
) {
  const { id, user, cluster, options, imageDigest } = job
  return {
    user,
    seed: id,
    work: { cluster, options, ...(imageDigest && { imageDigest }) },
    mayWait: true,
  }
}

/** Returns the sessions and unfinished jobs that have GPUs or wait for them. A job that waits for its user's limit claims none. */
export function gpuWork(
  sessions: readonly Pick<Session, 'id' | 'user' | 'node' | 'state' | 'cluster' | 'options'>[],
  jobs: readonly WorkbenchJob[],
): readonly GpuWork[] {
  const hasGpus = ({ options }: GpuRequest) => options?.gpus != null
  return [
    ...sessions
      .filter((session) => hasGpus(session) && !isFinal(session.state))
      .map(({ id, user, node, cluster, options }) => ({
        id,
        user,
        node,
        cluster,
        options,
        waits: false,
      })),
    ...jobs
      .filter((job) => hasGpus(job) && (job.submittedAt || job.reason === null || job.standsAside))
      .toSorted((a, b) => a.createdAt.getTime() - b.createdAt.getTime())
      .map(({ id, user, createdAt, node, cluster, options, submittedAt }) => ({
        id,
        user,
        createdAt,
        node,
        cluster,
        options,
        waits: submittedAt === null,
      })),
  ]
}
