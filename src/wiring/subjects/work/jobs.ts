import { join } from 'node:path'
import type { Api } from '../../../api/api.ts'
import type { JobOutputAccess } from '../../../api/jobs/job-access.ts'
import { jobChoiceRoutes } from '../../../api/jobs/job-choices.ts'
import { jobDirectiveRoutes } from '../../../api/jobs/job-directives.ts'
import { jobDownloadRoutes } from '../../../api/jobs/job-download.ts'
import { jobOutputFrameRoutes } from '../../../api/jobs/job-output-frames.ts'
import type { JobExtras } from '../../../api/jobs/job-json.ts'
import { jobLineRoutes } from '../../../api/jobs/job-lines.ts'
import { jobOutputEventRoutes } from '../../../api/jobs/job-output-events.ts'
import { jobProgramRoutes } from '../../../api/jobs/job-programs.ts'
import { jobRecordRoutes } from '../../../api/jobs/job-record.ts'
import { jobTaskRoutes } from '../../../api/jobs/job-tasks.ts'
import { jobTextRoutes } from '../../../api/jobs/job-text.ts'
import { jobUsageRoutes } from '../../../api/jobs/job-usage.ts'
import { jobRoutes } from '../../../api/jobs/jobs.ts'
import { jobFor } from '../../../api/jobs/others-jobs.ts'
import { sweepRoutes } from '../../../api/jobs/sweeps.ts'
import type { ClusterOutlook } from '../../../api/sessions/cluster-outlook.ts'
import type { IsRevoked } from '../../../auth/api-token.ts'
import { JobTokens } from '../../../auth/job-tokens.ts'
import { SealedText } from '../../../auth/sealed-text.ts'
import { dataPaths } from '../../../config.ts'
import { PostgresMailStore } from '../../../database/stores/deliveries/mail-store.ts'
import { PostgresJobRetention } from '../../../database/stores/jobs/job-retention.ts'
import { findUnmailedJobs } from '../../../database/stores/jobs/unmailed-jobs.ts'
import { PostgresJobTexts } from '../../../database/stores/jobs/job-texts.ts'
import type { Versions } from '../../../environments/versions.ts'
import type { Ides } from '../../../ides/ides.ts'
import { CommandResolver } from '../../../jobs/command/command-resolver.ts'
import { expectedPrograms } from '../../../jobs/requests/expected-programs.ts'
import { requireRunnable } from '../../../jobs/requests/require-runnable.ts'
import { type JobAccess, withVariables } from '../../../jobs/command/job-command.ts'
import { Sweeps } from '../../../jobs/groups/sweeps.ts'
import { findQueuePlace } from '../../../jobs/queue/queue-place.ts'
import { BusyJobs } from '../../../jobs/reconcile/busy-jobs.ts'
import { JobOrphans } from '../../../jobs/take-back/job-orphans.ts'
import { keptDays } from '../../../jobs/job-retention.ts'
import { JobRuns } from '../../../jobs/reconcile/job-runs.ts'
import { JobSteps } from '../../../jobs/reconcile/job-steps.ts'
import type { Variables } from '../../../jobs/requests/job-variables.ts'
import { JobWatch } from '../../../jobs/reconcile/job-watch.ts'
import { Jobs } from '../../../jobs/jobs.ts'
import { checkNotify } from '../../../jobs/mail/check-notify.ts'
import { JobOutputs } from '../../../jobs/output/job-outputs.ts'
import { OutputDirectories } from '../../../jobs/output/output-directories.ts'
import { outputFiles } from '../../../jobs/output/output-files.ts'
import { ReconcileJobs } from '../../../jobs/reconcile/reconcile-jobs.ts'
import { measureRoom } from '../../../jobs/output/room-meter.ts'
import { RemoveOutputs } from '../../../jobs/output/remove-outputs.ts'
import { RescueJobs } from '../../../jobs/reconcile/rescue-jobs.ts'
import { submitAgainWithin } from '../../../jobs/reconcile/submit-again-within.ts'
import type { UserFiles } from '../../../jobs/requests/read-script.ts'
import { readSmallScript } from '../../../jobs/requests/read-small-script.ts'
import { SubmittedScripts } from '../../../jobs/requests/submitted-scripts.ts'
import { TakeBackJobs } from '../../../jobs/take-back/take-back-jobs.ts'
import { isFinalJob, type WorkbenchJob } from '../../../jobs/workbench-job.ts'
import type { SiteImages } from '../../../images/site-images.ts'
import type { ExternalClusters } from '../../../launcher/external-clusters.ts'
import { RowCopies } from '../../../launcher/row-copies.ts'
import type { LauncherClient } from '../../../launcher/service/client.ts'
import { splitJobId } from '../../../launcher/service/plugin-requests.ts'
import type { KnownPeers } from '../../../nodes/peers/known-peers.ts'
import { findSessionDigest } from '../../../sessions/session-image.ts'
import type { ReconcileSessions } from '../../../sessions/reconcile-sessions.ts'
import type { Usage } from '../../../sessions/usage.ts'
import type { Task } from '../../../system/task.ts'
import type { OpenedNode } from '../../joined-cluster.ts'
import type { NodeControls } from '../../subject.ts'
import { homeOf, type HomesSubject } from '../files/homes.ts'
import { wireJobQueue } from './job-queue.ts'
import type { LimitsSubject } from './limits.ts'
import type { PlacementSubject } from './placement.ts'
import type { WorkSubject } from './work.ts'

const MIB = 1_048_576
const DAY_MS = 86_400_000

interface JobsDeps {
  readonly work: WorkSubject
  readonly placement: PlacementSubject
  readonly limits: LimitsSubject
  readonly homes: HomesSubject
  readonly ides: Ides
  readonly versions: Versions
  readonly launcher: LauncherClient
  readonly images: SiteImages
  readonly externalClusters: ExternalClusters
  readonly outlook: ClusterOutlook
  readonly usage: Usage
  readonly peers: KnownPeers
  readonly variablesOf: (job: WorkbenchJob) => Promise<Variables>
  readonly accounts: { readonly isRevoked: IsRevoked }
  /** Returns the address at which programs on this server reach this node. */
  readonly address: () => string
  /** The reconcilers of sessions. */
  readonly reconcilers: readonly ReconcileSessions[]
  readonly hint: NodeControls['hint']
  readonly stopping: AbortSignal
}

type JobServices = ReturnType<typeof jobServices>

/** Workbench jobs and their output. */
export function wireJobs(opened: OpenedNode, deps: JobsDeps) {
  const services = jobServices(opened, deps)
  const { workbenchJobs, jobExtras, jobTokens, outputs } = services
  actOnChanges(opened, deps, services)
  return {
    workbenchJobs,
    jobExtras,
    jobTokens,
    outputs,
    requireGroups: services.queue.requireGroups,
    /** What is kept of jobs beside their rows. */
    stored: {
      jobFiles: services.filesOf,
      jobTexts: services.texts,
      isJobComplete: (id: string) => isComplete(id, deps.work, outputs),
    },
    routes: (api: Api) => addRoutes(api, opened, deps, services),
    tasks: jobTasks(opened, deps, services),
  }
}

function jobServices(opened: OpenedNode, deps: JobsDeps) {
  const { live, node, database, clusterKey, program, log } = opened
  const { launcher, ides, versions, usage, externalClusters, peers, variablesOf, hint } = deps
  const { jobStore: store, runningJobs, gate } = deps.work
  const { jobPlacement, maintenance } = deps.placement
  const { userLimits, profiles, grants } = deps.limits
  const queue = wireJobQueue(opened, {
    work: deps.work,
    placement: deps.placement,
    limits: deps.limits,
    images: deps.images,
    externalClusters,
    usage,
  })
  const directory = dataPaths(live.config).jobOutput
  const filesOf = (id: string) => outputFiles(directory, id)
  const outputLimit = () => live.config.jobs.output_limit_mib * MIB
  const commands = () => live.config.jobs.commands
  const texts = new PostgresJobTexts({ database })
  const unmailedJobs = (schedule: string) => findUnmailedJobs(database, schedule)
  const resolver = new CommandResolver({ homeOf, versions, ides, commands, texts, unmailedJobs })
  const retention = new PostgresJobRetention({ database })
  const outputs = new JobOutputs({
    filesOf,
    lockFile: join(directory, `.${node}.lock`),
    launcher,
    room: (request) => measureRoom({ directory, config: live.config, retention }, request),
    // The usage of all jobs in the default cluster is known already.
    measured: (each) => {
      if (externalClusters.has(splitJobId(each.id, '').cluster)) usage.take(each)
    },
    log,
  })
  const jobTokens = new JobTokens({
    clusterKey,
    jobOf: (id) => runningJobs.get(id),
    isRevoked: (user, at) => deps.accounts.isRevoked(user, at),
  })
  // The hosts of external clusters need no installation of Atelier for jobs.
  const accessOf = (job: WorkbenchJob): JobAccess | undefined => {
    if (job.kind === 'command' || externalClusters.has(job.cluster)) return undefined
    const variables = { ATELIER_ADDRESS: deps.address(), ATELIER_TOKEN: jobTokens.tokenOf(job) }
    return { program, variables }
  }
  const environments = { runAs: deps.homes.runner({ name: 'environment' }), ides, versions }
  const runs = new JobRuns({
    launcher,
    images: deps.images,
    commandOf: async (job) =>
      withVariables(await resolver.of(job, accessOf(job)), await variablesOf(job)),
    copies: new RowCopies({ seal: new SealedText({ clusterKey, purpose: 'copies of jobs' }) }),
    cluster: clusterKey.fingerprint,
    closedCluster: externalClusters.closed,
    // Keep a little more than the limit, so that readers can detect that the output exceeds it.
    keptOutput: () => outputLimit() + MIB,
    requestOf: (job) => queue.load.requestOf(job),
  })
  const workbenchJobs = new Jobs({
    store,
    commands,
    clusters: async () =>
      (await launcher.status()).clusters
        .map(({ name }) => name)
        .filter((name) => name !== externalClusters.closed),
    gate,
    unfinished: runningJobs,
    defaultCluster: externalClusters.standard,
    grants,
    images: deps.images,
    sessionDigest: (id, job) => findSessionDigest(launcher, deps.work.sessionCache.get(id), job),
    placement: jobPlacement,
    webhookHosts: () => live.config.jobs.webhook_hosts,
    checkNotify: (user, request) =>
      checkNotify({ live, store: new PostgresMailStore({ database }) }, user, request),
    scripts: new SubmittedScripts({
      texts,
      userFiles: scriptFiles(deps.homes),
      userLimits,
      profiles,
      clusters: live.config.launcher.clusters,
    }),
    requireRunnable: (user, request) => requireRunnable(environments, user, request),
    predecessors: queue.predecessors,
    requireServer: queue.requireServer,
    requireGroups: queue.requireGroups,
    reconcile: () => hint('reconcile-jobs'),
  })
  const sweeps = new Sweeps({
    groups: queue.groups,
    store,
    jobs: workbenchJobs,
    unfinished: runningJobs,
    placement: jobPlacement,
    commands,
  })
  const jobExtras: JobExtras = {
    usage: (job) => {
      const used = job.node === node && !isFinalJob(job.state) ? usage.of(job) : undefined
      return { cpuPercent: used?.cpuPercent ?? null, memoryBytes: used?.residentBytes ?? null }
    },
    isReachable: (job) => job.node === node || peers.get(job.node)?.failed === false,
    placeOf: (job) => findQueuePlace(runningJobs, job),
    maintenance,
    outlook: deps.outlook,
  }
  return {
    workbenchJobs,
    sweeps,
    queue,
    jobExtras,
    jobTokens,
    environments,
    texts,
    commands,
    filesOf,
    outputs,
    runs,
    directories: new OutputDirectories({ root: directory }),
    watch: new JobWatch(),
  }
}

function addRoutes(
  api: Api,
  { live, node }: OpenedNode,
  deps: JobsDeps,
  services: JobServices,
): void {
  const { homes, launcher, externalClusters, stopping } = deps
  const { jobStore: store, runningJobs } = deps.work
  const { userLimits, profiles } = deps.limits
  const { gpuPool } = deps.placement
  const { workbenchJobs, sweeps, jobExtras, filesOf, texts, commands, outputs } = services
  const output: JobOutputAccess = {
    jobFor: (asking, id) => jobFor(workbenchJobs, asking, id),
    jobFiles: filesOf,
    isJobComplete: (id) => isComplete(id, deps.work, outputs),
    hasJobLeft: async (id) => {
      if (live.config.jobs.shared) return false
      const job = runningJobs.get(id) ?? (await store.get(id))
      return job !== undefined && job.node !== node
    },
    stopping,
  }
  const choices = { launcher, userLimits, profiles, externalClusters, gpuPool, images: deps.images }
  jobRoutes(api, { ...choices, workbenchJobs, sweeps, jobExtras })
  sweepRoutes(api, { ...choices, sweeps, firstInLine: (id) => runningJobs.lineOf(id)?.[0] })
  jobRecordRoutes(api, {
    store,
    sweeps,
    homeOf,
    fileServers: homes.fileServers,
    jobFor: output.jobFor,
  })
  jobLineRoutes(api, output)
  jobDownloadRoutes(api, output)
  jobOutputFrameRoutes(api, output)
  jobOutputEventRoutes(api, output)
  jobUsageRoutes(api, output)
  jobProgramRoutes(api, {
    expectedPrograms: (user, request) => expectedPrograms(services.environments, user, request),
    homeOf,
    fileServers: homes.fileServers,
    jobFor: output.jobFor,
  })
  jobTextRoutes(api, { workbenchJobs, jobTexts: texts })
  jobTaskRoutes(api, { workbenchJobs, stopTask: (id, task) => launcher.stopTask(id, task) })
  jobChoiceRoutes(api, { ...choices, jobCommands: commands, runningJobs })
  jobDirectiveRoutes(api, { workbenchJobs })
}

function jobTasks(
  { live, node, database, joined, log }: OpenedNode,
  deps: JobsDeps,
  { runs, outputs, watch, directories, queue }: JobServices,
): Task[] {
  const { membership, nodes } = joined
  const { externalClusters, reconcilers, hint } = deps
  const { jobStore: store, runningJobs: unfinished, gate, checks, sessionReader } = deps.work
  const { jobPlacement: placement, maintenance } = deps.placement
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
    images: deps.images,
    facts: () => ({
      draining: nodes.get(node)?.draining ?? membership.local.meta.draining,
      startProblem: nodes.get(node)?.startProblem,
      timeLeft: maintenance.timeLeft(node),
      submitAgainWithin: submitAgainWithin(live.config),
      stopTimeout: stopTimeout(),
    }),
    log,
  })
  const busy = new BusyJobs({ unfinished, log, again: () => hint('reconcile-jobs') })
  const starter = queue.starter(steps, busy)
  return [
    new ReconcileJobs({ node, store, unfinished, runs, steps, busy, starter, orphans, log }),
    new TakeBackJobs({ node, checks, runs, orphans, reader: sessionReader, reconcilers }),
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

/** Follows changes of jobs: stores their output and triggers tasks. */
function actOnChanges(
  { node }: OpenedNode,
  { work: { runningJobs }, hint }: JobsDeps,
  { outputs, watch, jobTokens }: JobServices,
): void {
  watch.on('ended', ({ webhook }) => {
    if (webhook !== null) hint('deliver-webhooks')
  })
  runningJobs.on('changed', (job, before) => {
    if (isFinalJob(job.state)) jobTokens.ended(job.id)
    const mayLetStart = job.lacks === 'room' || (isFinalJob(job.state) && runningJobs.hasWaiting)
    if (job.node === node || before?.node === node || mayLetStart) hint('reconcile-jobs')
    // Another node has taken the job over and stores its output.
    if (job.node !== node && before?.node === node) void outputs.ended(job.id)
    if (job.node !== node) return
    if (isFinalJob(job.state)) void outputs.recorded(job.id)
    else outputs.follow(job)
  })
}

/**
 * True once the job has ended and its complete output is stored here; false while that is unknown.
 */
async function isComplete(
  id: string,
  { runningJobs, jobStore }: WorkSubject,
  outputs: JobOutputs,
): Promise<boolean> {
  if (runningJobs.get(id) !== undefined || outputs.isFollowing(id)) return false
  const job = await jobStore.get(id).catch(() => undefined)
  return job !== undefined && isFinalJob(job.state) && !outputs.isFollowing(id)
}

/** Reads scripts without starting a file server where that is possible, because a whole class may submit at once. */
function scriptFiles({ fileServers, runner, usesHelpers }: HomesSubject): UserFiles {
  const runAs = runner({ name: 'read-script' })
  return {
    open: (user, request) => fileServers.open(user, request),
    readSmall: async (user, path) =>
      usesHelpers || fileServers.isInUse(user) ? undefined : readSmallScript(runAs, user, path),
  }
}
