import { AtelierError } from '../errors.ts'
import type { GpuReport } from '../launcher/gpu-report.ts'
import { formatCount } from '../system/formats/format-count.ts'
import type { ResourceOptions } from './resource-options.ts'
import { type GpuClaim, type GpuPlan, planGpus } from './gpu-plan.ts'

/** A session or job, as far as its GPUs are concerned. */
export interface GpuRequest {
  readonly cluster?: string | null | undefined
  readonly options?: ResourceOptions | null | undefined
}

/** A session or job that has not ended. A job `waits` until it is submitted to the Launcher. */
export type GpuWork = GpuRequest & Omit<GpuClaim, 'gpus'>

export interface GpuRoom {
  readonly total: number
  /** Those that are left for new work after the waiting jobs; none while the node cannot read its GPUs. */
  readonly free: number
}

export interface GpuSupply {
  readonly total: number
  readonly free: number
  /** The most that are free on one node, because a session or job runs on only one. */
  readonly mostFree: number
}

interface GpuPoolDeps {
  readonly nodes: () => readonly { readonly name: string; readonly gpus?: GpuReport }[]
  /** Returns the names of the nodes that accept work. */
  readonly open: () => readonly string[]
  /** Returns the work of all nodes, with waiting jobs in the order of their submission. */
  readonly work: () => readonly GpuWork[]
  /** The names of the Launcher cluster that assigns the nodes' GPUs, with null if it is the default one. */
  readonly clusters: readonly (string | null)[]
  /** Returns how many GPUs a user may have at a time; undefined for any number. */
  readonly totalOf?: (user: string) => Promise<number | undefined>
}

/**
 * Counts the GPUs of all nodes from the rows in memory. Two nodes may count the same GPU as free. The plugin then
 * refuses the second submission, which waits.
 */
export class GpuPool {
  readonly #deps: GpuPoolDeps
  /** The limits of the users with waiting jobs, as `targets` has last read them. */
  #totals = new Map<string | undefined, number | undefined>()

  constructor(deps: GpuPoolDeps) {
    this.#deps = deps
  }

  /** Returns the most GPUs that a node has for this cluster. */
  maxGpus(cluster: string | null): number {
    if (!this.#deps.clusters.includes(cluster)) return 0
    return Math.max(0, ...this.#deps.nodes().map(({ gpus }) => gpus?.devices.length ?? 0))
  }

  /** Returns how many GPUs of a node the work needs. It is 0 if no node has so many, so that the plugin refuses it. */
  requiredGpus({ cluster = null, options }: GpuRequest): number {
    const gpus = options?.gpus ?? 0
    return gpus > 0 && gpus <= this.maxGpus(cluster) ? gpus : 0
  }

  /** Returns the GPUs by node. `placing` is work that has no row yet. Those that the waiting `job` gets count as free. */
  rooms(placing: readonly GpuWork[] = [], job = ''): ReadonlyMap<string, GpuRoom> {
    const claims = this.#claims(placing)
    const { free, targets } = this.#plan(claims)
    const own = claims.find(({ id }) => id === job)?.gpus ?? 0
    const freeAt = (node: string) => (free.get(node) ?? 0) + (targets.get(job) === node ? own : 0)
    return new Map(
      this.#deps
        .nodes()
        .map(({ name, gpus }) => [name, { total: gpus?.devices.length ?? 0, free: freeAt(name) }]),
    )
  }

  supply(): GpuSupply {
    const rooms = this.rooms()
    const open = this.#deps.open().flatMap((name) => rooms.get(name) ?? [])
    return {
      total: open.reduce((sum, { total }) => sum + total, 0),
      free: open.reduce((sum, { free }) => sum + free, 0),
      mostFree: Math.max(0, ...open.map(({ free }) => free)),
    }
  }

  /** Returns the node on which each waiting job can start now, by its id. */
  async targets(): Promise<GpuPlan['targets']> {
    const users = new Set(this.#claims().flatMap(({ user, waits }) => (waits ? (user ?? []) : [])))
    // A user whose limits are unknown gets nothing for now, and holds up nobody.
    const totals = [...users].map(
      async (user) => [user, await this.#deps.totalOf?.(user).catch(() => 0)] as const,
    )
    this.#totals = new Map(await Promise.all(totals))
    return this.#plan(this.#claims()).targets
  }

  /** Returns how many GPUs of the nodes a user has, apart from those of the session `except`. */
  heldBy(user: string, except?: string): number {
    const own = this.#claims().filter(
      (each) => each.user === user && !each.waits && each.id !== except,
    )
    return own.reduce((sum, { gpus }) => sum + gpus, 0)
  }

  /** Throws LIMIT_REACHED if a session would give its user more GPUs than the limit allows. */
  async requireTotal(
    user: string,
    session: GpuRequest & { readonly id?: string | undefined },
  ): Promise<void> {
    const wanted = this.requiredGpus(session)
    const total = wanted === 0 ? undefined : await this.#deps.totalOf?.(user)
    if (total === undefined || this.heldBy(user, session.id) + wanted <= total) return
    throw new AtelierError(
      'LIMIT_REACHED',
      `${totalSentence(total)} Choose fewer, or stop other work first.`,
    )
  }

  #claims(placing: readonly GpuWork[] = []): readonly GpuClaim[] {
    return [...this.#deps.work(), ...placing]
      .map((each) => ({ ...each, gpus: this.requiredGpus(each) }))
      .filter(({ gpus }) => gpus > 0)
  }

  #plan(claims: readonly GpuClaim[]): GpuPlan {
    const usable = new Map(this.#deps.nodes().map(({ name, gpus }) => [name, usableGpus(gpus)]))
    const totalOf = (user: string | undefined) => this.#totals.get(user) ?? Infinity
    return planGpus({ usable, open: this.#deps.open(), claims, totalOf, now: Date.now() })
  }
}

/** A faulty GPU counts while a job has it, because that job counts too. */
function usableGpus(report: GpuReport | undefined): number {
  if (report === undefined || report.readProblem !== null) return 0
  return report.devices.filter(({ fault, jobId }) => fault === undefined || jobId !== null).length
}

export function totalSentence(total: number): string {
  return `Your sessions and jobs may have ${formatCount(total, 'GPU')} together.`
}

/** Returns the nodes with enough free GPUs. Without any, a job that may wait prefers nodes on which it can run later. */
export function nodesWithGpus<Node extends { readonly name: string }>(
  nodes: readonly Node[],
  rooms: ReadonlyMap<string, GpuRoom>,
  { wanted, mayWait }: { readonly wanted: number; readonly mayWait: boolean },
): readonly Node[] {
  const having = (figure: keyof GpuRoom) =>
    nodes.filter(({ name }) => (rooms.get(name)?.[figure] ?? 0) >= wanted)
  if (!mayWait) return having('free')
  return [having('free'), having('total')].find((found) => found.length > 0) ?? nodes
}

/** Returns the refusal of a session for which no node has enough free GPUs. */
export function gpusInUse(wanted: number, where = 'No available server has'): AtelierError {
  const message = `${where} ${formatCount(wanted, 'free GPU')}. Choose fewer GPUs, try again later, or submit a job, which waits for them.`
  return new AtelierError('GPUS_IN_USE', message)
}
