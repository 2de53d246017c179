import { AtelierError } from '../../errors.ts'
import { fitsInto, maxRoom, minRoom, NO_ROOM, type Room } from '../../placement/room.ts'
import { formatCount } from '../../system/formats/format-count.ts'
import type { WorkbenchJob } from '../workbench-job.ts'

const MIB = 1024 * 1024
const DEFAULT_MEMORY_BYTES = 256 * MIB
/** Many single jobs mostly wait, whereas the jobs of a sweep compute. */
const DEFAULT_CPUS = { single: 0.25, sweep: 1 }

type RequestingJob = Pick<
  WorkbenchJob,
  'options' | 'limits' | 'requestsLimits' | 'sweep' | 'schedule'
>

/** Returns the room for which a job waits on Atelier's own servers. `servers` has the most that each can give to one job. */
export function requestedRoom(job: RequestingJob, servers: readonly Room[]): Room {
  const { options, limits, requestsLimits } = job
  const limit = { cpus: limits?.cpus ?? Infinity, memoryBytes: limits?.memoryBytes ?? Infinity }
  const ofProfile = requestsLimits ? limits : null
  const cpus = DEFAULT_CPUS[job.sweep === undefined ? 'single' : 'sweep']
  const small = minRoom({ cpus, memoryBytes: DEFAULT_MEMORY_BYTES }, limit)
  const chosenBytes = options?.memoryMib == null ? undefined : options.memoryMib * MIB
  const request = {
    // GPUs are too scarce to be idle while their job waits for processors.
    cpus: options?.gpus ? 0 : (options?.cpus ?? ofProfile?.cpus ?? small.cpus),
    memoryBytes: chosenBytes ?? ofProfile?.memoryBytes ?? small.memoryBytes,
  }
  if (servers.length === 0) return request
  // A profile or a schedule may ask for more than any server has. Its job then gets a whole server.
  const possible = minRoom(request, servers.reduce(maxRoom, NO_ROOM))
  return job.schedule === null
    ? { ...possible, ...(chosenBytes && { memoryBytes: chosenBytes }) }
    : possible
}

/**
 * Returns what a running job keeps of its request once its use is known. The default processors of a single job only slow a
 * burst of starts. If they stayed, a few idle jobs would block all later ones of their user.
 */
export function measuredRequest(job: RequestingJob, request: Room): Room {
  const chosen = job.options?.cpus ?? (job.requestsLimits ? job.limits?.cpus : null)
  return chosen == null && job.sweep === undefined ? { ...request, cpus: 0 } : request
}

/** Throws BAD_REQUEST if no server has the processors and the memory that a user has chosen. */
export function requireServer(
  { options }: Pick<WorkbenchJob, 'options'>,
  servers: readonly Room[],
): void {
  const chosen = { cpus: options?.cpus ?? 0, memoryBytes: (options?.memoryMib ?? 0) * MIB }
  if (servers.length === 0 || servers.some((server) => fitsInto(chosen, server))) return
  const withCpus = servers.filter(({ cpus }) => cpus >= chosen.cpus)
  const most = (withCpus.length === 0 ? servers : withCpus).reduce(maxRoom)
  const such = withCpus.length < servers.length ? 'with so many processors ' : ''
  throw new AtelierError(
    'BAD_REQUEST',
    withCpus.length === 0
      ? `options.cpus: no server has more than ${formatCount(most.cpus, 'processor')}.`
      : `options.memoryMib: no server ${such}can give a job more than ${most.memoryBytes / MIB} MiB of memory.`,
  )
}
