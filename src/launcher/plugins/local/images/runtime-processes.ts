import type { Process } from '../../kit/processes.ts'
import { RUNTIME } from './job-image.ts'

type Relative = Pick<Process, 'parent' | 'command'>

/** Returns the processes of a job without its OCI runtime, which is a child of the job's leader. */
export function withoutRuntime<T extends Relative>(
  processes: readonly T[],
  leader: number | undefined,
): readonly T[] {
  return processes.filter(({ parent, command }) => parent !== leader || command !== RUNTIME)
}

/**
 * Returns the processes for which the runtime waits after the job's program has ended. Once the runtime has exited there
 * are none, because the leader's next commands record the exit code and must not be stopped.
 */
export function awaitedByRuntime<T extends Relative>(
  processes: readonly T[],
  leader: number,
): readonly T[] {
  const hasRuntime = withoutRuntime(processes, leader).length < processes.length
  return hasRuntime ? processes.filter(({ parent }) => parent !== leader) : []
}
