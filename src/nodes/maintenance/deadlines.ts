import type { WorkbenchJob } from '../../jobs/workbench-job.ts'
import { willResume } from '../../sessions/maintenance-stops.ts'
import type { Session } from '../../sessions/session.ts'
import type { Deadline, NodeRow } from '../cluster-node.ts'

/** How many sessions start again at the same time, so that a server that has just booted stays responsive. */
export const RESUMED_AT_ONCE = 4
/** After this time in ms, a slow start does not hold up the next one. */
const SLOW_START_MS = 60_000
/** By how many ms a job's start or a schedule's tick may miss the edge of a maintenance, and still belong to it. */
const MARGIN_MS = 60_000

type DrainedNode = Pick<NodeRow, 'name' | 'deadline' | 'maintained' | 'isRetiring'>

/** True if the deadline has passed. All times in this file are in ms since 1970, by the database's clock. */
export function hasPassed(deadline: Deadline | undefined, now: number): boolean {
  return deadline !== undefined && deadline.at.getTime() <= now
}

/** Returns the names of the nodes with a deadline after `after`. The one with the most time left is first. Retiring nodes are never open. */
export function openUntil(nodes: readonly DrainedNode[], after: number): readonly string[] {
  return nodes
    .filter(({ isRetiring }) => !isRetiring)
    .flatMap(({ name, deadline }) => (deadline ? [{ name, at: deadline.at.getTime() }] : []))
    .filter(({ at }) => at > after)
    .toSorted((a, b) => b.at - a.at)
    .map(({ name }) => name)
}

/** True if the deadline of its node stops the session now. A later session is an administrator's test of that node. */
export function stopsSession(session: Session, deadline: Deadline, now: number): boolean {
  const { cluster, desired, state, startedAt } = session
  const runs = desired === 'running' && ['Starting', 'Active', 'Idle'].includes(state)
  return hasPassed(deadline, now) && runs && cluster === null && startedAt <= deadline.at
}

/** True if the deadline of its node stops the job now. A much later start shows that a failover has lost the undrain. */
export function stopsJob(job: WorkbenchJob, deadline: Deadline, now: number): boolean {
  const { desired, state, submittedAt } = job
  const beganInTime = (submittedAt?.getTime() ?? Infinity) <= deadline.at.getTime() + MARGIN_MS
  return hasPassed(deadline, now) && desired === 'running' && state !== 'Lost' && beganInTime
}

/** Returns the sessions that wait to start again, the most recently used first, and how many may start now. */
export function nextToResume(sessions: readonly Session[], now: number) {
  const starting = sessions.filter(
    ({ isResumed, state, startedAt }) =>
      isResumed && state === 'Starting' && now - startedAt.getTime() < SLOW_START_MS,
  )
  const waiting = sessions
    .filter((session) => session.state === 'Stopped' && willResume(session))
    .toSorted((a, b) => b.lastUsedAt.getTime() - a.lastUsedAt.getTime() || (a.id < b.id ? -1 : 1))
  return { waiting, room: RESUMED_AT_ONCE - starting.length }
}

/** True if a server was in maintenance at this time, or still is. */
export function isDuringMaintenance(nodes: readonly DrainedNode[], time: number): boolean {
  return nodes.some(
    ({ deadline, maintained }) =>
      hasPassed(deadline, time + MARGIN_MS) ||
      (maintained !== undefined &&
        maintained.from.getTime() <= time + MARGIN_MS &&
        time <= maintained.until.getTime() + MARGIN_MS),
  )
}

/** Completes the sentence "Stopped …" about work that a deadline ends. */
export function forMaintenance(node: string, { reason }: Deadline): string {
  return `for maintenance of the server ${node}${reason === null ? '' : ` (${reason})`}`
}
