import { tryPort } from '../../../cluster/index.ts'
import type { NodeRow, NodeStore } from '../cluster-node.ts'
import { type PeerClient, reach } from '../peers/peer-client.ts'

const CONNECT_MS = 5000

/** What uses the address of a node that does not respond. */
export interface AddressUser {
  /** True if a server accepts or refuses connections there. Either shows that its kernel runs. */
  readonly answers: boolean
  /** Another node that has got the address. If the address is silent, only the row of that node says so. */
  readonly successor?: string | undefined
}

export type FindAddressUser = (
  node: Pick<NodeRow, 'name' | 'url' | 'renewedAt'>,
) => Promise<AddressUser>

interface AddressUserDeps {
  readonly store: Pick<NodeStore, 'all'>
  readonly peerClient: Pick<PeerClient, 'get'>
}

/** Returns a function that finds out what uses the address of a node. The function throws DATABASE_UNAVAILABLE. */
export function addressUserFinder({ store, peerClient }: AddressUserDeps): FindAddressUser {
  return async ({ name, url, renewedAt }) => {
    const answers = (await tryPort(url, CONNECT_MS)) !== 'silent'
    const later = (await store.all()).filter(
      (other) => other.name !== name && other.startedAt >= renewedAt,
    )
    if (!answers) return { answers, successor: later.find((other) => other.url === url)?.name }
    // A copied node.url can put the address into a row. Only the real owner accepts a request that is sealed for its name.
    const reaches = await Promise.all(later.map((other) => reach(peerClient, other.name, url)))
    return { answers, successor: later.find((_, index) => reaches[index]?.reached)?.name }
  }
}
