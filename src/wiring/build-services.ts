import { setMaxListeners } from 'node:events'
import { browserRedirects } from '../gateway/request-guard.ts'
import { AnswerTimes } from '../monitoring/metrics/traffic-metrics.ts'
import { PeerReports } from '../nodes/peers/peer-reports.ts'
import { addressOf } from '../supervisor/address.ts'
import { TaskDriver } from '../system/task.ts'
import { actOnChanges } from './act-on-changes.ts'
import { buildControlPlane } from './build-control-plane.ts'
import { buildGateway } from './build-gateway.ts'
import { buildMetrics } from './build-metrics.ts'
import type { OpenedNode } from './joined-cluster.ts'
import { NodeServers } from './servers.ts'
import { buildSharedServices } from './shared-services.ts'
import { wireSubjects } from './wire-subjects.ts'

/** The services of a node. Nothing is started. */
export type NodeServices = ReturnType<typeof buildServices>

/** Creates the services of a node and connects them. */
export function buildServices(opened: OpenedNode) {
  const { live, files, log, joined, peerClient } = opened
  const { config } = live
  const stopping = new AbortController()
  setMaxListeners(0, stopping.signal)
  const superseded = new AbortController()

  const shared = buildSharedServices(opened, {
    hint: (task, subject): void => tasks.hint(task, subject),
    address: (): string => addressOf(config.server.host, servers.port),
    stopping: stopping.signal,
    superseded: (error) => superseded.abort(error),
  })
  const { sessions, sessionServices, jobServices, signInServices, links } = shared
  const subjects = wireSubjects(opened, shared)
  const tasks = new TaskDriver({
    log,
    tasks: subjects.all.flatMap((subject) => subject.tasks ?? []),
  })

  const servers = new NodeServers({ live, log, files, clients: signInServices })
  const peerReports = new PeerReports({
    membership: joined.membership,
    client: peerClient,
    reports: sessionServices.reports,
  })
  const { sessionProxy, webApps, ideFiles } = buildGateway(opened, {
    server: servers.server,
    sessions,
    sessionServices,
    signInServices,
    apiTokens: shared.apiTokens,
    audit: shared.audit,
    peers: shared.peers,
    peerTargets: shared.peerTargets,
  })
  const answerTimes = new AnswerTimes()
  const metrics = buildMetrics(opened, {
    sessionCache: shared.sessionCache,
    runningJobs: shared.runningJobs,
    ticks: subjects.ticks,
    webhookAttempts: subjects.webhookAttempts,
    wrongSecrets: signInServices.wrongSecrets,
    launcher: shared.launcher,
    links,
    tasks,
    traffic: () => ({ answers: answerTimes.all(), webSockets: sessionProxy.webSockets }),
    certificates: () => ({ server: servers.certificate?.pair.cert, peer: files.peerTls?.cert }),
  })
  const control = buildControlPlane(opened, shared, [...subjects.all, metrics])

  actOnChanges(opened, { sessionServices, jobServices, links, sessions, sessionProxy, tasks })
  servers.measureAnswers(answerTimes)
  const answer = control.app.callback()
  servers.connect(
    ideFiles.before((request, response) => void answer(request, response)),
    ideFiles,
    browserRedirects(config, joined),
    webApps,
  )
  return {
    shared,
    control,
    notices: subjects.notices,
    tasks,
    servers,
    peerReports,
    sessionProxy,
    metrics,
    /** Abort it when the node stops. */
    stopping,
    /** Aborted with the reason when another process has taken over this node. */
    superseded: superseded.signal,
  }
}
