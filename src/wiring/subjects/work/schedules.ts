import type { Api } from '../../../api/api.ts'
import type { JobExtras } from '../../../api/jobs/job-json.ts'
import { schedulePathRoutes } from '../../../api/jobs/schedule-paths.ts'
import { scheduleRoutes } from '../../../api/jobs/schedules.ts'
import type { Audit } from '../../../audit/audit-event.ts'
import type { Clients } from '../../../auth/clients.ts'
import type { UserAccess } from '../../../auth/users/user-access.ts'
import { PostgresScheduleStore } from '../../../database/stores/jobs/schedule-store.ts'
import type { Versions } from '../../../environments/versions.ts'
import type { Ides } from '../../../ides/ides.ts'
import type { Jobs } from '../../../jobs/jobs.ts'
import { environmentRecorder } from '../../../jobs/schedules/kept-environment.ts'
import { RunSchedules } from '../../../jobs/schedules/run-schedules.ts'
import { Schedules } from '../../../jobs/schedules/schedules.ts'
import type { SiteImages } from '../../../images/site-images.ts'
import type { ExternalClusters } from '../../../launcher/external-clusters.ts'
import type { LauncherClient } from '../../../launcher/service/client.ts'
import { findAccount } from '../../../system/accounts/accounts.ts'
import type { OpenedNode } from '../../joined-cluster.ts'
import type { HomesSubject } from '../files/homes.ts'
import type { LimitsSubject } from './limits.ts'
import type { PlacementSubject } from './placement.ts'
import type { WorkSubject } from './work.ts'

interface SchedulesDeps {
  readonly work: WorkSubject
  readonly placement: PlacementSubject
  readonly limits: LimitsSubject
  readonly homes: HomesSubject
  readonly ides: Ides
  readonly versions: Versions
  readonly workbenchJobs: Jobs
  readonly jobExtras: JobExtras
  readonly requireGroups: () => void
  readonly launcher: LauncherClient
  readonly images: SiteImages
  readonly externalClusters: ExternalClusters
  readonly accounts: UserAccess
  readonly audit: Audit
  readonly clientOf: Clients['clientOf']
}

/** Schedules, which submit jobs. */
export function wireSchedules({ live, database, log }: OpenedNode, deps: SchedulesDeps) {
  const { work, homes, ides, versions, workbenchJobs, jobExtras } = deps
  const { launcher, externalClusters, accounts, audit, clientOf } = deps
  const { userLimits, profiles } = deps.limits
  const { jobPlacement, maintenance, gpuPool } = deps.placement
  const store = new PostgresScheduleStore({ database, variables: work.variables })
  const runSchedules = new RunSchedules({
    store,
    jobs: workbenchJobs,
    gate: work.gate,
    placement: jobPlacement,
    maintenance,
    accounts,
    // The reconciler acts on the cached jobs.
    started: (job) => work.runningJobs.apply([job]),
    log,
  })
  const runAs = homes.runner({ name: 'environment' })
  const schedules = new Schedules({
    store,
    jobs: workbenchJobs,
    limits: userLimits,
    keepEnvironment: environmentRecorder({ runAs, ides, versions }),
    minInterval: () => live.config.jobs.shortest_interval_seconds,
    requireGroups: deps.requireGroups,
  })
  return {
    schedules,
    /** Results of due schedules. */
    ticks: runSchedules.ticks,
    routes(api: Api) {
      scheduleRoutes(api, {
        schedules,
        jobExtras,
        launcher,
        userLimits,
        profiles,
        externalClusters,
        gpuPool,
        images: deps.images,
        audit,
        clientOf,
      })
      schedulePathRoutes(api, {
        schedules,
        userFiles: homes.fileServers,
        teams: live.config.teams.directory,
        homeOf: async (user) => (await findAccount(user))?.home,
        audit,
        clientOf,
      })
    },
    tasks: [runSchedules],
  }
}
