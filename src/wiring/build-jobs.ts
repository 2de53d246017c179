import { join } from 'node:path'
import { jobJson } from '../api/jobs/job-json.ts'
import type { AccountCache } from '../auth/account-access.ts'
import { SealedText } from '../auth/sealed-text.ts'
import { dataPaths } from '../config.ts'
import type { Database } from '../database/connect.ts'
import { PostgresCheckStore } from '../database/stores/jobs/check-store.ts'
import { PostgresDeliveryStore } from '../database/stores/jobs/delivery-store.ts'
import { PostgresHistoryStore } from '../database/stores/sessions/history-store.ts'
import { PostgresJobStore } from '../database/stores/jobs/job-store.ts'
import { PostgresJobTexts } from '../database/stores/jobs/job-texts.ts'
import { PostgresRunningWorkStore } from '../database/stores/sessions/running-work-store.ts'
import { PostgresSampleStore } from '../database/stores/monitoring/sample-store.ts'
import { BillRuns } from '../database/bill-runs.ts'
import { findGroups } from '../system/accounts/accounts.ts'
import { PostgresUsageStore } from '../database/stores/monitoring/usage-store.ts'
import { PostgresScheduleStore } from '../database/stores/jobs/schedule-store.ts'
import { PostgresWebhookSecrets } from '../database/stores/jobs/webhook-secrets.ts'
import { CommandResolver } from '../jobs/command-resolver.ts'
import { JobReader } from '../jobs/job-reader.ts'
import { JobRuns } from '../jobs/job-runs.ts'
import { JobWatch } from '../jobs/job-watch.ts'
import type { Jobs } from '../jobs/jobs.ts'
import { JobOutputs } from '../jobs/output/job-outputs.ts'
import { OutputDirectories } from '../jobs/output/output-directories.ts'
import { outputFiles } from '../jobs/output/output-files.ts'
import { RunningJobs } from '../jobs/running-jobs.ts'
import { withSetup } from '../jobs/job-command.ts'
import type { JobRequest, WorkbenchJob } from '../jobs/workbench-job.ts'
import { expectedPrograms } from '../jobs/expected-programs.ts'
import { environmentKeeper } from '../jobs/schedules/kept-environment.ts'
import { RunSchedules } from '../jobs/schedules/run-schedules.ts'
import { Schedules } from '../jobs/schedules/schedules.ts'
import { TakeBackGate } from '../jobs/take-back-jobs.ts'
import { DeliverWebhooks } from '../jobs/webhooks/deliver-webhooks.ts'
import { sendWebhook } from '../jobs/webhooks/send-webhook.ts'
import { WebhookSecrets } from '../jobs/webhooks/webhook-secrets.ts'
import type { ExternalClusters } from '../launcher/external-clusters.ts'
import { RowCopies } from '../launcher/row-copies.ts'
import type { LauncherClient } from '../launcher/service/client.ts'
import { placeOf } from '../launcher/service/plugin-requests.ts'
import type { Ides } from '../ides/ides.ts'
import type { Versions } from '../ides/environments/versions.ts'
import type { Limits } from '../sessions/limits.ts'
import type { Maintenance } from '../nodes/maintenance/maintenance.ts'
import type { Placement } from '../sessions/placement.ts'
import type { Usage } from '../sessions/usage.ts'
import { homeOf, type HomeServices } from './build-homes.ts'
import type { OpenedNode } from './joined-cluster.ts'

const MIB = 1_048_576

/** The services that manage Workbench jobs. Nothing is started. */
export type JobServices = ReturnType<typeof buildJobs>

export function buildJobs(
  { live, node, database, clusterKey, log }: OpenedNode,
  parts: {
    readonly launcher: LauncherClient
    readonly ides: Ides
    readonly versions: Versions
    readonly usage: Pick<Usage, 'take'>
    readonly externalClusters: Pick<ExternalClusters, 'has'>
    readonly setupOf: (job: WorkbenchJob) => Promise<string | undefined>
  },
) {
  const { launcher, ides, versions, usage, externalClusters } = parts
  const store = new PostgresJobStore({ database })
  const unfinished = new RunningJobs()
  const directory = dataPaths(live.config).jobOutput
  const filesOf = (id: string) => outputFiles(directory, id)
  const outputLimit = () => live.config.jobs.output_limit_mib * MIB
  const commands = () => live.config.jobs.commands
  const texts = new PostgresJobTexts({ database })
  const resolver = new CommandResolver({ homeOf, versions, ides, commands, texts })
  const checks = new PostgresCheckStore({ database })
  return {
    store,
    texts,
    unfinished,
    checks,
    gate: new TakeBackGate({ checks, log }),
    reader: new JobReader({ store, unfinished, log }),
    watch: new JobWatch(),
    filesOf,
    directories: new OutputDirectories({ root: directory }),
    outputs: new JobOutputs({
      filesOf,
      lockFile: join(directory, `.${node}.lock`),
      launcher,
      limit: outputLimit,
      // The usage of all jobs in the default cluster is known already.
      measured: (each) => {
        if (externalClusters.has(placeOf(each.id, '').cluster)) usage.take(each)
      },
      log,
    }),
    commands,
    runs: new JobRuns({
      launcher,
      commandOf: async (job) => withSetup(await resolver.of(job), await parts.setupOf(job)),
      copies: new RowCopies({ seal: new SealedText({ clusterKey, purpose: 'copies of jobs' }) }),
      cluster: clusterKey.fingerprint,
      // Keep a little more than the limit, so that readers can detect that the output exceeds it.
      keptOutput: () => outputLimit() + MIB,
    }),
    clusters: async () => (await launcher.status()).clusters.map(({ name }) => name),
  }
}

/** The services and tasks of schedules and webhooks. Nothing is started. */
export type ScheduleServices = ReturnType<typeof buildSchedules>

export function buildSchedules(
  { live, database, clusterKey, version, log }: OpenedNode,
  parts: {
    readonly homes: Pick<HomeServices, 'runner'>
    readonly ides: Pick<Ides, 'jupyterBuild' | 'rPlaces'>
    readonly versions: Versions
    readonly workbenchJobs: Jobs
    readonly jobServices: Pick<JobServices, 'store' | 'unfinished' | 'gate'>
    /** Chooses nodes for jobs. */
    readonly jobPlacement: Pick<Placement, 'place'>
    readonly maintenance: Maintenance
    readonly userLimits: Pick<Limits, 'of'>
    readonly accounts: Pick<AccountCache, 'check'>
  },
) {
  const { workbenchJobs, jobServices } = parts
  const store = new PostgresScheduleStore({ database })
  const deliveries = new PostgresDeliveryStore({ database })
  const webhookSecrets = new WebhookSecrets({
    store: new PostgresWebhookSecrets({ database }),
    clusterKey,
  })
  const runSchedules = new RunSchedules({
    store,
    jobs: workbenchJobs,
    gate: jobServices.gate,
    placement: parts.jobPlacement,
    maintenance: parts.maintenance,
    accounts: parts.accounts,
    // The reconciler acts on the cached jobs.
    started: (job) => jobServices.unfinished.apply([job]),
    log,
  })
  const deliverWebhooks = new DeliverWebhooks({
    store: deliveries,
    jobs: jobServices.store,
    secrets: webhookSecrets,
    send: sendWebhook,
    body: (job) => jobJson(job, ENDED),
    hosts: () => live.config.jobs.webhook_hosts,
    userAgent: `Atelier/${version}`,
    log,
  })
  const environments = { ...parts, runAs: parts.homes.runner({ name: 'environment' }) }
  return {
    expectedPrograms: (user: string, request: JobRequest) =>
      expectedPrograms(environments, user, request),
    deliveries,
    webhookSecrets,
    schedules: new Schedules({
      store,
      jobs: workbenchJobs,
      limits: parts.userLimits,
      keepEnvironment: environmentKeeper(environments),
      shortest: () => live.config.jobs.shortest_interval_seconds,
    }),
    tasks: [runSchedules, deliverWebhooks],
    /** Results of due schedules and of webhook deliveries. */
    ticks: runSchedules.ticks,
    webhookAttempts: deliverWebhooks.attempts,
  }
}

/** Values of an ended job that are not in its row. */
const ENDED = {
  usage: () => ({ cpuPercent: null, memoryBytes: null }),
  isReachable: () => true,
} as const

/** The stores of ended and current work and of cluster samples. */
export type HistoryServices = ReturnType<typeof buildHistory>

/** Creates the stores of ended and current work and of cluster samples. */
export function buildHistory(database: Database) {
  const pastUse = new PostgresUsageStore({ database })
  return {
    history: new PostgresHistoryStore({ database }),
    unfinished: new PostgresRunningWorkStore({ database }),
    pastUse,
    billRuns: new BillRuns({ store: pastUse, groupsOf: (user) => findGroups(user) }),
    samples: new PostgresSampleStore({ database }),
  }
}
