import { AtelierError } from '../errors.ts'
import type { GpuReport } from '../launcher/gpu-report.ts'
import { formatCount } from '../system/formats/format-count.ts'
import type { ResourceOptions } from './resource-options.ts'

/** A session or job, as far as its GPUs are concerned. */
export interface GpuWish {
  readonly cluster?: string | null | undefined
  readonly options?: ResourceOptions | null | undefined
}

/** A session or job that has not ended. A job `waits` until it is submitted to the Launcher. */
export interface GpuWork extends GpuWish {
  readonly node: string
  readonly waits: boolean
}

export interface GpuRoom {
  readonly total: number
  /** Those that no session and no submitted job has; none while the node cannot read its GPUs. */
  readonly unused: number
  /** The unused ones that are left for new work, after the waiting jobs that fit. */
  readonly free: number
}

export interface GpuSupply {
  readonly total: number
  readonly free: number
  /** The most that are free on one node, because a session or job runs on only one. */
  readonly mostFree: number
}

interface GpuPoolParts {
  readonly nodes: () => readonly { readonly name: string; readonly gpus?: GpuReport }[]
  /** Returns the names of the nodes that accept work. */
  readonly open: () => readonly string[]
  /** Returns the work of all nodes, with waiting jobs in the order of their submission. */
  readonly work: () => readonly GpuWork[]
  /** The names of the Launcher cluster that assigns the nodes' GPUs, with null if it is the default one. */
  readonly clusters: readonly (string | null)[]
}

/**
 * Counts the GPUs of all nodes from the rows in memory. Two nodes may count the same GPU as free. The plugin then
 * refuses the second submission, which waits.
 */
export class GpuPool {
  readonly #parts: GpuPoolParts

  constructor(parts: GpuPoolParts) {
    this.#parts = parts
  }

  /** Returns the most GPUs that a node has for this cluster. */
  most(cluster: string | null): number {
    if (!this.#parts.clusters.includes(cluster)) return 0
    return Math.max(0, ...this.#parts.nodes().map(({ gpus }) => gpus?.devices.length ?? 0))
  }

  /** Returns how many GPUs of a node the work needs. It is 0 if no node has so many, so that the plugin refuses it. */
  wanted({ cluster = null, options }: GpuWish): number {
    const gpus = options?.gpus ?? 0
    return gpus > 0 && gpus <= this.most(cluster) ? gpus : 0
  }

  /** Returns the GPUs by node. `placing` is work that has no row yet. */
  rooms(placing: readonly GpuWork[] = []): ReadonlyMap<string, GpuRoom> {
    const work = [...this.#parts.work(), ...placing].filter((each) => this.wanted(each) > 0)
    const roomOf = (name: string, gpus: GpuReport | undefined) => {
      const total = gpus?.devices.length ?? 0
      if (gpus?.readProblem != null) return { total, unused: 0, free: 0 }
      const own = work.filter(({ node }) => node === name)
      const counts = (waits: boolean) =>
        own.filter((each) => each.waits === waits).map((each) => this.wanted(each))
      return gpuRoom(total, counts(false), counts(true))
    }
    const nodes = this.#parts.nodes()
    return new Map(nodes.map(({ name, gpus }) => [name, roomOf(name, gpus)]))
  }

  supply(): GpuSupply {
    const rooms = this.rooms()
    const open = this.#parts.open().flatMap((name) => rooms.get(name) ?? [])
    return {
      total: open.reduce((sum, { total }) => sum + total, 0),
      free: open.reduce((sum, { free }) => sum + free, 0),
      mostFree: Math.max(0, ...open.map(({ free }) => free)),
    }
  }

  /** Decides about the oldest waiting job of a node that needs this many GPUs. */
  turn(node: string, wanted: number): 'starts' | 'moves' | 'waits' {
    if (wanted === 0 || (this.rooms().get(node)?.unused ?? 0) >= wanted) return 'starts'
    return this.supply().mostFree >= wanted ? 'moves' : 'waits'
  }
}

/** Counts the GPUs of a node. A waiting job that does not fit reserves none, because a session may hold its GPU for days. */
function gpuRoom(total: number, held: readonly number[], waiting: readonly number[]): GpuRoom {
  const unused = held.reduce((left, count) => Math.max(0, left - count), total)
  const free = waiting.reduce((left, count) => (count <= left ? left - count : left), unused)
  return { total, unused, free }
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
