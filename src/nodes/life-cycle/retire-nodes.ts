import type { ExternalClusters } from '../../launcher/external-clusters.ts'
import type { Log } from '../../log.ts'
import type { Task } from '../../system/task.ts'
import type { NodeStore } from '../cluster-node.ts'
import type { KnownNodes } from '../known-nodes.ts'

interface RetireNodesDeps {
  readonly nodes: Pick<KnownNodes, 'all'>
  readonly store: Pick<NodeStore, 'markRetired'>
  readonly externalClusters: Pick<ExternalClusters, 'shared'>
  readonly log: Log
}

/** Marks retiring nodes as retired once they are empty. The database decides that, because the copies in memory may lag. */
export class RetireNodes implements Task {
  readonly name = 'retire-nodes'
  readonly period = 1000
  readonly #deps: RetireNodesDeps

  constructor(deps: RetireNodesDeps) {
    this.#deps = deps
  }

  /** Throws DATABASE_UNAVAILABLE. */
  async run(): Promise<void> {
    const { nodes, store, externalClusters, log } = this.#deps
    for (const { name, isRetiring, retiredAt } of nodes.all()) {
      if (!isRetiring || retiredAt !== undefined) continue
      const retired = await store.markRetired(name, externalClusters.shared)
      if (retired !== undefined) log.info({ node: name }, 'a node has retired')
    }
  }
}
