import { z } from 'zod'
import type { LauncherClusters } from '../../launcher/service/launcher.ts'
import type { Log } from '../../log.ts'
import type { Task } from '../../system/task.ts'
import type { NodeStore } from '../cluster-node.ts'
import type { KnownNodes } from '../known-nodes.ts'

/** The field `startProblem` in the cluster information of the local plugin. */
const startProblem = z.string().min(1).max(5000).nullable().catch(null)

interface CheckHealthDeps {
  readonly node: string
  /** The Launcher cluster that runs work on this server; undefined if none does. */
  readonly cluster: string | undefined
  readonly launcher: Pick<LauncherClusters, 'clusterInfo'>
  readonly store: Pick<NodeStore, 'noteStartProblem'>
  readonly nodes: Pick<KnownNodes, 'get' | 'readAll'>
  /** Returns a problem that the node has found without its Launcher. */
  readonly ownProblem: () => string | undefined
  readonly log: Log
}

/**
 * Asks the Launcher whether this server can start work, and copies the answer to the row of this node. The node cannot
 * check that itself, because its account may not reach the homes.
 */
export class CheckHealth implements Task {
  readonly name = 'check-health'
  readonly period = 2000
  readonly #deps: CheckHealthDeps

  constructor(deps: CheckHealthDeps) {
    this.#deps = deps
  }

  /** Keeps the last result if the Launcher does not answer. Throws DATABASE_UNAVAILABLE. */
  async run(): Promise<void> {
    const { node, cluster, launcher, store, nodes, ownProblem, log } = this.#deps
    const info: Readonly<Record<string, unknown>> | null =
      cluster === undefined ? {} : await launcher.clusterInfo(cluster).catch(() => null)
    if (info === null) return
    const problem = ownProblem() ?? startProblem.parse(info['startProblem'])
    if (problem === (nodes.get(node)?.startProblem ?? null)) return
    await store.noteStartProblem(node, problem)
    if (problem === null) log.info('this node takes new work again')
    else log.error({ problem }, 'this node takes no new work')
    await nodes.readAll()
  }
}
