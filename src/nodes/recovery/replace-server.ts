import type { Log } from '../../log.ts'
import type { NewNode, NodeStore } from '../cluster-node.ts'

interface ReplaceServerDeps {
  readonly store: Pick<NodeStore, 'predecessor'>
  /** The IP addresses of this server, without loopback. */
  readonly interfaces: readonly string[]
  readonly declareDead: (name: string) => Promise<unknown>
  readonly log: Log
}

/**
 * Declares the server dead that has had this node's name, if this server has its address too. Otherwise that server may
 * only be cut off. Call it before the node takes the name. Throws DATABASE_UNAVAILABLE.
 */
export async function replaceServer(
  node: Pick<NewNode, 'name' | 'installation' | 'serverBoot'>,
  { store, interfaces, declareDead, log }: ReplaceServerDeps,
): Promise<void> {
  const { gossipAddress } = (await store.predecessor(node)) ?? {}
  const address = gossipAddress?.replace(/^\[?(.*?)\]?:\d+$/, '$1')
  if (address === undefined || !interfaces.includes(address)) return
  await declareDead(node.name)
  log.warn({ address }, 'this server replaces the one that had its name and address')
}
