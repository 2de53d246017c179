import type { Api } from '../../api/api.ts'
import type { JobOutputAccess } from '../../api/jobs/job-access.ts'
import { jobChoiceRoutes } from '../../api/jobs/job-choices.ts'
import { jobDirectiveRoutes } from '../../api/jobs/job-directives.ts'
import { jobDownloadRoutes } from '../../api/jobs/job-download.ts'
import { jobLineRoutes } from '../../api/jobs/job-lines.ts'
import { jobOutputEventRoutes } from '../../api/jobs/job-output-events.ts'
import { jobProgramRoutes } from '../../api/jobs/job-programs.ts'
import { jobTaskRoutes } from '../../api/jobs/job-tasks.ts'
import { jobTextRoutes } from '../../api/jobs/job-text.ts'
import { jobUsageRoutes } from '../../api/jobs/job-usage.ts'
import { jobRoutes } from '../../api/jobs/jobs.ts'
import { jobFor } from '../../api/jobs/others-jobs.ts'
import { PostgresJobRetention } from '../../database/stores/jobs/job-retention.ts'
import { expectedPrograms } from '../../jobs/expected-programs.ts'
import { JobOrphans } from '../../jobs/job-orphans.ts'
import { keptDays } from '../../jobs/job-retention.ts'
import { JobSteps } from '../../jobs/job-steps.ts'
import { ReconcileJobs } from '../../jobs/reconcile-jobs.ts'
import { RemoveOutputs } from '../../jobs/remove-outputs.ts'
import { RescueJobs } from '../../jobs/rescue-jobs.ts'
import { submitAgainWithin } from '../../jobs/submit-again-within.ts'
import { TakeBackJobs } from '../../jobs/take-back-jobs.ts'
import { isFinalJob } from '../../jobs/workbench-job.ts'
import type { ReconcileSessions } from '../../sessions/reconcile-sessions.ts'
import type { Task } from '../../system/task.ts'
import { homeOf } from '../build-homes.ts'
import type { JobServices } from '../build-jobs.ts'
import type { OpenedNode } from '../joined-cluster.ts'
import type { Shared } from '../shared-services.ts'
import type { Subject } from '../subject.ts'

const DAY_MS = 86_400_000

type Parts = Shared<
  | 'workbenchJobs'
  | 'jobServices'
  | 'sessionServices'
  | 'placementServices'
  | 'jobExtras'
  | 'launcher'
  | 'stopping'
  | 'hint'
> & {
  /** The reconcilers of sessions. */
  readonly reconcilers: readonly ReconcileSessions[]
}

/** Workbench jobs and their output. */
export function wireJobs(opened: OpenedNode, parts: Parts): Subject {
  return {
    routes: (api) => addRoutes(api, opened, parts),
    tasks: tasksOf(opened, parts),
  }
}

function addRoutes(api: Api, { live, node }: OpenedNode, parts: Parts): void {
  const { workbenchJobs, jobServices, jobExtras, launcher, stopping } = parts
  const { store, unfinished, filesOf, texts, commands } = jobServices
  const { userLimits, profiles, externalClusters, homes, ides, versions } = parts.sessionServices
  const { gpuPool } = parts.placementServices
  const runAs = homes.runner({ name: 'environment' })
  const output: JobOutputAccess = {
    jobFor: (asking, id) => jobFor(workbenchJobs, asking, id),
    jobFiles: filesOf,
    isJobComplete: (id) => isComplete(id, jobServices),
    hasJobLeft: async (id) => {
      if (live.config.jobs.shared) return false
      const job = unfinished.get(id) ?? (await store.get(id))
      return job !== undefined && job.node !== node
    },
    stopping,
  }
  jobRoutes(api, {
    workbenchJobs,
    jobExtras,
    launcher,
    userLimits,
    profiles,
    externalClusters,
    gpuPool,
  })
  jobLineRoutes(api, output)
  jobDownloadRoutes(api, output)
  jobOutputEventRoutes(api, output)
  jobUsageRoutes(api, output)
  jobProgramRoutes(api, {
    expectedPrograms: (user, request) => expectedPrograms({ runAs, ides, versions }, user, request),
    homeOf,
    fileServers: homes.fileServers,
    jobFor: output.jobFor,
  })
  jobTextRoutes(api, { workbenchJobs, jobTexts: texts })
  jobTaskRoutes(api, { workbenchJobs, stopTask: (id, task) => launcher.stopTask(id, task) })
  jobChoiceRoutes(api, {
    jobCommands: commands,
    runningJobs: unfinished,
    launcher,
    userLimits,
    profiles,
    externalClusters,
    gpuPool,
  })
  jobDirectiveRoutes(api, { workbenchJobs })
}

function tasksOf({ live, node, database, joined, log }: OpenedNode, parts: Parts): Task[] {
  const { membership, nodes } = joined
  const { reconcilers, hint } = parts
  const { store, unfinished, runs, outputs, watch, gate, checks, directories } = parts.jobServices
  const { externalClusters, userLimits, reader } = parts.sessionServices
  const { jobPlacement: placement, gpuPool, maintenance } = parts.placementServices
  const stopTimeout = () => live.config.sessions.stop_timeout_seconds * 1000
  const orphans = new JobOrphans({
    store,
    unfinished,
    runs,
    node,
    externalClusters,
    stopTimeout,
    keptFor: () => keptDays(live.config).history * DAY_MS,
    log,
  })
  const steps = new JobSteps({
    store,
    unfinished,
    runs,
    outputs,
    watch,
    externalClusters,
    placement,
    facts: () => ({
      draining: nodes.get(node)?.draining ?? membership.local.meta.draining,
      startProblem: nodes.get(node)?.startProblem,
      timeLeft: maintenance.timeLeft(node),
      submitAgainWithin: submitAgainWithin(live.config),
      stopTimeout: stopTimeout(),
    }),
    log,
  })
  return [
    new ReconcileJobs({
      node,
      store,
      unfinished,
      runs,
      steps,
      orphans,
      gate,
      gpus: gpuPool,
      limitsOf: (user) => userLimits.of(user),
      log,
      again: () => hint('reconcile-jobs'),
    }),
    new TakeBackJobs({ node, checks, runs, orphans, reader, reconcilers }),
    new RescueJobs({ store, gate, unfinished, externalClusters, nodes, placement, log }),
    new RemoveOutputs({
      store,
      directories,
      node: live.config.jobs.shared ? null : node,
      retention: new PostgresJobRetention({ database }),
      days: () => keptDays(live.config),
      log,
    }),
  ]
}

/**
 * True once the job has ended and its complete output is stored here; false while that is unknown.
 */
async function isComplete(
  id: string,
  { unfinished, store, outputs }: JobServices,
): Promise<boolean> {
  if (unfinished.get(id) !== undefined || outputs.isFollowing(id)) return false
  const job = await store.get(id).catch(() => undefined)
  return job !== undefined && isFinalJob(job.state) && !outputs.isFollowing(id)
}
