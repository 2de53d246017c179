import { outputRoutes } from '../../../api/sessions/output.ts'
import { portRoutes } from '../../../api/sessions/ports.ts'
import { restartRoutes } from '../../../api/sessions/restart.ts'
import { runningRoutes } from '../../../api/sessions/running.ts'
import { sshHostRoutes } from '../../../api/sessions/ssh-hosts.ts'
import type { Clients } from '../../../auth/clients.ts'
import type { UserAccess } from '../../../auth/users/user-access.ts'
import type { SiteImages } from '../../../images/site-images.ts'
import type { ExternalClusters } from '../../../launcher/external-clusters.ts'
import type { LauncherClient } from '../../../launcher/service/client.ts'
import type { GpuPool } from '../../../placement/gpu-pool.ts'
import { WebAppPorts } from '../../../sessions/web-apps/web-app-ports.ts'
import type { OpenedNode } from '../../joined-cluster.ts'
import type { Subject } from '../../subject.ts'
import type { LimitsSubject } from './limits.ts'
import type { SessionsSubject } from './sessions.ts'
import type { WorkSubject } from './work.ts'

interface RunRoutesDeps {
  readonly work: WorkSubject
  readonly sessionSubject: SessionsSubject
  readonly limits: LimitsSubject
  readonly gpuPool: GpuPool
  readonly launcher: LauncherClient
  readonly images: SiteImages
  readonly externalClusters: ExternalClusters
  readonly accounts: UserAccess
  readonly clientOf: Clients['clientOf']
  readonly stopping: AbortSignal
}

/** The current run of a session: its restart, output, web apps, programs and SSH host. */
export function wireSessionRuns({ live }: OpenedNode, deps: RunRoutesDeps): Subject {
  const { sessionSubject, gpuPool, launcher, externalClusters, accounts, clientOf, stopping } = deps
  const { sessions, extras, scrub, sharing, sessionRuns, usage, connectApp } = sessionSubject
  const { sessionCache } = deps.work
  const { userLimits, profiles } = deps.limits
  const ports = new WebAppPorts({ ports: sessionSubject.ports, connect: connectApp })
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
        images: deps.images,
      })
      outputRoutes(api, { sessions, sessionCache, launcher, scrub, stopping })
      portRoutes(api, { sessions, ports, sharing, accounts, clientOf, appDomain })
      runningRoutes(api, { sessions, runs: sessionRuns, usage })
      sshHostRoutes(api, { sessions, userLimits, extras })
    },
  }
}
