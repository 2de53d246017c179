import { keepRoutes } from '../../../api/sessions/keep.ts'
import { WriteActivity } from '../../../sessions/idle/activity.ts'
import { BusySigns, MarkIdle, StopIdle } from '../../../sessions/idle/idle-sessions.ts'
import type { OpenedNode } from '../../joined-cluster.ts'
import type { Subject } from '../../subject.ts'
import type { PlacementSubject } from './placement.ts'
import type { SessionsSubject } from './sessions.ts'
import type { WorkSubject } from './work.ts'

interface IdleSessionsDeps {
  readonly work: WorkSubject
  readonly sessionSubject: SessionsSubject
  readonly placement: PlacementSubject
}

/** Stopping idle sessions, unless their users keep them. */
export function wireIdleSessions(
  { node, log }: OpenedNode,
  { work, sessionSubject, placement }: IdleSessionsDeps,
): Subject {
  const { sessionStore: store, sessionCache } = work
  const { sessions, extras, activity, watch, usage, sessionRuns } = sessionSubject
  const { connected } = placement
  const signs = new BusySigns({ usage, runs: sessionRuns })
  const canSee = () => Promise.all(Object.values(connected).map((look) => look()))
  return {
    routes: (api) => keepRoutes(api, { sessions, extras }),
    tasks: [
      new MarkIdle({ node, store, sessionCache, activity, watch, signs, canSee }),
      new StopIdle({ node, store, sessionCache, watch, signs, canSee, log }),
      new WriteActivity({ store, activity, watch }),
    ],
  }
}
