import { EventEmitter } from 'node:events'
import { statSync } from 'node:fs'
import { availableParallelism, hostname } from 'node:os'
import { nanoid } from 'nanoid'
import {
  gossipKey,
  type MemberMeta,
  type Membership,
  SingleMembership,
  SwimMembership,
  UdpTransport,
} from '../../cluster/index.ts'
import type { OwnProgram } from '../ides/ide.ts'
import type { ClusterKey } from '../auth/cluster-key.ts'
import { type Config, dataPaths } from '../config.ts'
import type { LiveConfig } from '../config/live-config.ts'
import type { Database } from '../database/connect.ts'
import type { HintListener } from '../database/hints.ts'
import type { Log } from '../log.ts'
import { checkCluster, checkOthers, JoinError, type OwnFacts } from '../nodes/node-checks.ts'
import { type ClusterRow, type NodeStore, PROTOCOL } from '../nodes/cluster-node.ts'
import {
  resolveHost,
  chooseGossipAddress,
  interfaceAddresses,
  ownUrl,
  withPort,
} from '../nodes/own-addresses.ts'
import { KnownNodes, seedsOf } from '../nodes/known-nodes.ts'
import { NodeLease } from '../nodes/node-lease.ts'
import { serverMemory } from '../system/linux/memory-shares.ts'
import { gossipFallback } from '../nodes/peers/gossip-fallback.ts'
import type { PeerClient } from '../nodes/peers/peer-client.ts'
import { replaceServer } from '../nodes/recovery/replace-server.ts'
import type { SealedHops } from '../nodes/peers/sealed-hops.ts'
import { checkOwnUrl } from '../gateway/certificate-pair.ts'
import { closeToOthers } from '../system/files/secret-access.ts'
import { logGossip } from '../nodes/gossip-events.ts'
import type { NodeFiles } from './files.ts'
import { clustersOfType } from '../config/launcher-clusters.ts'
import { serverBoot } from '../system/linux/server-boot.ts'

interface JoinDeps {
  readonly config: Config
  readonly files: NodeFiles
  readonly version: string
  readonly store: NodeStore
  readonly peerClient: PeerClient
  /** Creates or updates the schema. */
  readonly migrate: () => Promise<void>
  /** False while this node gets no hints from the database. */
  readonly listening: () => boolean
  /** Returns the local address of the database connection, if known. */
  readonly toDatabase: () => Promise<string | undefined>
  /** Returns the addresses to which each responding node resolves this host's name. */
  readonly resolvedByPeers: (nodes: KnownNodes) => Promise<readonly (readonly string[])[]>
  /** Ends the work of the server that has had a name. */
  readonly declareDead: (name: string) => Promise<unknown>
  readonly log: Log
}

/**
 * This node as a member of its cluster: its row in the nodes table, its lease and its gossip
 * membership.
 */
interface JoinedNode {
  readonly membership: Membership
  readonly nodes: KnownNodes
  readonly lease: NodeLease
  /** The IP address at which other nodes reach this one; undefined unless it is on an interface other than loopback. */
  readonly address: string | undefined
  /** Emits `changed` when a node may have changed. */
  readonly news: EventEmitter<{ changed: [] }>
  /** Publishes the node's addresses with the actual port, and starts gossip. Throws BindError. */
  appear(port: number): Promise<void>
  /** Announces the shutdown, so that this node gets no new sessions. */
  startLeaving(): void
  /**
   * Leaves the cluster normally: the name is free at once, and other nodes do not wait for this
   * one. `idleMs` is the time for which the node has waited for its sessions to stop.
   */
  leave(idleMs?: number): Promise<void>
}

export interface NodeProcess {
  readonly live: LiveConfig
  readonly files: NodeFiles
  readonly log: Log
  readonly version: string
  /** Folder of the built pages. */
  readonly webDirectory: string
  /** The program that the command `atelier` runs in sessions. */
  readonly program: OwnProgram
}

/** A node that has opened its database and joined its cluster, and does not serve requests yet. */
export interface OpenedNode extends NodeProcess {
  /** The name of this node. */
  readonly node: string
  readonly clusterKey: ClusterKey
  readonly database: Database
  readonly hints: HintListener
  readonly nodeStore: NodeStore
  readonly hops: SealedHops
  readonly peerClient: PeerClient
  readonly joined: JoinedNode
}

/**
 * Registers this node in the cluster of the database. Throws JoinError, or another Error with a
 * message for administrators, if the node does not match the cluster, and DATABASE_UNAVAILABLE.
 */
export async function joinCluster(deps: JoinDeps): Promise<JoinedNode> {
  const { config, files, version, store, log } = deps
  const { node: name, installation } = files
  const enabled = config.cluster.enabled
  const cluster = await checkedCluster(deps)
  const nodes = new KnownNodes({ store })
  await nodes.readAll()
  const url = enabled ? await findOwnUrl(deps, nodes) : plainUrl(config)
  const bootId = nanoid()
  const place = enabled ? await gossipPlaceOf(config, url) : undefined
  const isReplaceable = clustersOfType(config, 'local').length === 0
  const boot = enabled && !isReplaceable ? serverBoot() : undefined
  const interfaces = enabled ? interfaceAddresses() : []
  let currentUrl = url
  const lease = new NodeLease({
    store,
    listening: deps.listening,
    rejoin: () => rejoin(deps, cluster),
    log,
    node: {
      name,
      bootId,
      version,
      url,
      installation,
      gossipAddress: place === undefined ? null : '',
      lease: config.cluster.lease_seconds * 1000,
      capacity: { processors: availableParallelism(), memoryBytes: serverMemory() },
      isReplaceable,
      serverBoot: boot,
      // systemd creates this folder at its start. In a container, the uptime is that of the host.
      bootedAt: statSync('/run/systemd/system', { throwIfNoEntry: false })?.ctimeMs,
    },
  })
  const meta: MemberMeta = { version, sessions: 0, load: 0, draining: false }
  const membership =
    place === undefined
      ? new SingleMembership({ name, bootId, startedAt: Date.now(), url, meta })
      : new SwimMembership({
          name,
          bootId,
          url: () => currentUrl,
          meta,
          transport: new UdpTransport({ ip: place.bind, port: config.gossip.port }),
          tcp: gossipFallback(deps.peerClient),
          advertise: { ip: place.advertise },
          keys: files.gossipKeys ?? [gossipKey(files.clusterKey.derive('gossip'))],
          label: cluster.id,
          seeds: () => seedsOf(config, nodes.all(), name),
        })
  logGossip(membership, log)
  const news = newsOf(membership, nodes)
  await replaceServer({ name, installation, serverBoot: boot }, { ...deps, interfaces })
  await lease.take()
  try {
    // Check again, because two nodes that join at the same time may have missed each other.
    checkOthers(ownFacts(deps), await store.all())
  } catch (error) {
    await lease.release()
    throw error
  }
  return {
    news,
    membership,
    nodes,
    lease,
    address: interfaces.find((ip) => ip === place?.advertise),
    async appear(port) {
      currentUrl = withPort(url, port)
      await membership.join()
      lease.moved(currentUrl, place === undefined ? null : membership.local.address)
      await lease.renew()
      await nodes.readAll()
      log.info({ url: currentUrl, gossip: membership.local.address }, 'joined the cluster')
    },
    startLeaving: () => membership.startLeaving(),
    async leave(idleMs) {
      await nodes.stop()
      await lease.release(idleMs)
      await membership.leave()
    },
  }
}

function newsOf(membership: Membership, nodes: KnownNodes): EventEmitter<{ changed: [] }> {
  const news = new EventEmitter<{ changed: [] }>()
  news.setMaxListeners(0)
  const changed = () => void news.emit('changed')
  for (const event of ['join', 'restart', 'leave', 'fail'] as const) membership.on(event, changed)
  // Ignore changes of the load, which are frequent and are read separately.
  membership.on('update', (member, before) => {
    const isDrained = member.meta.draining !== before.meta.draining
    if (member.state !== before.state || isDrained) changed()
  })
  nodes.on('changed', changed)
  return news
}

async function checkedCluster(deps: JoinDeps): Promise<ClusterRow> {
  const { store } = deps
  const own = ownFacts(deps)
  const askedAt = Date.now()
  const cluster = await store.cluster(own)
  checkCluster(own, cluster, { askedAt, answeredAt: Date.now() })
  checkOthers(own, await store.all())
  return cluster
}

/** Creates the schema and the row of the cluster again, if the database has lost them while this node runs. */
async function rejoin(deps: JoinDeps, { id }: ClusterRow): Promise<void> {
  await deps.migrate()
  const cluster = await deps.store.cluster({ ...ownFacts(deps), id })
  // The id is part of every gossip message.
  if (cluster.id === id) return
  throw new JoinError(
    'Another node has set up a new cluster in the database, so this one stops. It joins that cluster at its next start.',
  )
}

function ownFacts({ config, files }: JoinDeps): OwnFacts {
  const { clusterKey: keyFile } = dataPaths(config)
  return {
    name: files.node,
    keyFingerprint: files.clusterKey.fingerprint,
    keyFile,
    closeKeyFile: closeToOthers(keyFile, config.node.user),
    protocol: PROTOCOL,
    enabled: config.cluster.enabled,
  }
}

async function findOwnUrl(deps: JoinDeps, nodes: KnownNodes): Promise<string> {
  const { config, log } = deps
  const host = hostname()
  const { url, why } = ownUrl({
    configured: config.node.url,
    host: config.server.host,
    port: config.peer.port ?? config.server.port,
    scheme: schemeOf(config),
    hostname: host,
    interfaces: interfaceAddresses(),
    resolved: [await resolveHost(host), ...(await deps.resolvedByPeers(nodes))],
    toDatabase: await deps.toDatabase(),
  })
  if (config.peer.port === undefined) checkOwnUrl(url, deps.files.certificate)
  log.info({ url, why }, 'determined the URL for other nodes')
  return url
}

/** Returns the scheme that other nodes use to reach this one. */
function schemeOf({ peer, server }: Config): 'http' | 'https' {
  return peer.port === undefined && server.certificate_file === undefined ? 'http' : 'https'
}

function plainUrl(config: Config): string {
  const { server } = config
  const host = ['0.0.0.0', '::'].includes(server.host) ? hostname() : server.host
  return `${schemeOf(config)}://${host.includes(':') ? `[${host}]` : host}:${server.port}`
}

async function gossipPlaceOf(config: Config, url: string) {
  return chooseGossipAddress({
    configured: config.gossip.host,
    reached: await resolveHost(new URL(url).hostname),
    interfaces: interfaceAddresses(true),
  })
}
