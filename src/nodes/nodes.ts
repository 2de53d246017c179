import type { EventEmitter } from 'node:events'
import { setTimeout as delay } from 'node:timers/promises'
import type { Member, Membership } from '../../cluster/index.ts'
import { AtelierError } from '../errors.ts'
import type { RunningJobs } from '../jobs/running-jobs.ts'
import type { WorkbenchJob } from '../jobs/workbench-job.ts'
import type { ExternalClusters } from '../launcher/external-clusters.ts'
import type { SessionCache } from '../sessions/session-cache.ts'
import { type Session } from '../sessions/session.ts'
import { isFinal } from '../placement/session-state.ts'
import {
  type DeadlineChange,
  type NodeRow,
  type NodeState,
  type NodeStore,
  type NodeView,
} from './cluster-node.ts'
import type { FindAddressUser } from './recovery/address-user.ts'
import type { DeadServers } from './recovery/dead-servers.ts'
import { ownCommand } from '../system/own-command.ts'

interface NodesDeps {
  readonly store: NodeStore
  readonly membership: Membership
  readonly sessionCache: SessionCache
  readonly jobs: Pick<RunningJobs, 'all'>
  readonly externalClusters: Pick<ExternalClusters, 'isShared'>
  readonly deadServers: Pick<DeadServers, 'declare'>
  readonly findAddressUser: FindAddressUser
  /** Returns the node through which all users connect; undefined behind a load balancer. */
  readonly entrance: () => string | undefined
}

export class Nodes {
  readonly #deps: NodesDeps

  constructor(deps: NodesDeps) {
    this.#deps = deps
  }

  /** Returns all nodes, sorted by name. Throws DATABASE_UNAVAILABLE. */
  async listNodes(): Promise<readonly NodeView[]> {
    return (await this.#deps.store.all()).map((row) => this.#view(row))
  }

  /**
   * Returns the sessions of all users on a node, oldest first. Throws NODE_NOT_FOUND for an unknown
   * node without sessions.
   */
  async sessionsOf(name: string): Promise<readonly Session[]> {
    const sessions = this.#deps.sessionCache
      .all()
      .filter(({ node }) => node === name)
      .sort((a, b) => a.createdAt.getTime() - b.createdAt.getTime() || (a.id < b.id ? -1 : 1))
    if (sessions.length === 0) await this.#find(name)
    return sessions
  }

  /** Returns the jobs that have begun on a node and end with its server. */
  jobsOf(name: string): readonly WorkbenchJob[] {
    const { jobs, externalClusters } = this.#deps
    return jobs.all().filter(({ node, cluster, submittedAt }) => {
      return node === name && !externalClusters.isShared(cluster) && submittedAt !== null
    })
  }

  /** Drains a node: it keeps its sessions until its deadline, if it has one. Throws NODE_NOT_FOUND. */
  async drainNode(name: string, change?: DeadlineChange): Promise<NodeView> {
    return this.#setDraining(name, true, change)
  }

  /** Drains a node for good: it accepts no work, and retires once it is empty. Throws NODE_NOT_FOUND and CANNOT_RETIRE. */
  async retireNode(name: string, change?: DeadlineChange): Promise<NodeView> {
    const { store, entrance } = this.#deps
    if (name === entrance()) {
      const message = `All users connect through ${name}. Name another node in routing.node first.`
      throw new AtelierError('CANNOT_RETIRE', message)
    }
    return this.#view((await store.retire(name, change)) ?? (await this.#refuseChanged(name)))
  }

  /** Ends the drain or retirement: the node gets new sessions again. Throws NODE_NOT_FOUND. */
  async undrainNode(name: string, seenVersion?: number): Promise<NodeView> {
    return this.#setDraining(name, false, { seenVersion })
  }

  /** Throws STATE_CHANGED if a node has started again since the start that an administrator saw. */
  async requireStart(name: string, seenStart: string | undefined): Promise<void> {
    if (seenStart === undefined) return
    if ((await this.#find(name)).startedAt.getTime() === Date.parse(seenStart)) return
    const message = `${name} has started again since you saw it, so nothing was done.`
    throw new AtelierError('STATE_CHANGED', message)
  }

  /** Ends the work of a server that is off, so that its sessions start again. Throws NODE_NOT_FOUND and NODE_ONLINE. */
  async declareNodeDead(name: string, { force = false } = {}): Promise<NodeView> {
    if (!force && !this.#responds(name) && (await this.#mayStillWork(name))) {
      const message = `A server still answers at the address of ${name}, so its sessions and jobs may be running. Start its node, or switch the server off. If that is another server, or to give them up, run: ${ownCommand(`node declare-dead ${name} --force`)}`
      throw new AtelierError('NODE_ONLINE', message)
    }
    const dead = this.#responds(name) ? undefined : await this.#deps.deadServers.declare(name)
    if (dead !== undefined) return this.#view(dead)
    const { leaseUntil, now } = await this.#find(name)
    const seconds = Math.max(1, Math.ceil((leaseUntil.getTime() - now.getTime()) / 1000))
    const message = this.#responds(name)
      ? `The node ${name} still responds, so its server is not dead. To move its sessions, drain it with a deadline.`
      : `The node ${name} has reached the database recently. If its server is off, try again in ${seconds} s.`
    throw new AtelierError('NODE_ONLINE', message)
  }

  /**
   * Removes a node that is permanently offline, and declares its server dead unless that still answers. Throws
   * NODE_NOT_FOUND, and NODE_ONLINE while its lease is valid.
   */
  async removeNode(name: string): Promise<void> {
    const isOff = !this.#responds(name) && !(await this.#mayStillWork(name))
    if (isOff) await this.#deps.deadServers.declare(name)
    if (await this.#deps.store.remove(name)) return
    await this.#find(name)
    throw new AtelierError('NODE_ONLINE')
  }

  /** True if a node has sessions or jobs, and a server answers at its address that is no other node. */
  async #mayStillWork(name: string): Promise<boolean> {
    const node = this.#view(await this.#find(name))
    if (node.sessions + node.jobs === 0) return false
    const { answers, successor } = await this.#deps.findAddressUser(node)
    return answers && successor === undefined
  }

  #responds(name: string): boolean {
    return (this.#deps.membership.get(name)?.state ?? 'failed') !== 'failed'
  }

  async #setDraining(name: string, draining: boolean, change?: DeadlineChange): Promise<NodeView> {
    const row = await this.#deps.store.setDraining(name, draining, change)
    return this.#view(row ?? (await this.#refuseChanged(name)))
  }

  /** Throws NODE_NOT_FOUND, or else STATE_CHANGED. */
  async #refuseChanged(name: string): Promise<never> {
    await this.#find(name)
    const message = `The drain of ${name} was changed after you saw it, so nothing was done. Check the node and try again.`
    throw new AtelierError('STATE_CHANGED', message)
  }

  async #find(name: string): Promise<NodeRow> {
    const row = (await this.#deps.store.all()).find((each) => each.name === name)
    if (row === undefined) throw new AtelierError('NODE_NOT_FOUND')
    return row
  }

  #view(row: NodeRow): NodeView {
    const member = this.#deps.membership.get(row.name)
    const sessions = this.#deps.sessionCache.all().filter(({ node, cluster, state }) => {
      return node === row.name && cluster === null && !isFinal(state)
    })
    // The database has found a retired node empty, while the copies in memory may lag.
    const isRetired = row.retiredAt !== undefined
    return {
      ...row,
      state: nodeState(row, member),
      self: row.name === this.#deps.membership.local.name,
      sessions: isRetired ? 0 : sessions.length,
      jobs: isRetired ? 0 : this.jobsOf(row.name).length,
      load: member?.meta.load ?? null,
      roundTripMs: this.#deps.membership.roundTrip(row.name) ?? null,
      unreachable: cutFrom(row.name, this.#deps.membership.members()),
    }
  }
}

/**
 * Returns the running members that cannot connect to this one, or to which it cannot connect. One
 * side may not have noticed, or only one direction may be blocked.
 */
function cutFrom(
  name: string,
  members: readonly Pick<Member, 'name' | 'state' | 'meta'>[],
): readonly string[] {
  const running = members.filter(({ state }) => state !== 'failed')
  const own = running.find((member) => member.name === name)
  if (own === undefined) return []
  return running
    .filter(
      (other) =>
        other.meta.unreachable?.includes(name) || own.meta.unreachable?.includes(other.name),
    )
    .map((other) => other.name)
}

/**
 * Determines the state of a node from its row and its gossip state. Only the row shows that a node
 * has shut down.
 */
export function nodeState(
  row: Pick<NodeRow, 'leased' | 'leftAt' | 'lostAt' | 'bootId'>,
  member: Pick<Member, 'state'> | undefined,
): NodeState {
  if (member !== undefined && member.state !== 'failed') return member.state
  if (row.leftAt !== null) return 'offline'
  if (row.lostAt !== null) return 'lost'
  return 'failed'
}

/** Emits `changed`, possibly often, when a node or the assignment of sessions may have changed. */
export type NodeNews = Pick<EventEmitter<{ changed: [] }>, 'on' | 'off'>

/** The current nodes, or the error that prevents reading them. */
export type NodesUpdate = { readonly nodes: readonly NodeView[] } | { readonly problem: unknown }

const EVERY_MS = 2000
const GATHER_MS = 200

/**
 * Publishes the state of the nodes: at once, within 200 ms after a change, and every 2 s. All
 * listeners share one read, and nothing is read without listeners.
 */
export class NodeWatch {
  readonly #deps
  readonly #listeners = new Set<(update: NodesUpdate) => void>()
  #reading: AbortController | undefined
  #last: NodesUpdate | undefined

  constructor(deps: { nodes: { listNodes(): Promise<readonly NodeView[]> }; news: NodeNews }) {
    this.#deps = deps
  }

  /** Calls `listener` until the returned function is called. */
  listen(listener: (update: NodesUpdate) => void): () => void {
    this.#listeners.add(listener)
    if (this.#last !== undefined) listener(this.#last)
    if (this.#reading === undefined) {
      this.#reading = new AbortController()
      void this.#read(this.#reading.signal)
    }
    return () => this.#leave(listener)
  }

  #leave(listener: (update: NodesUpdate) => void): void {
    this.#listeners.delete(listener)
    if (this.#listeners.size > 0) return
    this.#reading?.abort()
    this.#reading = undefined
    this.#last = undefined
  }

  async #read(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const change = new Change(this.#deps.news)
      const update = await this.#deps.nodes.listNodes().then(
        (nodes) => ({ nodes }),
        (problem: unknown) => ({ problem }),
      )
      if (!signal.aborted) this.#publish(update)
      await delay(GATHER_MS, undefined, { ref: false })
      if (!signal.aborted) await change.within(EVERY_MS - GATHER_MS)
      change.end()
    }
  }

  #publish(update: NodesUpdate): void {
    this.#last = update
    for (const listener of this.#listeners) listener(update)
  }
}

/** Detects the first change after its construction. */
class Change {
  readonly #news: NodeNews
  #happened = false
  #wake = (): void => undefined

  constructor(news: NodeNews) {
    this.#news = news
    news.on('changed', this.#onChange)
  }

  /** Resolves when a change has happened, or after `ms`. */
  async within(ms: number): Promise<void> {
    await new Promise<void>((resolve) => {
      const timer = setTimeout(resolve, ms).unref()
      this.#wake = () => {
        clearTimeout(timer)
        resolve()
      }
      if (this.#happened) this.#wake()
    })
  }

  end(): void {
    this.#news.off('changed', this.#onChange)
  }

  readonly #onChange = (): void => {
    this.#happened = true
    this.#wake()
  }
}
