import type { GpuReport } from '../launcher/gpu-report.ts'

/**
 * The version of the protocol between nodes: gossip, forwarded requests, and the meaning of the
 * tables. Nodes with different versions do not form a cluster.
 */
export const PROTOCOL = 1

/**
 * What this node can do within the protocol. Raise it for a feature that must wait until other nodes have it, and compare
 * their `protocolLevel`.
 *
 * - 0: the releases that record no level
 * - 4: release 0.5.0
 * - 5: sweeps, steps and retries
 * - 6: publications
 */
export const PROTOCOL_LEVEL = 6

export const GROUPS_LEVEL = 5
export const PUBLICATIONS_LEVEL = 6

/** The lowest level beside which this node runs. `tooOldError` names its release. */
export const MIN_PROTOCOL_LEVEL = 4

/**
 * Above this difference in ms, a running node warns about its clock, because it could soon not
 * start again.
 */
export const NOTABLE_CLOCK_DIFFERENCE_MS = 5000

/** For how many ms a node must have stopped renewing its lease before another boot of its installation gets its name. */
export const EARLIER_BOOT_SILENCE_MS = 10_000

/** When a drain stops the sessions and jobs that are left, and what their owners are told. */
export interface Deadline {
  readonly at: Date
  readonly reason: string | null
}

/** A change of a deadline. A missing field keeps its value, and null removes it. */
export interface DeadlineChange {
  readonly deadline?: Date | null | undefined
  readonly reason?: string | null | undefined
  /** The change applies only to a node with this `drainVersion`. */
  readonly seenVersion?: number | undefined
}

/** A row of the nodes table. Its times are from the database's clock. */
export interface NodeRow {
  /** Unique in the cluster, and stable across restarts. */
  readonly name: string
  /** Identifies the data directory of the node. */
  readonly installation: string
  /** Changes with each start. */
  readonly bootId: string
  /** The URL at which other nodes reach it. */
  readonly url: string
  /** Its gossip address; null without gossip. */
  readonly gossipAddress: string | null
  readonly version: string
  /** The `PROTOCOL_LEVEL` of its last start. */
  readonly protocolLevel: number
  /** Increases by one whenever the node starts or is marked as lost. */
  readonly epoch: number
  /** True while the node is draining: it keeps its sessions and gets no new ones. */
  readonly draining: boolean
  /** Increases with each drain, retirement and undrain; missing before the first. */
  readonly drainVersion?: number
  /** The deadline of its drain. Until then, it gets the work that no other node accepts. */
  readonly deadline?: Deadline
  /** True if it drains to leave for good. It then accepts no work at all, even with a deadline. */
  readonly isRetiring?: true
  /** When the retiring node was found empty. */
  readonly retiredAt?: Date
  /** The last maintenance or orderly reboot of its server that is over. */
  readonly maintained?: { readonly from: Date; readonly until: Date }
  /** When a node with this name first joined. */
  readonly joinedAt: Date
  readonly startedAt: Date
  /** When it last renewed its lease. */
  readonly renewedAt: Date
  readonly leaseUntil: Date
  /** True if its lease was valid when the row was read, by the database's clock. */
  readonly leased: boolean
  /** The database's time when the row was read. */
  readonly now: Date
  /** When it shut down normally; null while it runs, or if it failed. */
  readonly leftAt: Date | null
  /** When other nodes marked it as lost; null if they did not, or if it has returned. */
  readonly lostAt: Date | null
  /** Duration of its last lease renewal in ms. */
  readonly databaseMs: number | null
  /** False while it gets no hints from the database. */
  readonly listening: boolean | null
  /** By how many ms its clock is ahead of the database's; negative if it is behind. */
  readonly clockAheadMs: number | null
  /** The GPUs of its server; missing if its Launcher assigns none. */
  readonly gpus?: GpuReport
  /** The memory of its server; missing if it does not report it. */
  readonly memory?: { readonly totalBytes: number; readonly availableBytes: number }
  /** The processors and the memory of its server; missing if it does not report them. */
  readonly size?: { readonly cpus: number; readonly memoryBytes: number }
  /** Why its server cannot start work, as a sentence; missing if its checks pass. */
  readonly startProblem?: string
  /** When failed starts last put it behind all other nodes; missing if a start has succeeded since. */
  readonly demotedAt?: Date
  /** When its lost server was declared dead or fenced. */
  readonly deadAt?: Date
  /** Why its lost server was not fenced, as a sentence. */
  readonly fenceProblem?: string
}

/** False for a dead or retired node, whose absence is no fault. */
export function isExpected({ deadAt, retiredAt }: Pick<NodeRow, 'deadAt' | 'retiredAt'>): boolean {
  return deadAt === undefined && retiredAt === undefined
}

/** Returns a node that may still get work and lacks this level. */
export function findOlderNode(nodes: readonly NodeRow[], level: number): NodeRow | undefined {
  return nodes.find((row) => row.protocolLevel < level && isExpected(row) && row.lostAt === null)
}

export const NODE_STATES = [
  /** The node responds. */
  'alive',
  /** The node has missed probes, and may still prove that it is alive. */
  'suspect',
  /** The node is shutting down normally. */
  'leaving',
  /** The node does not respond. Its sessions may still be running. */
  'failed',
  /** The node does not respond, its lease has expired, and its sessions are marked as lost. */
  'lost',
  /** The node shut down normally. */
  'offline',
] as const

export type NodeState = (typeof NODE_STATES)[number]

/** A node as administrators see it: its row, its gossip state and its work. */
export interface NodeView extends NodeRow {
  readonly state: NodeState
  /** True for the node that responds to the request. */
  readonly self: boolean
  /** Number of sessions that run on it and have not ended; those on external clusters do not. */
  readonly sessions: number
  /**
   * Number of Workbench jobs that run on it and have not ended. They end if the server shuts down.
   */
  readonly jobs: number
  /** Load average of one minute per processor; null if unknown. */
  readonly load: number | null
  /** Gossip round-trip time from the responding node, in ms; null if unknown. */
  readonly roundTripMs: number | null
  /** The running nodes that cannot connect to it, or to which it cannot connect, sorted by name. */
  readonly unreachable: readonly string[]
}

/** Identifies the cluster of a database. */
export interface ClusterRow {
  readonly id: string
  readonly keyFingerprint: string
  readonly protocol: number
  /** The database's time when the row was read. */
  readonly now: Date
}

export type NewNode = Pick<
  NodeRow,
  'name' | 'installation' | 'bootId' | 'url' | 'gossipAddress' | 'version'
> & {
  /** Duration of its lease without renewal, in ms. */
  readonly lease: number
  /** When its server booted, in ms since 1970; missing if that is unknown. */
  readonly bootedAt?: number | undefined
  /** Identifies the current boot of its server or container; missing if that is unknown or does not matter. */
  readonly serverBoot?: string | undefined
  /** What its server has. */
  readonly capacity?: { readonly processors: number; readonly memoryBytes: number }
  /** True if its server runs no sessions or jobs itself, as in a pod. A successor with its name can then destroy nothing. */
  readonly isReplaceable?: boolean
}

/** The data that a node sends with each lease renewal. Its addresses may have changed. */
export type Renewal = Pick<NewNode, 'name' | 'bootId' | 'lease'> &
  Partial<Pick<NodeRow, 'url' | 'gossipAddress' | 'databaseMs' | 'listening' | 'clockAheadMs'>> & {
    readonly availableMemoryBytes?: number
  }

/** A run of a session whose start has failed. */
export interface FailedRun {
  /** Its id in the history. */
  readonly id: string
  readonly user: string
  /** True if its user's own files can be the cause. Then it demotes a node only together with a run of another user. */
  readonly ranUserCode: boolean
}

/** Stores the nodes. Every method throws DATABASE_UNAVAILABLE if the database does not respond. */
export interface NodeStore {
  /** Returns the cluster of this database. The first node creates the row, with a new id unless it names one. */
  cluster(
    own: Pick<ClusterRow, 'keyFingerprint' | 'protocol'> & { readonly id?: string },
  ): Promise<ClusterRow>
  /** Deletes the identity of the cluster, unless a node is online; false if one is. */
  resetCluster(): Promise<boolean>
  /** Returns all nodes, sorted by name. It also reads the schemas of all earlier releases. */
  all(): Promise<readonly NodeRow[]>
  /**
   * Registers a node name with a lease; undefined if another installation uses it. The same
   * installation, or any other after the lease has expired, gets the next epoch. An installation
   * that was refused while the holder ran stays refused, unless the holder is declared dead.
   */
  register(node: NewNode): Promise<NodeRow | undefined>
  /**
   * Returns the row of the name if another installation had it during another boot, has no lease, and has not run since
   * this one was refused.
   */
  predecessor(
    node: Pick<NewNode, 'name' | 'installation' | 'serverBoot'>,
  ): Promise<NodeRow | undefined>
  /** Renews the lease; undefined if the row was removed or taken over by another process. */
  renew(renewal: Renewal): Promise<NodeRow | undefined>
  /** Writes the GPUs of a node. With `isNews`, all nodes read them at once. */
  noteGpus(name: string, gpus: GpuReport | undefined, isNews: boolean): Promise<void>
  /** Writes why the server of a node cannot start work, or null. That explains its failed runs, so they do not count. */
  noteStartProblem(name: string, problem: string | null): Promise<void>
  /** Notes a run that failed on this node and then started elsewhere. Returns true if the node is demoted now. */
  noteFailedRun(name: string, run: FailedRun): Promise<boolean>
  /** Forgets the failed runs of a node, which ends its demotion. */
  clearFailedRuns(name: string): Promise<void>
  /** Marks a node as lost and its server as dead; undefined if its lease is valid, or if there is no such node. */
  markDead(name: string): Promise<NodeRow | undefined>
  /** Returns true for only one caller in `everyMs`, and only while the node is still lost with this epoch. */
  claimFencing(node: Pick<NodeRow, 'name' | 'epoch'>, everyMs: number): Promise<boolean>
  noteFenceProblem(name: string, problem: string): Promise<void>
  /** Ends the lease normally. `idleMs` is the time for which the node has already taken no work. */
  release(node: Pick<NodeRow, 'name' | 'bootId'>, idleMs?: number): Promise<void>
  /**
   * Marks a node with an expired lease as lost. Compare-and-set by epoch ensures that only one node
   * does so.
   */
  lose(node: Pick<NodeRow, 'name' | 'epoch'>): Promise<NodeRow | undefined>
  /** Starts or ends draining a node; undefined if there is no such node. */
  setDraining(
    name: string,
    draining: boolean,
    change?: DeadlineChange,
  ): Promise<NodeRow | undefined>
  /** Drains a node for good, until an undrain; undefined if there is no such node. */
  retire(name: string, change?: DeadlineChange): Promise<NodeRow | undefined>
  /** Marks a retiring node as retired; undefined while work runs on it. Jobs on the `shared` clusters do not count. */
  markRetired(name: string, shared: readonly string[]): Promise<NodeRow | undefined>
  /** Removes a node that is still lost with this epoch; false if it is not, or if a session or job of it has not ended. */
  forget(node: Pick<NodeRow, 'name' | 'epoch'>): Promise<boolean>
  /** Removes a node whose lease has ended; false if it has not, or if there is no such node. */
  remove(name: string): Promise<boolean>
}
