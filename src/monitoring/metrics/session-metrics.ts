import type { IdeName } from '../../config/ide-names.ts'
import type { Session } from '../../sessions/session.ts'
import { by, count, type Metric, type Took } from './metric.ts'

/** The data for metrics of this node's own sessions, so that the sum over all nodes is correct. */
interface SessionSource {
  readonly sessions: readonly Pick<Session, 'ide' | 'state' | 'stateAt'>[]
  readonly starts: {
    readonly took: Readonly<Record<IdeName, Took>>
    readonly failures: { readonly counts: Readonly<Record<string, number>> }
    readonly stoppedByLimits: number
  }
  /** The current time in ms since 1970. */
  readonly now: number
}

export const SESSION_METRICS: readonly Metric<SessionSource>[] = [
  {
    name: 'atelier_sessions',
    type: 'gauge',
    help: 'Sessions on this node that have not ended, by IDE and state.',
    labels: ['ide', 'state'],
    read: ({ sessions }) => count(sessions, ({ ide, state }) => ({ ide, state })),
  },
  {
    name: 'atelier_session_start_duration_seconds',
    type: 'histogram',
    help: 'Time from the request for a session until its IDE responded. The count is the number of successful starts.',
    labels: ['ide'],
    read: ({ starts }) => Object.entries(starts.took).map(([ide, took]) => [{ ide }, took]),
  },
  {
    name: 'atelier_session_start_failures_total',
    type: 'counter',
    help: 'Failed starts: the IDE did not respond in time (timeout), it ended early (ended), or it could not be launched (refused).',
    labels: ['reason'],
    read: ({ starts }) => by('reason', starts.failures.counts),
  },
  {
    name: 'atelier_session_oldest_start_seconds',
    type: 'gauge',
    help: 'Age of the longest current session start; 0 if none.',
    read: ({ sessions, now }) => {
      const starting = sessions.filter(({ state }) => state === 'Starting')
      const ages = starting.map(({ stateAt }) => (now - stateAt.getTime()) / 1000)
      return Math.max(0, ...ages)
    },
  },
  {
    name: 'atelier_session_limit_stops_total',
    type: 'counter',
    help: 'Sessions that were stopped because of idle time or age.',
    read: ({ starts }) => starts.stoppedByLimits,
  },
]
