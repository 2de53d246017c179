import { connect } from 'node:net'
import type { Member } from './membership.ts'

/** Reaches members that do not respond over UDP. It uses their HTTP servers, and so needs no port of its own. */
export interface TcpFallback {
  /** Delivers a probe to `respondToProbe` of a member, and returns the answer. Rejects if there is none within `ms`. */
  probe(member: Pick<Member, 'name' | 'url'>, probe: Uint8Array, ms: number): Promise<Uint8Array>
  /** Works like `listens`. */
  listens(url: string, ms: number): Promise<boolean>
}

/**
 * Returns whether the port of a URL accepts a connection within `ms`. The kernel accepts connections
 * for a stalled process, but not for one that has ended. Never rejects.
 */
export async function listens(url: string, ms: number): Promise<boolean> {
  return (await tryPort(url, ms)) === 'accepted'
}

type PortResponse = 'accepted' | 'refused' | 'silent'

/** Returns how the port of a URL responds to a connection within `ms`. Never rejects. */
export async function tryPort(url: string, ms: number): Promise<PortResponse> {
  if (!URL.canParse(url)) return 'silent'
  const { protocol, hostname, port } = new URL(url)
  const socket = connect({
    host: hostname.replace(/^\[(.*)\]$/, '$1'),
    port: Number(port) || (protocol === 'https:' ? 443 : 80),
  })
  let timer: NodeJS.Timeout | undefined
  const answer = await new Promise<PortResponse>((resolve) => {
    // After a stall of this process, first process the connection that was opened meanwhile.
    timer = setTimeout(() => setImmediate(() => resolve('silent')), ms)
    socket.once('connect', () => resolve('accepted'))
    socket.on('error', (error) => resolve(isRefusal(error) ? 'refused' : 'silent'))
  })
  clearTimeout(timer)
  socket.destroy()
  return answer
}

function isRefusal(error: NodeJS.ErrnoException): boolean {
  // A name with several addresses gives one error for each.
  return error instanceof AggregateError
    ? error.errors.some(isRefusal)
    : error.code === 'ECONNREFUSED'
}
