import { ResumeSessions } from '../../nodes/maintenance/resume-sessions.ts'
import { StopAtDeadline } from '../../nodes/maintenance/stop-at-deadline.ts'
import type { OpenedNode } from '../joined-cluster.ts'
import type { Shared } from '../shared-services.ts'
import type { Subject } from '../subject.ts'

type Parts = Shared<
  'sessions' | 'sessionServices' | 'jobServices' | 'placementServices' | 'accounts'
>

/** Stopping work at the deadline of a drained node, and starting its sessions again. */
export function wireMaintenance(
  { joined, log }: OpenedNode,
  { sessions, sessionServices, jobServices, placementServices, accounts }: Parts,
): Subject {
  const { nodes } = joined
  const { store, sessionCache } = sessionServices
  const { store: jobs, unfinished, gate } = jobServices
  const { maintenance } = placementServices
  return {
    tasks: [
      new StopAtDeadline({ nodes, maintenance, store, sessionCache, jobs, unfinished, log }),
      new ResumeSessions({
        nodes,
        maintenance,
        store,
        sessionCache,
        sessions,
        gate,
        accounts,
        log,
      }),
    ],
  }
}
