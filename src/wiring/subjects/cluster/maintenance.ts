import type { UserAccess } from '../../../auth/users/user-access.ts'
import type { Maintenance } from '../../../nodes/maintenance/maintenance.ts'
import { ResumeSessions } from '../../../nodes/maintenance/resume-sessions.ts'
import { StopAtDeadline } from '../../../nodes/maintenance/stop-at-deadline.ts'
import type { Sessions } from '../../../sessions/sessions.ts'
import type { OpenedNode } from '../../joined-cluster.ts'
import type { Subject } from '../../subject.ts'
import type { WorkSubject } from '../work/work.ts'

interface MaintenanceDeps {
  readonly work: WorkSubject
  readonly sessions: Sessions
  readonly maintenance: Maintenance
  readonly accounts: UserAccess
}

/** Stopping work at the deadline of a drained node, and starting its sessions again. */
export function wireMaintenance(
  { joined, log }: OpenedNode,
  { work, sessions, maintenance, accounts }: MaintenanceDeps,
): Subject {
  const { nodes } = joined
  const { sessionStore: store, sessionCache, jobStore: jobs, runningJobs: unfinished, gate } = work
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
