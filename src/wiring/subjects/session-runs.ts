import { outputRoutes } from '../../api/sessions/output.ts'
import { portRoutes } from '../../api/sessions/ports.ts'
import { restartRoutes } from '../../api/sessions/restart.ts'
import { runningRoutes } from '../../api/sessions/running.ts'
import { sshHostRoutes } from '../../api/sessions/ssh-hosts.ts'
import { WebAppPorts } from '../../sessions/web-apps/web-app-ports.ts'
import type { OpenedNode } from '../joined-cluster.ts'
import type { Shared } from '../shared-services.ts'
import type { Subject } from '../subject.ts'

type Parts = Shared<
  | 'sessions'
  | 'sessionServices'
  | 'gpuPool'
  | 'extras'
  | 'launcher'
  | 'accounts'
  | 'clientOf'
  | 'stopping'
>

/** The current run of a session: its restart, output, web apps, programs and SSH host. */
export function wireSessionRuns(
  { live }: OpenedNode,
  { sessions, sessionServices, gpuPool, extras, launcher, accounts, clientOf, stopping }: Parts,
): Subject {
  const { sessionCache, scrub, sharing, jobs, usage, connectApp } = sessionServices
  const { userLimits, profiles, externalClusters } = sessionServices
  const ports = new WebAppPorts({ ports: sessionServices.ports, connect: connectApp })
  const appDomain = () => live.config.routing.app_domain
  return {
    routes(api) {
      restartRoutes(api, {
        sessions,
        extras,
        launcher,
        userLimits,
        profiles,
        externalClusters,
        gpuPool,
      })
      outputRoutes(api, { sessions, sessionCache, launcher, scrub, stopping })
      portRoutes(api, { sessions, ports, sharing, accounts, clientOf, appDomain })
      runningRoutes(api, { sessions, jobs, usage })
      sshHostRoutes(api, { sessions, userLimits, extras })
    },
  }
}
