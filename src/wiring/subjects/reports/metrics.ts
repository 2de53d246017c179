import { X509Certificate } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import type Router from '@koa/router'
import { metricsApp, metricsRoutes } from '../../../api/nodes/metrics.ts'
import { dataPaths } from '../../../config.ts'
import type { DeliveryQueue } from '../../../deliveries/delivery-queue.ts'
import { createHttpServer } from '../../../gateway/http-server.ts'
import type { InheritedSocket } from '../../../gateway/inherited-socket.ts'
import { closeServer, listen, listenOnHandle } from '../../../gateway/listen.ts'
import type { SessionProxy } from '../../../gateway/proxy/session-proxy.ts'
import { JobCounts } from '../../../jobs/job-counts.ts'
import type { RunSchedules } from '../../../jobs/schedules/run-schedules.ts'
import type { ExternalClusters } from '../../../launcher/external-clusters.ts'
import type { LauncherClusters } from '../../../launcher/service/launcher.ts'
import { BUILD_METRICS } from '../../../monitoring/metrics/build-metrics.ts'
import { CLUSTER_METRICS } from '../../../monitoring/metrics/cluster-metrics.ts'
import { DATABASE_METRICS } from '../../../monitoring/metrics/database-metrics.ts'
import { JOB_METRICS } from '../../../monitoring/metrics/job-metrics.ts'
import {
  LAUNCHER_METRICS,
  type LauncherSource,
} from '../../../monitoring/metrics/launcher-metrics.ts'
import { metricsUrl } from '../../../monitoring/metrics/metrics-url.ts'
import { ROOM_METRICS } from '../../../monitoring/metrics/room-metrics.ts'
import { Scrape } from '../../../monitoring/metrics/scrape.ts'
import { SESSION_METRICS } from '../../../monitoring/metrics/session-metrics.ts'
import { scrapeTargets } from '../../../monitoring/metrics/targets.ts'
import { ResponseTimes, TRAFFIC_METRICS } from '../../../monitoring/metrics/traffic-metrics.ts'
import { UPKEEP_METRICS, type UpkeepSource } from '../../../monitoring/metrics/upkeep-metrics.ts'
import { isExpected } from '../../../nodes/cluster-node.ts'
import { countAlarms } from '../../../nodes/gossip-events.ts'
import { healthOf } from '../../../nodes/health/node-health.ts'
import { nodeState } from '../../../nodes/nodes.ts'
import type { PeerLinks } from '../../../nodes/peers/peer-links.ts'
import { willResume } from '../../../sessions/maintenance-stops.ts'
import { SessionStarts } from '../../../sessions/session-reports.ts'
import { isFinal } from '../../../placement/session-state.ts'
import { FreeSpace } from '../../../system/files/free-space.ts'
import type { OpenedNode } from '../../joined-cluster.ts'
import type { NodeServers } from '../../servers.ts'
import type { NodeControls } from '../../subject.ts'
import type { PlacementSubject } from '../work/placement.ts'
import type { SignInSubject } from '../access/sign-in.ts'
import type { WorkSubject } from '../work/work.ts'

/** How long a scrape waits for the Launcher, in ms. Prometheus waits 10 s in total. */
const LAUNCHER_LIMIT_MS = 2000
const CLOSE_GRACE_MS = 1000

interface MetricsDeps {
  readonly work: WorkSubject
  readonly placement: PlacementSubject
  readonly externalClusters: Pick<ExternalClusters, 'isShared'>
  readonly ticks: RunSchedules['ticks']
  readonly webhookAttempts: DeliveryQueue['attempts']
  readonly mailDelaySeconds: () => number
  readonly wrongSecrets: SignInSubject['wrongSecrets']
  readonly launcher: Pick<LauncherClusters, 'status' | 'metrics'>
  readonly links: Pick<PeerLinks, 'unreachable'>
  readonly taskRecords: NodeControls['taskRecords']
  readonly servers: NodeServers
  readonly sessionProxy: SessionProxy
}

/** The metrics of a node, and their separate server. */
export function wireMetrics(opened: OpenedNode, deps: MetricsDeps) {
  const { live, log } = opened
  const { membership } = opened.joined
  const scrape = scrapeOf(opened, deps)
  const targets = () => scrapeTargets(membership.members())
  const metricsToken = () => live.config.metrics.token
  const { host, port: ownPort } = live.config.metrics
  /** Serves only the metrics, for Prometheus. */
  const server = ownPort === undefined ? undefined : createHttpServer()
  const answer = metricsApp({ scrape, scrapeTargets: targets, metricsToken, log }).callback()
  server?.on('request', (request, response) => void answer(request, response))

  async function listenAt(inherited: InheritedSocket | undefined): Promise<number | undefined> {
    if (server === undefined || ownPort === undefined) return undefined
    if (inherited !== undefined) return (await listenOnHandle(server, inherited)).port
    return (await listen(server, host, ownPort, 'metrics.port')).port
  }

  return {
    openRoutes: (router: Router) =>
      metricsRoutes(router, { scrape, scrapeTargets: targets, metricsToken }, { isOpen: false }),
    /**
     * Starts the separate metrics server, if configured, on an inherited socket if there is one.
     * Publishes the metrics URL to other nodes. `port` is the node's own port. Throws
     * PortTakenError.
     */
    async listen(
      port: number,
      { metrics }: { readonly metrics?: InheritedSocket | undefined },
    ): Promise<void> {
      const metricsPort = await listenAt(metrics)
      const publishUrl = () => {
        const { url: nodeUrl } = membership.local
        const url = metricsUrl(live.config, { nodeUrl, port, metricsPort })
        membership.updateMeta({ metricsUrl: url })
        return url
      }
      // Adding or removing the token changes the address that Prometheus can use.
      live.onChange(publishUrl)
      if (publishUrl() !== undefined || metricsPort === undefined) return
      log.warn(
        { 'metrics.host': live.config.metrics.host },
        'metrics.port is reachable only from this server, so /cluster/targets omits this node. Set metrics.host to an address that Prometheus can reach',
      )
    },
    /** Waits for current scrapes and closes the server. */
    async close(): Promise<void> {
      if (server?.listening) await closeServer(server, CLOSE_GRACE_MS)
    },
  }
}

function scrapeOf(opened: OpenedNode, deps: MetricsDeps): Scrape {
  const { node, live, files, joined, database, hints } = opened
  const { launcher, servers, sessionProxy } = deps
  const { sessionCache, runningJobs: unfinished } = deps.work
  const { membership, nodes, lease } = joined
  const alarms = countAlarms(membership)
  const responseTimes = new ResponseTimes()
  servers.measureResponses(responseTimes)
  const starts = new SessionStarts({ node, sessionCache })
  const jobs = new JobCounts({ node, unfinished })
  const data = live.config.data.directory
  const { jobOutput } = dataPaths(live.config)
  const space = new FreeSpace({ data, 'job-output': jobOutput })
  const isOwn = (each: { readonly node: string }) => each.node === node
  return new Scrape()
    .add(SESSION_METRICS, () => ({
      sessions: sessionCache.all().filter((each) => isOwn(each) && !isFinal(each.state)),
      starts,
      now: Date.now(),
    }))
    .add(TRAFFIC_METRICS, () => ({
      responses: responseTimes.all(),
      webSockets: sessionProxy.webSockets,
    }))
    .add(CLUSTER_METRICS, () => ({
      nodes: nodes.all().map((row) => ({
        name: row.name,
        state: nodeState(row, membership.get(row.name)),
        isExpected: isExpected(row),
        health: healthOf(row),
        lostSessions: sessionCache
          .all()
          .filter((each) => each.state === 'Lost' && each.node === row.name).length,
      })),
      members: membership.members(),
      unreachable: deps.links.unreachable,
      roundTrip: (name) => membership.roundTrip(name),
      datagrams: membership.counts(),
      suspicions: alarms.suspicions,
      failures: alarms.failures,
    }))
    .add(ROOM_METRICS, () => roomNow(opened, deps))
    .add(DATABASE_METRICS, () => ({
      database,
      writeRefusal: deps.placement.writes.refusal,
      hints,
      leaseHeld: lease.heldFor(),
      clockAhead: lease.clockAheadMs,
    }))
    .add(LAUNCHER_METRICS, () => launcherNow(launcher))
    .add(JOB_METRICS, () => ({
      unfinished: unfinished.all().filter(isOwn),
      ended: jobs.ended.counts,
      ticks: deps.ticks.counts,
      webhookAttempts: deps.webhookAttempts.counts,
      mailDelaySeconds: deps.mailDelaySeconds(),
    }))
    .add(UPKEEP_METRICS, () => ({
      tasks: deps.taskRecords(),
      spaces: space.look(),
      certificates: endsOf({ server: servers.certificate?.pair.cert, peer: files.peerTls?.cert }),
      wrongSecrets: deps.wrongSecrets.counts,
    }))
    .add(BUILD_METRICS, () => opened)
}

function roomNow({ live, joined }: OpenedNode, { work, placement, externalClusters }: MetricsDeps) {
  const { gpuPool, sessionPlacement } = placement
  const open = placement.openNodes()
  const sessions = work.sessionCache.all().filter(({ cluster }) => cluster === null)
  const jobs = work.runningJobs.all().filter(({ cluster }) => !externalClusters.isShared(cluster))
  const unsubmitted = jobs.filter(({ submittedAt }) => submittedAt === null)
  const { free, mostFree } = gpuPool.supply()
  return {
    open: open.map((name) => ({
      sessions: sessions.filter(({ node, state }) => node === name && !isFinal(state)).length,
      jobs: jobs.filter(({ node }) => node === name).length,
      availableBytes: joined.nodes.get(name)?.memory?.availableBytes,
    })),
    nodeLimit: live.config.sessions.node_limit,
    freeGpus: free,
    waiting: {
      session: sessions.filter((session) => isFinal(session.state) && willResume(session)).length,
      job: unsubmitted.filter(
        (job) => !open.includes(job.node) || gpuPool.requiredGpus(job) > mostFree,
      ).length,
    },
    refusals: sessionPlacement.refusals.counts,
  }
}

/** Returns when these certificates in PEM expire. */
function endsOf(
  certificates: Readonly<Record<string, string | undefined>>,
): UpkeepSource['certificates'] {
  const ends = Object.entries(certificates).flatMap(([name, pem]) =>
    pem === undefined ? [] : [[name, Date.parse(new X509Certificate(pem).validTo)] as const],
  )
  return Object.fromEntries(ends)
}

async function launcherNow(launcher: MetricsDeps['launcher']): Promise<LauncherSource> {
  const asked = Promise.all([launcher.status(), launcher.metrics()]).then(
    ([status, metrics]) => ({ status, metrics }),
    () => undefined,
  )
  return Promise.race([asked, delay(LAUNCHER_LIMIT_MS, undefined, { ref: false })])
}
