import { availableParallelism } from 'node:os'
import type { ApiTokens } from '../auth/api-tokens.ts'
import type { Notices } from '../notices/notices.ts'
import { PublishNotices } from '../notices/publish-notices.ts'
import { notify, sendHint } from '../database/hints.ts'
import { PostgresJobRetention } from '../database/stores/jobs/job-retention.ts'
import { KeepHistory } from '../database/keep-history.ts'
import { TakeSample } from '../database/take-sample.ts'
import type { SessionProxy } from '../gateway/proxy/session-proxy.ts'
import { JobOrphans } from '../jobs/job-orphans.ts'
import { keptDays } from '../jobs/job-retention.ts'
import { JobSteps } from '../jobs/job-steps.ts'
import { ReconcileJobs } from '../jobs/reconcile-jobs.ts'
import { RemoveOutputs } from '../jobs/remove-outputs.ts'
import { RescueJobs } from '../jobs/rescue-jobs.ts'
import { submitAgainWithin } from '../jobs/submit-again-within.ts'
import { TakeBackJobs } from '../jobs/take-back-jobs.ts'
import { isFinalJob } from '../jobs/workbench-job.ts'
import type { Launcher, LauncherClusters } from '../launcher/service/launcher.ts'
import { LogRejections, PublishNodes } from '../nodes/gossip-events.ts'
import { ResumeSessions } from '../nodes/maintenance/resume-sessions.ts'
import { StopAtDeadline } from '../nodes/maintenance/stop-at-deadline.ts'
import { ReportMissedHints } from '../nodes/missed-hints.ts'
import { LoseNodes, RenewLease } from '../nodes/node-lease.ts'
import type { PeerLinks } from '../nodes/peers/peer-links.ts'
import { MarkIdle, StopIdle } from '../sessions/idle/idle-sessions.ts'
import { ReportUnsavedOutput } from '../sessions/unsaved-output.ts'
import { GiveUpSessions } from '../sessions/take-back/give-up-sessions.ts'
import { NoteGpus } from '../nodes/note-gpus.ts'
import { gpuCluster } from '../config/launcher-clusters.ts'
import { NoteUsage } from '../sessions/usage.ts'
import { reconcilerOf, ReconcileSessions } from '../sessions/reconcile-sessions.ts'
import { isFinal } from '../sessions/session.ts'
import type { Sessions } from '../sessions/sessions.ts'
import { SyncSessionCache } from '../sessions/session-cache.ts'
import { WriteActivity } from '../sessions/idle/activity.ts'
import type { AuditServices } from './build-audit.ts'
import type { CredentialServices } from './build-credentials.ts'
import { externalTasks } from './build-external.ts'
import type { HistoryServices, JobServices, ScheduleServices } from './build-jobs.ts'
import type { PlacementServices, SessionServices } from './build-sessions.ts'
import type { SignInServices } from './build-sign-in.ts'
import type { TeamServices } from './build-teams.ts'
import type { OpenedNode } from './joined-cluster.ts'
import { TaskDriver } from '../system/task.ts'
import type { RecoveryServices } from './build-recovery.ts'

/** Time without hints in ms after which a test hint is sent. */
const HINT_SILENCE_MS = 10_000
const DAY_MS = 86_400_000

interface TaskParts {
  readonly apiTokens: Pick<ApiTokens, 'refresh'>
  readonly auditServices: AuditServices
  readonly launcher: LauncherClusters & Launcher
  readonly sessionServices: SessionServices
  readonly sessions: Pick<Sessions, 'restartSession'>
  readonly jobServices: JobServices
  readonly scheduleServices: Pick<ScheduleServices, 'tasks'>
  readonly placementServices: PlacementServices
  readonly recoveryServices: Pick<RecoveryServices, 'starts' | 'tasks'>
  readonly signInServices: Pick<SignInServices, 'tasks' | 'signOuts' | 'users' | 'accounts'>
  readonly credentialServices: Pick<CredentialServices, 'tasks'>
  readonly teamServices: Pick<TeamServices, 'task'>
  readonly history: HistoryServices
  readonly notices: Notices
  readonly links: PeerLinks
  /** Called when another process has taken over this node. */
  readonly superseded: (error: Error) => void
}

/** Creates the tasks of a node and their driver; none is started. */
export function buildTasks(opened: OpenedNode, parts: TaskParts): TaskDriver {
  const { node, live, log, joined, nodeStore } = opened
  const { membership, lease, nodes } = joined
  const { launcher, sessionServices, jobServices, history, superseded } = parts
  const { store, sessionCache, reader, externalClusters } = sessionServices
  const { connected, fallbackNode, jobPlacement, gpuPool, maintenance } = parts.placementServices
  const { users, signOuts, accounts } = parts.signInServices
  const canSee = () => Promise.all(Object.values(connected).map((look) => look()))
  const stopTimeout = () => live.config.sessions.stop_timeout_seconds * 1000
  const idle = { ...sessionServices, node, log, canSee }
  const drained = { ...jobServices, nodes, maintenance, store, sessionCache, log }
  const limits = () => ({
    startTimeout: live.config.sessions.start_timeout_seconds * 1000,
    stopTimeout: stopTimeout(),
  })
  const orphans = new JobOrphans({
    ...jobServices,
    node,
    externalClusters,
    stopTimeout,
    keptFor: () => keptDays(live.config).history * DAY_MS,
    log,
  })
  const sessionTasks = [
    new ReconcileSessions({
      ...sessionServices,
      node,
      cluster: null,
      isOwn: (session) => session.node === node && !externalClusters.has(session.cluster),
      log,
      limits,
      starts: parts.recoveryServices.starts,
      again: (id) => driver.hint('reconcile-sessions', id),
    }),
    ...externalTasks(opened, { ...parts, limits, hint: (task) => driver.hint(task) }),
  ]
  const reconcilers = sessionTasks.filter((task) => task instanceof ReconcileSessions)
  const driver: TaskDriver = new TaskDriver({
    log,
    tasks: [
      ...sessionTasks,
      new ReconcileJobs({
        ...jobServices,
        node,
        steps: new JobSteps({
          ...jobServices,
          externalClusters,
          placement: jobPlacement,
          facts: () => ({
            draining: nodes.get(node)?.draining ?? membership.local.meta.draining,
            startProblem: nodes.get(node)?.startProblem,
            timeLeft: maintenance.timeLeft(node),
            submitAgainWithin: submitAgainWithin(live.config),
            stopTimeout: stopTimeout(),
          }),
          log,
        }),
        orphans,
        gpus: gpuPool,
        limitsOf: (user) => sessionServices.userLimits.of(user),
        log,
        again: () => driver.hint('reconcile-jobs'),
      }),
      new TakeBackJobs({ ...jobServices, node, orphans, reader, reconcilers }),
      new GiveUpSessions({ node, checks: jobServices.checks, store, sessionCache, log }),
      new MarkIdle(idle),
      new StopIdle(idle),
      new StopAtDeadline({ ...drained, jobs: jobServices.store }),
      new ResumeSessions({ ...drained, sessions: parts.sessions, accounts }),
      new ReportUnsavedOutput({ ...sessionServices, node }),
      new WriteActivity(sessionServices),
      new SyncSessionCache({
        readers: [
          reader,
          jobServices.reader,
          nodes,
          users,
          { resync: () => signOuts.refresh() },
          { resync: () => parts.apiTokens.refresh() },
        ],
      }),
      new ReportMissedHints({
        failures: () => opened.database.failures,
        report: () => notify(opened.database, { kind: 'missed', id: node }),
      }),
      new RenewLease({
        membership,
        lease,
        sessionCache,
        processors: availableParallelism(),
        superseded,
      }),
      // Metrics have the names of tasks as a label.
      { name: 'find-stand-in', period: 2000, activate: () => fallbackNode.find() },
      new LoseNodes({
        membership,
        lease,
        nodes,
        sessionCache,
        store: nodeStore,
        sessions: store,
        log,
      }),
      ...parts.recoveryServices.tasks,
      new RescueJobs({ ...jobServices, externalClusters, nodes, placement: jobPlacement, log }),
      new RemoveOutputs({
        ...jobServices,
        node: live.config.jobs.shared ? null : node,
        retention: new PostgresJobRetention(opened),
        days: () => keptDays(live.config),
        log,
      }),
      ...sessionServices.homes.tasks,
      ...parts.signInServices.tasks,
      ...parts.scheduleServices.tasks,
      ...parts.credentialServices.tasks,
      parts.teamServices.task,
      new PublishNodes({ membership, launcher }),
      new LogRejections({ membership, log }),
      parts.links,
      { name: 'prove-hearing', period: 5000, activate: async () => checkHints(opened) },
      new NoteUsage({
        node,
        sessionCache,
        usage: sessionServices.usage,
        unfinished: history.unfinished,
        jobs: () => jobServices.store.unfinished(node),
      }),
      new NoteGpus({ node, cluster: gpuCluster(live.config), launcher, store: nodeStore, nodes }),
      new TakeSample(history),
      history.billRuns,
      new KeepHistory({
        ...history,
        sessions: store,
        removeState: sessionServices.removeState,
        days: () => live.config.jobs.history_days,
      }),
      new PublishNotices(parts),
      ...parts.auditServices.tasks,
    ],
  })
  return driver
}

/**
 * Verifies that this node receives hints. If no node has sent one for a while, this node sends an
 * echo that all nodes receive. For example, a connection pooler may accept LISTEN but never deliver
 * notifications.
 */
function checkHints({ hints, database, node }: OpenedNode): void {
  if (hints.record.silence >= HINT_SILENCE_MS) sendHint(database, { kind: 'echo', id: node })
}

interface ChangeParts {
  readonly sessionServices: SessionServices
  readonly jobServices: JobServices
  readonly sessions: Pick<Sessions, 'withdraw'>
  readonly sessionProxy: Pick<SessionProxy, 'closeSession' | 'closeNode'>
  readonly links: PeerLinks
  readonly tasks: Pick<TaskDriver, 'hint'>
}

/** Reacts to changes of sessions, jobs and nodes: clears caches and triggers tasks. */
export function actOnChanges(opened: OpenedNode, parts: ChangeParts): void {
  onSessions(opened, parts)
  onJobs(opened, parts)
  onNodes(opened, parts)
}

function onSessions({ live, node, joined }: OpenedNode, parts: ChangeParts): void {
  const { sessionServices, sessions, sessionProxy, tasks } = parts
  const { sessionCache, activity, watch, ports, reports, sessionTokens, sharing } = sessionServices
  const { externalClusters } = sessionServices
  const forget = (id: string) => {
    sessionProxy.closeSession(id)
    activity.forget(id)
    watch.forget(id)
    ports.forget(id)
    reports.forget(id)
    sessionTokens.ended(id)
  }
  sessionCache.on('removed', ({ id }) => forget(id))
  live.onChange(() => sessionCache.all().forEach((session) => sharing.check(session)))
  sessionCache.on('changed', (session, before) => {
    sharing.check(session)
    // Connections to the superseded job are no longer valid.
    if (before !== undefined && before.epoch !== session.epoch) forget(session.id)
    const isLost = session.state === 'Lost' && session.node !== node
    // Requests to a suspended session would wait, and take up the browser's connections.
    if (isLost || session.reasonCode === 'suspended') sessionProxy.closeSession(session.id)
    void sessions.withdraw(session).catch(() => undefined)
    if (isFinal(session.state)) forget(session.id)
    // The final measurement is available.
    if (isFinal(session.state) && session.node === node) tasks.hint('note-usage', session.id)
    if (session.node === node) {
      const isExternal = externalClusters.has(session.cluster)
      if (isExternal) tasks.hint(reconcilerOf(session.cluster))
      else tasks.hint(reconcilerOf(null), session.id)
    }
    joined.news.emit('changed')
  })
}

function onJobs({ node }: OpenedNode, { jobServices, tasks }: ChangeParts): void {
  const { unfinished, outputs, watch } = jobServices
  watch.on('ended', ({ webhook }) => {
    if (webhook !== null) tasks.hint('deliver-webhooks')
  })
  unfinished.on('changed', (job, before) => {
    const mayLetStart = isFinalJob(job.state) && unfinished.waiting(job.user) > 0
    if (job.node === node || mayLetStart) tasks.hint('reconcile-jobs')
    // Another node has taken the job over and stores its output.
    if (job.node !== node && before?.node === node) void outputs.ended(job.id)
    if (job.node !== node) return
    if (isFinalJob(job.state)) void outputs.ended(job.id)
    else outputs.follow(job)
  })
}

function onNodes({ node, joined }: OpenedNode, { tasks, links, sessionProxy }: ChangeParts): void {
  links.on('cut', (other) => sessionProxy.closeNode(other))
  const { membership, news, nodes } = joined
  nodes.on('changed', () => {
    // An administrator has started or ended draining this node.
    if (nodes.get(node)?.draining !== membership.local.meta.draining) tasks.hint('renew-lease')
  })
  membership.on('fail', () => tasks.hint('lose-nodes'))
  // The node may have ended between a change and its hint.
  membership.on('fail', () => tasks.hint('read-locations'))
  membership.on('leave', () => nodes.resync())
  news.on('changed', () => tasks.hint('tell-launcher'))
}
