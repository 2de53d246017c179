import { listens, type TcpFallback } from '../../../cluster/index.ts'
import type { PeerClient } from './peer-client.ts'

/** Lets gossip probe other nodes at their HTTP port. */
export function gossipFallback(client: Pick<PeerClient, 'bytes'>): TcpFallback {
  return {
    listens,
    probe(member, probe, ms) {
      const path = `/peer/v1/probes/${Buffer.from(probe).toString('base64url')}`
      return client.bytes(member, path, AbortSignal.timeout(ms))
    },
  }
}
