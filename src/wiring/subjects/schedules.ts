import type { Api } from '../../api/api.ts'
import { scheduleRoutes } from '../../api/jobs/schedules.ts'
import { PostgresScheduleStore } from '../../database/stores/jobs/schedule-store.ts'
import { environmentKeeper } from '../../jobs/schedules/kept-environment.ts'
import { RunSchedules } from '../../jobs/schedules/run-schedules.ts'
import { Schedules } from '../../jobs/schedules/schedules.ts'
import type { OpenedNode } from '../joined-cluster.ts'
import type { Shared } from '../shared-services.ts'

type Parts = Shared<
  | 'workbenchJobs'
  | 'jobServices'
  | 'sessionServices'
  | 'placementServices'
  | 'accounts'
  | 'jobExtras'
  | 'launcher'
  | 'audit'
  | 'clientOf'
>

/** Schedules, which submit jobs. */
export function wireSchedules(
  { live, database, log }: OpenedNode,
  {
    workbenchJobs,
    jobServices,
    sessionServices,
    placementServices,
    accounts,
    jobExtras,
    launcher,
    audit,
    clientOf,
  }: Parts,
) {
  const { userLimits, profiles, externalClusters, homes, ides, versions } = sessionServices
  const { jobPlacement, maintenance, gpuPool } = placementServices
  const store = new PostgresScheduleStore({ database, variables: jobServices.variables })
  const runSchedules = new RunSchedules({
    store,
    jobs: workbenchJobs,
    gate: jobServices.gate,
    placement: jobPlacement,
    maintenance,
    accounts,
    // The reconciler acts on the cached jobs.
    started: (job) => jobServices.unfinished.apply([job]),
    log,
  })
  const runAs = homes.runner({ name: 'environment' })
  const schedules = new Schedules({
    store,
    jobs: workbenchJobs,
    limits: userLimits,
    keepEnvironment: environmentKeeper({ runAs, ides, versions }),
    shortest: () => live.config.jobs.shortest_interval_seconds,
  })
  return {
    schedules,
    /** Results of due schedules. */
    ticks: runSchedules.ticks,
    routes: (api: Api) =>
      scheduleRoutes(api, {
        schedules,
        jobExtras,
        launcher,
        userLimits,
        profiles,
        externalClusters,
        gpuPool,
        audit,
        clientOf,
      }),
    tasks: [runSchedules],
  }
}
