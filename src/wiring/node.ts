import type { SendHandle } from 'node:child_process'
import { existsSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import type { Membership } from '../../cluster/index.ts'
import { singleUser } from '../config/session-users.ts'
import type { Config } from '../config.ts'
import { awaitDatabase } from '../database/await-database.ts'
import { HintListener } from '../database/hints.ts'
import { migrate } from '../database/migrate.ts'
import { PostgresNodeStore } from '../database/stores/nodes/node-store.ts'
import { SIGN_IN_LINK_MS } from '../database/stores/auth/sign-in-links.ts'
import type { InheritedSocket } from '../gateway/inherited-socket.ts'
import { workbenchId } from '../jobs/reconcile/job-runs.ts'
import { isExpected } from '../nodes/cluster-node.ts'
import { PeerClient, resolvedByPeers } from '../nodes/peers/peer-client.ts'
import { SealedHops } from '../nodes/peers/sealed-hops.ts'
import { refuseTooOldNodes } from '../nodes/too-old-nodes.ts'
import { follow } from '../launcher/service/live-stream.ts'
import { sessionOf } from '../sessions/session-runs.ts'
import { reconcilerOf } from '../sessions/reconcile-sessions.ts'
import { WriteActivity } from '../sessions/idle/activity.ts'
import { ownCommand } from '../system/own-command.ts'
import { joinCluster, type NodeProcess, type OpenedNode } from './joined-cluster.ts'
import type { UnavailableServer } from './unavailable-server.ts'
import { type WiredNode, wireNode } from './wire-node.ts'
import { wireDeadServers } from './subjects/cluster/recovery.ts'
import { wireWork } from './subjects/work/work.ts'
import type { Subjects } from './wire-subjects.ts'
import { nameService } from '../system/accounts/accounts.ts'
import { lookupShells } from '../system/accounts/lookup-shells.ts'
import { SHUTDOWN_FILE, stopAtShutdown } from '../nodes/maintenance/stop-at-shutdown.ts'
import { formatCount } from '../system/formats/format-count.ts'

const STOP_GRACE_MS = 10_000
/** The time that the node asks of systemd, again and again, while its sessions stop. */
const SHUTDOWN_STEP_MS = 60_000

/**
 * Maximum duration of a migration, longer than even the largest tables need. Without this
 * announcement, systemd would end a start that exceeds its timeout.
 */
const MIGRATION_MS = 3_600_000
/** The time that the node asks of systemd for the rest of its start, after it has waited for other nodes. */
const START_AFTER_WAIT_MS = 90_000

export interface NodeOptions extends NodeProcess {
  /** True for the first node of `atelier start`, which creates a sign-in link. */
  readonly withSignInLink: boolean
  /**
   * The listening socket, if another process holds it open: a handle, or `{fd}` for an inherited
   * descriptor.
   */
  readonly listener?: Promise<object>
  /** Inherited sockets for the redirect, the metrics and other nodes. */
  readonly sockets: {
    readonly redirect: InheritedSocket | undefined
    readonly metrics: InheritedSocket | undefined
    readonly peer?: InheritedSocket | undefined
  }
  /** Responds on the inherited sockets until the node listens. */
  readonly unavailable: Pick<UnavailableServer, 'open' | 'close'>
  readonly signal: AbortSignal
  /**
   * Called with a sentence about what the start or stop is waiting for, and with the maximum duration if it
   * may be long.
   */
  readonly onWait?: (what: string, options?: { readonly atMostMs: number }) => void
}

export interface RunningNode {
  readonly port: number
  /** The handle of the listening socket, for a process that will hold it open. */
  readonly handle: SendHandle | undefined
  /** Returns the current state as a sentence for administrators. */
  status(): string
  /** The token of the one-time sign-in link, if requested. */
  readonly signInToken: string | undefined
  /** Aborted with the reason when the node must stop: another process has taken it over, or its address has changed. */
  readonly failed: AbortSignal
  /** Waits up to 10 s for requests in progress and closes everything. Sessions keep running, unless the server shuts down. */
  stop(): Promise<void>
}

/**
 * Opens the database, joins the cluster and starts to serve. Waits if the database does not respond
 * yet. If the configuration, key, schema, cluster or port prevents serving, throws after cleaning
 * up.
 */
export async function startNode(options: NodeOptions): Promise<RunningNode> {
  const { live, log, signal, version, files } = options
  const { config } = live
  const { node, clusterKey } = files
  nameService.run = lookupShells()
  const user = singleUser(config)
  const source = () => requireDatabase(live.config)
  const onWait = (reason: string) => {
    void options.unavailable.open()
    options.onWait?.(`Waiting for the database: ${reason}`)
  }
  const database = await awaitDatabase({
    source,
    applicationName: 'atelier node',
    log,
    signal,
    onWait,
  })
  const hops = new SealedHops({ key: clusterKey.derive('peer hops'), node })
  const peerClient = new PeerClient({ hops, trust: files.peerTrust })
  const hints = new HintListener({ config: database.config, log, isOut: () => database.isOut })
  database.onMove((config) => hints.moveTo(config))
  let url = source()
  live.onChange(() => {
    if (source() === url) return
    url = source()
    database.useCredentials(url)
    hints.useConfig(database.config)
  })
  const nodeStore = new PostgresNodeStore({ database })
  try {
    await refuseTooOldNodes({
      own: { name: node, installation: files.installation },
      store: nodeStore,
      signal,
      onWait(nodes, atMostMs) {
        void options.unavailable.open()
        log.info({ nodes }, 'waiting to see whether nodes of an old release still run')
        options.onWait?.(`Waiting to see whether these old nodes still run: ${nodes.join(', ')}.`, {
          atMostMs: atMostMs + START_AFTER_WAIT_MS,
        })
      },
    })
    const onWork = () =>
      options.onWait?.('Updating the database schema.', { atMostMs: MIGRATION_MS })
    await migrate({ database, log, onWork })
    const joined = await joinCluster({
      config,
      files,
      version,
      store: nodeStore,
      migrate: () => migrate({ database, log }),
      listening: () => hints.listening,
      toDatabase: () => database.clientAddress(),
      peerClient,
      resolvedByPeers: (known) => resolvedByPeers(known.all(), node, peerClient),
      declareDead(name) {
        const work = wireWork({ live, database, clusterKey, log })
        return wireDeadServers({ live, nodeStore }, work).declare(name)
      },
      log,
    })
    const opened: OpenedNode = {
      live,
      files,
      log,
      version,
      webDirectory: options.webDirectory,
      program: options.program,
      node,
      clusterKey,
      database,
      hints,
      nodeStore,
      hops,
      peerClient,
      joined,
    }
    return await serve(opened, { ...options, user }).catch(async (error: unknown) => {
      await joined.leave()
      throw error
    })
  } catch (error) {
    await database.close()
    await peerClient.close()
    throw error
  }
}

type ServeOptions = NodeOptions & { readonly user: string | undefined }

/** Starts the services. If that fails, stops accepting requests and throws the error. */
async function serve(opened: OpenedNode, options: ServeOptions): Promise<RunningNode> {
  const wired = wireNode(opened)
  const { servers, metrics } = wired.subjects
  return startServices(opened, wired, options).catch(async (error: unknown) => {
    await Promise.all([servers.close(0), metrics.close()])
    throw error
  })
}

/** Starts the services in order. Throws if the node cannot listen. */
async function startServices(
  opened: OpenedNode,
  wired: WiredNode,
  options: ServeOptions,
): Promise<RunningNode> {
  const { log, node, version, hints, joined } = opened
  const { subjects, tasks, stopping, failed } = wired
  const { servers, work, signIn, launcher, externalClusters } = subjects
  subjects.auditSpool.load()
  await subjects.gateway.sessionProxy.start()
  await subjects.peerSubject.apiForwarder.start()
  await signIn.signOuts.readAll()
  await signIn.readUsers()
  await work.sessionReader.readAll()
  await work.jobReader.readAll()
  void options.unavailable.close()
  const port = await servers.listen(options.listener, options.sockets)
  await joined.appear(port)
  await subjects.metrics.listen(port, options.sockets)
  const runSchedules = () => tasks.hint('run-schedules')
  hints.listen({
    session: work.sessionReader,
    job: work.jobReader,
    schedule: { changed: runSchedules, resync: runSchedules },
    token: subjects.apiTokens,
    'sign-out': signIn.signOuts,
    user: signIn.users,
    node: joined.nodes,
    notice: subjects.notices,
    publication: subjects.publications,
    readers: { changed: () => subjects.publications.resync(), resync: () => undefined },
    jobs: { changed: () => work.jobReader.resync(), resync: () => undefined },
    missed: { changed: () => tasks.hint('read-locations'), resync: () => undefined },
  })
  subjects.sessionSubject.usage.start()
  subjects.peerReports.start()
  tasks.start()
  const following = [
    follow(
      (until) => launcher.watch(until),
      (job) => {
        const session = sessionOf(job)
        if (session !== undefined) tasks.hint('reconcile-sessions', session)
      },
      stopping.signal,
    ),
    follow(
      (until) => launcher.watchAll(until),
      (job) => {
        if (workbenchId(job) !== undefined) tasks.hint('reconcile-jobs')
        else if (externalClusters.has(job.cluster)) tasks.hint(reconcilerOf(job.cluster))
      },
      stopping.signal,
    ),
  ]
  const { user, withSignInLink } = options
  const signInToken =
    withSignInLink && user !== undefined
      ? await signIn.signInLinks.create(user, SIGN_IN_LINK_MS)
      : undefined
  if (signInToken !== undefined) {
    const details = { validSeconds: SIGN_IN_LINK_MS / 1000 }
    subjects.audit.record({ action: 'sign-in.link-created', user, details })
  }
  log.info({ port, node, version }, 'the node serves')
  options.signal.throwIfAborted()
  const { membership, nodes } = joined
  // Gossip remembers a failed member for a day.
  const members = () =>
    membership.members().filter(({ name }) => {
      const row = nodes.get(name)
      return name === node || (row !== undefined && isExpected(row))
    })
  return {
    port,
    handle: servers.handle,
    status: () => nodeStatus({ local: membership.local, members: members() }, port),
    signInToken,
    failed,
    stop: () => stop(opened, wired, following, options),
  }
}

/** Stops the sessions if the whole server shuts down. Returns how many ms that took. */
async function stopSessions(
  { node, log }: OpenedNode,
  { work, placement }: Subjects,
  options: Pick<NodeOptions, 'onWait'>,
): Promise<number> {
  if (!existsSync(SHUTDOWN_FILE)) return 0
  const beganAt = performance.now()
  const onWait = (sessions: number) =>
    options.onWait?.(`Waiting for ${formatCount(sessions, 'session')} to stop.`, {
      atMostMs: SHUTDOWN_STEP_MS,
    })
  await stopAtShutdown({
    node,
    store: work.sessionStore,
    sessionCache: work.sessionCache,
    needs: placement.connected,
    onWait,
    log,
  })
  return performance.now() - beganAt
}

/** Stops the services of a node in order. */
async function stop(
  opened: OpenedNode,
  wired: WiredNode,
  following: readonly Promise<void>[],
  options: Pick<NodeOptions, 'onWait'>,
): Promise<void> {
  const { live, log, joined, hints, database, peerClient } = opened
  const { subjects, tasks, stopping } = wired
  const { work, signIn } = subjects
  joined.startLeaving()
  const waitedMs = await stopSessions(opened, subjects, options)
  const { config } = live
  const { stop_delay_seconds: seconds } = config.server
  if (seconds > 0) {
    log.info({ seconds }, 'the node stops soon and still accepts connections')
    await delay(seconds * 1000)
  }
  stopping.abort()
  const closed = subjects.servers.close(STOP_GRACE_MS)
  await subjects.gateway.sessionProxy.stop(STOP_GRACE_MS)
  await closed
  await subjects.peerSubject.apiForwarder.stop()
  await subjects.homes.fileServers.stop()
  await subjects.peerSubject.peerTargets.destroy()
  await tasks.stop()
  if (!database.isOut) await subjects.audit.stop()
  await subjects.metrics.close()
  await subjects.jobSubject.outputs.stop()
  await Promise.all(following)
  await subjects.peerReports.stop()
  await subjects.sessionSubject.usage.stop()
  await work.sessionReader.stop()
  await work.jobReader.stop()
  await hints.close()
  await subjects.publications.stop()
  await signIn.signOuts.stop()
  await signIn.users.stop()
  await joined.leave(waitedMs)
  const { activity, watch } = subjects.sessionSubject
  await new WriteActivity({ store: work.sessionStore, activity, watch })
    .run()
    .catch(() => undefined)
  await subjects.launcher.close()
  await database.close()
  await peerClient.close()
}

function requireDatabase({ database }: Config): string {
  if (database.url !== undefined) return database.url
  throw new Error(
    `database.url is not set. Only "${ownCommand('start')}" includes its own database.`,
  )
}

/**
 * Describes a running node for `systemctl status`: its port, its sessions and unreachable nodes.
 */
export function nodeStatus(
  { local, members }: { local: Membership['local']; members: ReturnType<Membership['members']> },
  port: number,
): string {
  const { sessions, draining } = local.meta
  const held = sessions === 1 ? '1 session' : `${sessions} sessions`
  const missing = members.filter(({ state }) => state === 'failed').map(({ name }) => name)
  const parts = [
    `Serving on port ${port} with ${held}`,
    ...(draining ? ['draining: gets no new sessions'] : []),
    ...(members.length > 1 ? [`${members.length} nodes`] : []),
    ...(missing.length > 0 ? [`unreachable: ${missing.join(', ')}`] : []),
  ]
  return `${parts.join('; ')}.`
}
