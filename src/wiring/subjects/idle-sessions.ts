import { keepRoutes } from '../../api/sessions/keep.ts'
import { WriteActivity } from '../../sessions/idle/activity.ts'
import { MarkIdle, StopIdle } from '../../sessions/idle/idle-sessions.ts'
import type { OpenedNode } from '../joined-cluster.ts'
import type { Shared } from '../shared-services.ts'
import type { Subject } from '../subject.ts'

type Parts = Shared<'sessions' | 'sessionServices' | 'placementServices' | 'extras'>

/** Stopping idle sessions, unless their users keep them. */
export function wireIdleSessions(
  { node, log }: OpenedNode,
  { sessions, sessionServices, placementServices, extras }: Parts,
): Subject {
  const { store, sessionCache, activity, watch, signs } = sessionServices
  const { connected } = placementServices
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
