import { precedence } from '../../placement/room-plan.ts'
import type { RunningJobs } from '../running-jobs.ts'
import type { WorkbenchJob } from '../workbench-job.ts'
import { countOlder, type WaitingLine } from './waiting-lines.ts'

export interface QueuePlace {
  /** Why its line waits; null if its node has not decided yet. */
  readonly reason: string | null
  /** How many jobs start before it; missing if it waits for something else than room or its user's limit. */
  readonly ahead?: number
}

type Queue = Pick<RunningJobs, 'lines' | 'lineOf' | 'get'>

/** Returns the place of a job that waits for its node; undefined for other jobs. */
export function findQueuePlace(queue: Queue, job: WorkbenchJob): QueuePlace | undefined {
  const [first] = (job.submittedAt === null && queue.lineOf(job.id)) || []
  if (first === undefined) return undefined
  const { reason, lacks } = first
  if (!isQueued(first)) return { reason }
  const lines = queue.lines().filter((line) => isQueued(line[0]))
  const byUser = Map.groupBy(lines, ([{ user }]) => user)
  const own = countOwnAhead(queue, byUser.get(job.user) ?? [], job)
  byUser.delete(job.user)
  // Users take turns, so a colleague's long sweep has only as many jobs before this one as its own user has.
  const others = [...byUser.values()].map((theirs) => {
    const competing = theirs.filter((line) => lacks === 'room' && line[0].lacks === 'room')
    const isEarlier = competing.some((line) => countOlder(line, job) > 0)
    return Math.min(sum(competing.map(({ length }) => length)), own + (isEarlier ? 1 : 0))
  })
  return { reason, ahead: own + sum(others) }
}

function isQueued({ lacks }: WorkbenchJob): boolean {
  return lacks != null
}

function countOwnAhead(queue: Queue, lines: readonly WaitingLine[], job: WorkbenchJob): number {
  const rankOf = ({ parent, sweep }: WorkbenchJob) =>
    precedence({ isChild: queue.get(parent ?? '') !== undefined, isOfSweep: sweep !== undefined })
  const counts = lines.map((line) => {
    const difference = rankOf(line[0]) - rankOf(job)
    return difference === 0 ? countOlder(line, job) : difference < 0 ? line.length : 0
  })
  return sum(counts)
}

function sum(counts: readonly number[]): number {
  return counts.reduce((total, count) => total + count, 0)
}
