import type { Api } from '../../api/api.ts'
import { appRoutes } from '../../api/sessions/apps.ts'
import { sessionChoiceRoutes } from '../../api/sessions/cluster-choices.ts'
import { ideRoutes } from '../../api/sessions/ides.ts'
import { limitRoutes } from '../../api/sessions/limits.ts'
import { profileRoutes } from '../../api/sessions/profiles.ts'
import { sessionRoutes } from '../../api/sessions/sessions.ts'
import { versionRoutes } from '../../api/sessions/versions.ts'
import type { StartOutcomes } from '../../nodes/health/start-outcomes.ts'
import { ReconcileSessions } from '../../sessions/reconcile-sessions.ts'
import { GiveUpSessions } from '../../sessions/take-back/give-up-sessions.ts'
import { ReportUnsavedOutput } from '../../sessions/unsaved-output.ts'
import { externalTasks } from '../build-external.ts'
import type { OpenedNode } from '../joined-cluster.ts'
import type { Shared } from '../shared-services.ts'

type Parts = Shared<
  | 'sessions'
  | 'sessionServices'
  | 'jobServices'
  | 'gpuPool'
  | 'extras'
  | 'launcher'
  | 'clientOf'
  | 'hint'
> & { readonly starts: StartOutcomes }

/** Starting, listing and stopping sessions, and their reconcilers. */
export function wireSessions(
  opened: OpenedNode,
  {
    sessions,
    sessionServices,
    jobServices,
    gpuPool,
    extras,
    launcher,
    clientOf,
    hint,
    starts,
  }: Parts,
) {
  const { live, node, log } = opened
  const { store, sessionCache, jobs, activity, externalClusters } = sessionServices
  const { ides, apps, versions, profiles, userLimits } = sessionServices
  const limits = () => ({
    startTimeout: live.config.sessions.start_timeout_seconds * 1000,
    stopTimeout: live.config.sessions.stop_timeout_seconds * 1000,
  })
  const tasks = [
    new ReconcileSessions({
      store,
      sessionCache,
      jobs,
      node,
      cluster: null,
      isOwn: (session) => session.node === node && !externalClusters.has(session.cluster),
      log,
      limits,
      starts,
      again: (id) => hint('reconcile-sessions', id),
    }),
    ...externalTasks(opened, { launcher, sessionServices, jobServices, limits, hint }),
    new GiveUpSessions({ node, checks: jobServices.checks, store, sessionCache, log }),
    new ReportUnsavedOutput({ node, store, sessionCache, activity, jobs }),
  ]
  return {
    reconcilers: tasks.filter((task) => task instanceof ReconcileSessions),
    routes(api: Api) {
      ideRoutes(api, { ides })
      appRoutes(api, { apps, userLimits })
      versionRoutes(api, { versions })
      profileRoutes(api, { profiles })
      sessionChoiceRoutes(api, { launcher, userLimits, profiles, externalClusters, gpuPool })
      limitRoutes(api, { userLimits, sessions })
      sessionRoutes(api, {
        sessions,
        extras,
        clientOf,
        launcher,
        userLimits,
        profiles,
        externalClusters,
        gpuPool,
      })
    },
    tasks,
  }
}
