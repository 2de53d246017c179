import type { Member } from '../../cluster/index.ts'
import { AtelierError, errorMessage } from '../errors.ts'
import type { ImageWork, SiteImages } from '../images/site-images.ts'
import type { Log } from '../log.ts'
import { ownCommand } from '../system/own-command.ts'
import { Tally } from '../system/tally.ts'
import { allNodesFull, NodeFull } from './capacity.ts'
import {
  type GpuPool,
  gpusInUse,
  type GpuRequest,
  type GpuWork,
  nodesWithGpus,
} from './gpu-pool.ts'
import type { PlacementProgram } from './placement-program.ts'
import {
  place,
  type PlacementInput,
  type PlacementStrategy,
  takesSessions,
} from './placement-strategies.ts'
import { isFinal, type SessionState } from './session-state.ts'

/**
 * Whether a node can start work. A demoted node comes after all others. On trial, it competes with them for one session
 * at a time. An unhealthy node starts nothing.
 */
export interface PlacementHealth {
  readonly state: 'healthy' | 'on-trial' | 'demoted' | 'unhealthy'
  readonly reason: string | null
}

/** The request for a node. */
interface PlacementRequest extends Omit<PlacementInput, 'nodeLimit'> {
  /** A node to use only if no other node accepts the session. */
  readonly last?: string
  /** The nodes that the work leaves or has failed on. Unhealthy nodes are of no use then. */
  readonly except?: readonly string[]
  /** The session or job, which may need GPUs or an image. */
  readonly work?: GpuRequest & ImageWork
  /** True for a job, which can wait on a node whose GPUs are in use. */
  readonly mayWait?: boolean
  /** True if a node with a deadline is of no use. */
  readonly onlyOpen?: boolean
}

interface PlacementDeps {
  readonly members: () => readonly Member[]
  /** All sessions that this node knows, which is more current than the members' own figures. */
  readonly sessions: () => readonly PlacedWork[]
  /** Returns the draining nodes that take what no other node accepts, best first. With `mayWait`, all that have a deadline. */
  readonly lastResorts?: (mayWait: boolean) => readonly string[]
  /** Without it, all nodes are healthy. */
  readonly health?: (node: string) => PlacementHealth
  readonly gpus?: Pick<GpuPool, 'requiredGpus' | 'rooms'>
  readonly images?: Pick<SiteImages, 'isReadyOn'>
  readonly strategy: PlacementStrategy
  readonly nodeLimit?: () => number | undefined
  /** If set, this program chooses first. The strategy is the fallback if the program fails. */
  readonly program?: Pick<PlacementProgram, 'choose'> | undefined
  /**
   * If set, checks whether a chosen node responds, because gossip needs seconds to detect a
   * failed node.
   */
  readonly isReachable?: (member: Member) => Promise<boolean>
  readonly log: Log
}

/**
 * Decides which node gets a new session. Healthy nodes that are alive and not draining are candidates, else one with a
 * deadline, else those that are demoted.
 */
export class Placement {
  /** How often no node had room, by reason. */
  readonly refusals = new Tally(['full', 'gpus', 'closed'] as const)
  readonly #deps: PlacementDeps
  readonly #placing = new Set<GpuWork>()

  constructor(deps: PlacementDeps) {
    this.#deps = deps
  }

  /**
   * Chooses a node and calls `put` to write the session there. If the node does not respond, or
   * `put` throws NO_NODE because the node is now draining, or `NodeFull`, another node is chosen.
   * When none is left, it throws NO_NODE, LIMIT_REACHED if one was full, or GPUS_IN_USE. The session counts
   * towards its node until `put` returns, so that simultaneous starts spread out; `put` must make
   * the row known before.
   */
  async place<T>(request: PlacementRequest, put: (node: string) => Promise<T>): Promise<T> {
    const refused = new Set(request.except)
    let hasFull = false
    for (;;) {
      const placing = await this.#choose(request, refused)
      if (placing === undefined) {
        const error = hasFull ? allNodesFull() : this.#refusal(request, refused)
        // A failed start looks for a second node, but was not short of room.
        if (request.except === undefined)
          this.refusals.add(hasFull ? 'full' : error.code === 'GPUS_IN_USE' ? 'gpus' : 'closed')
        throw error
      }
      try {
        if (await this.#isReachable(placing.node)) return await put(placing.node)
        refused.add(placing.node)
      } catch (error) {
        if (error instanceof NodeFull) hasFull = true
        else if (!(error instanceof AtelierError) || error.code !== 'NO_NODE') throw error
        refused.add(placing.node)
      } finally {
        this.#placing.delete(placing)
      }
    }
  }

  /**
   * Calls `put` to write the session on the named node, even if that node is draining. Throws
   * NODE_NOT_FOUND if the node is not online, NO_NODE if it does not respond, is stopping or is unhealthy, and GPUS_IN_USE.
   */
  async placeOn<T>(
    node: string,
    put: (node: string) => Promise<T>,
    { work = {} }: Pick<PlacementRequest, 'work'> = {},
  ): Promise<T> {
    const member = this.#deps.members().find(({ name }) => name === node)
    if (member === undefined) throw notOnline(node)
    if (work.cluster == null && this.#isUnhealthy(member)) throw this.#cannotStart(node)
    if (this.#withGpus([member], { work }).length === 0) {
      throw gpusInUse(work.options?.gpus ?? 0, `The node ${node} does not have`)
    }
    const placing = { ...work, node, waits: false }
    this.#placing.add(placing)
    try {
      if (member.state === 'leaving' || !(await this.#isReachable(node))) throw notReady(node)
      return await put(node)
    } catch (error) {
      if (error instanceof AtelierError && error.code === 'NO_NODE') throw notReady(node)
      throw error
    } finally {
      this.#placing.delete(placing)
    }
  }

  // Count the choice immediately, before another request can choose.
  async #choose(
    request: PlacementRequest,
    refused: ReadonlySet<string>,
  ): Promise<GpuWork | undefined> {
    const named = await this.#askProgram(request, refused)
    // The nodes may have changed while the program was running.
    const candidates = this.#candidates(request, refused)
    const isThere = candidates.some(({ name }) => name === named)
    const node = isThere ? named : this.#byStrategy(request, candidates)
    if (node === undefined) return undefined
    const placing = { ...request.work, node, waits: request.mayWait === true }
    this.#placing.add(placing)
    return placing
  }

  async #isReachable(node: string): Promise<boolean> {
    const member = this.#deps.members().find(({ name }) => name === node)
    if (member === undefined) return false
    // An unhealthy node never reports that it is ready.
    return (
      this.#deps.isReachable === undefined ||
      this.#isUnhealthy(member) ||
      this.#deps.isReachable(member)
    )
  }

  async #askProgram(
    request: PlacementRequest,
    refused: ReadonlySet<string>,
  ): Promise<string | undefined> {
    if (this.#deps.program === undefined) return undefined
    const candidates = this.#candidates(request, refused)
    if (candidates.length === 0) return undefined
    try {
      return await this.#deps.program.choose(request.user, candidates)
    } catch (error) {
      this.#deps.log.warn(
        { problem: errorMessage(error), strategy: this.#deps.strategy },
        'placement.program did not choose a node; using the configured strategy',
      )
      return undefined
    }
  }

  #byStrategy(request: PlacementRequest, candidates: readonly Member[]): string | undefined {
    const placing = [...this.#placing].map(({ node }) => node)
    const members = withFresherFigures(candidates, this.#deps.sessions(), placing, Date.now())
    const nodeLimit = this.#deps.nodeLimit?.()
    return place(this.#deps.strategy, members, { ...request, nodeLimit })?.name
  }

  #candidates(request: PlacementRequest, refused: ReadonlySet<string>): readonly Member[] {
    const [open, closing] = [this.#open(request, refused), this.#closing(request, refused)]
    const bestOf = (isFit: (member: Member) => boolean) => {
      const fit = this.#withGpus(open.filter(isFit), request)
      return fit.length > 0 ? fit : this.#withGpus(closing.filter(isFit), request).slice(0, 1)
    }
    const all =
      this.#tiers(request)
        .map(bestOf)
        .find((members) => members.length > 0) ?? []
    const preferred = all.filter(({ name }) => name !== request.last)
    return this.#preferImage(preferred.length > 0 ? preferred : all, request)
  }

  /** A new node is empty, so it would get the work that must then wait for its download. */
  #preferImage(members: readonly Member[], { work = {} }: PlacementRequest): readonly Member[] {
    const ready = members.filter(({ name }) => this.#deps.images?.isReadyOn(name, work))
    return ready.length > 0 ? ready : members
  }

  /** Returns the conditions that the standing of a node may meet, best first. */
  #tiers(request: PlacementRequest): readonly ((member: Member) => boolean)[] {
    const { mayWait = false, except, work } = request
    const isLocalSession = !mayWait && work?.cluster == null
    const isMove = except !== undefined
    // Only work that still has its second try can be a trial.
    const isTrial = isLocalSession && !isMove
    const isTrusted = ({ name }: Member) => {
      const state = this.#deps.health?.(name).state ?? 'healthy'
      return state === 'healthy' || (state === 'on-trial' && isTrial && !this.#isStarting(name))
    }
    const canStart = (member: Member) => !this.#isUnhealthy(member)
    // A job waits on an unhealthy node, and work on an external cluster may not need what the node lacks.
    return isLocalSession || isMove ? [isTrusted, canStart] : [isTrusted, canStart, () => true]
  }

  #isUnhealthy({ name }: Member): boolean {
    return this.#deps.health?.(name).state === 'unhealthy'
  }

  #isStarting(name: string): boolean {
    const starting = this.#deps.sessions().filter(({ state }) => state === 'Starting')
    return [...starting, ...this.#placing].some(({ node }) => node === name)
  }

  #open(request: PlacementRequest, refused: ReadonlySet<string>): readonly Member[] {
    // Gossip spreads a drain later than the database does.
    const closing = this.#deps.lastResorts?.(true) ?? []
    return this.#able(refused).filter((each) => takesSessions(each) && !closing.includes(each.name))
  }

  /** Returns the nodes with a deadline that accept the work, best first, as if they were not draining. */
  #closing(request: PlacementRequest, refused: ReadonlySet<string>): readonly Member[] {
    const names = request.onlyOpen ? [] : (this.#deps.lastResorts?.(request.mayWait === true) ?? [])
    const able = this.#able(refused)
    return names
      .flatMap((name) => able.filter((each) => each.name === name && each.state === 'alive'))
      .map((each) => ({ ...each, meta: { ...each.meta, draining: false } }))
  }

  #able(refused: ReadonlySet<string>): readonly Member[] {
    return this.#deps.members().filter(({ name }) => !refused.has(name))
  }

  #withGpus(
    members: readonly Member[],
    { work = {}, mayWait = false, seed }: Partial<PlacementRequest>,
  ): readonly Member[] {
    const { gpus } = this.#deps
    const wanted = gpus?.requiredGpus(work) ?? 0
    if (gpus === undefined || wanted === 0) return members
    return nodesWithGpus(members, gpus.rooms([...this.#placing], seed), { wanted, mayWait })
  }

  /** Returns the error if no node is a candidate. */
  #refusal(request: PlacementRequest, refused: ReadonlySet<string>): AtelierError {
    const open = [...this.#open(request, refused), ...this.#closing(request, refused)]
    const wanted = this.#deps.gpus?.requiredGpus(request.work ?? {}) ?? 0
    if (wanted > 0 && open.some((each) => !this.#isUnhealthy(each))) return gpusInUse(wanted)
    return open[0] ? this.#cannotStart(open[0].name) : new AtelierError('NO_NODE')
  }

  #cannotStart(node: string): AtelierError {
    const reason = this.#deps.health?.(node).reason ?? ''
    const message = `The server ${node} cannot start sessions. ${reason} Please tell an administrator.`
    return new AtelierError('NO_NODE', message)
  }
}

function notOnline(node: string): AtelierError {
  const message = `The node ${node} is not online. To list the nodes, run: ${ownCommand('node list')}`
  return new AtelierError('NODE_NOT_FOUND', message)
}

function notReady(node: string): AtelierError {
  const message = `The node ${node} cannot accept a session: it retires, does not respond, is stopping, or has no Launcher or database.`
  return new AtelierError('NO_NODE', message)
}

/** The time constant of a load average of one minute, in ms. */
const LOAD_AVERAGE_MS = 60_000

/**
 * Expected load of a starting session, per processor of its node. A start keeps about one processor
 * busy for a while. Gossip does not transmit the number of processors, so this assumes four.
 */
export const LOAD_OF_START = 1 / 4

/** A session or job as placement counts it: its node and its state. */
export interface PlacedWork {
  readonly node: string
  readonly state: SessionState
  readonly stateAt: Date
}

/**
 * Updates the members' own figures with the sessions that this node knows and with those in
 * `placing` that have no row yet. A one-minute load average hardly shows recent starts, so the
 * missing load is added; otherwise an idle member would get every session of a burst.
 */
export function withFresherFigures(
  members: readonly Member[],
  sessions: readonly PlacedWork[],
  placing: Iterable<string>,
  now: number,
): readonly Member[] {
  const sessionsOf = new Map<string, number>()
  const unseenLoad = new Map<string, number>()
  const add = (node: string, load: number) => {
    sessionsOf.set(node, (sessionsOf.get(node) ?? 0) + 1)
    unseenLoad.set(node, (unseenLoad.get(node) ?? 0) + load)
  }
  for (const session of sessions) {
    if (!isFinal(session.state)) add(session.node, unseenShare(session, now))
  }
  for (const node of placing) add(node, 1)
  return members.map((member) => {
    const load = member.meta.load + LOAD_OF_START * (unseenLoad.get(member.name) ?? 0)
    return { ...member, meta: { ...member.meta, sessions: sessionsOf.get(member.name) ?? 0, load } }
  })
}

/**
 * Returns the share of a session's load that the load average does not show yet: 1 at the start,
 * almost 0 after minutes.
 */
function unseenShare({ state, stateAt }: PlacedWork, now: number): number {
  if (state === 'Starting') return 1
  // The database sets the times of rows, and its clock may be ahead.
  const age = Math.max(0, now - stateAt.getTime())
  return state === 'Active' ? Math.exp(-age / LOAD_AVERAGE_MS) : 0
}
