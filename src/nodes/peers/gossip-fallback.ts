import { listens, type TcpFallback } from '../../../cluster/index.ts'
import type { PeerClient } from './peer-client.ts'

/** Lets gossip probe other nodes at their HTTP port. Nodes of 0.3.0 (d754dba8) respond with 404, which is no answer. */
export function gossipFallback(client: Pick<PeerClient, 'bytes'>): TcpFallback {
  return {
    listens,
    probe(member, probe, ms) {
      const path = `/peer/v1/probes/${Buffer.from(probe).toString('base64url')}`
      return client.bytes(member, path, AbortSignal.timeout(ms))
    },
  }
}
