import { addAbortListener, type EventEmitter } from 'node:events'
import type { IncomingMessage } from 'node:http'
import { PassThrough } from 'node:stream'
import Router from '@koa/router'
import type { Membership } from '../../../cluster/index.ts'
import { AtelierError } from '../../errors.ts'
import { type PeerExamination, peerExaminationRoutes } from './peer-examination.ts'
import type { SessionReport } from '../../sessions/session-reports.ts'

export interface PeerDeps {
  /** True for a request that another node has sealed. Throws HOP_REFUSED for a forged seal. */
  readonly isFromPeer: (request: IncomingMessage) => boolean
  /** Reports about the sessions that this node holds. */
  readonly reports: { own(): readonly SessionReport[] }
  /**
   * Emits an event after each local measurement. Reports from other nodes must not trigger it, or
   * two nodes would keep notifying each other.
   */
  readonly usage: Pick<EventEmitter<{ measured: [] }>, 'on' | 'off'>
  readonly addressesOf: (host: string) => Promise<readonly string[]>
  readonly examination: PeerExamination
  readonly gossip: Pick<Membership, 'respondToProbe'>
  readonly stopping: AbortSignal
}

/**
 * Time in ms after which a node sends its reports even without a new measurement, which usually comes every 5 s.
 * Reports older than 20 s are ignored.
 */
const EVERY_MS = 6000

/** `/peer/v1/…`: routes for other nodes. All other clients get NOT_FOUND. */
export function peerRoutes({
  isFromPeer,
  reports,
  usage,
  addressesOf,
  examination,
  gossip,
  stopping,
}: PeerDeps): Router {
  const router = new Router({ prefix: '/peer/v1' })
  router.use(async (ctx, next) => {
    if (!isFromPeer(ctx.req)) throw new AtelierError('NOT_FOUND')
    await next()
  })

  router.get('/addresses/:host', async (ctx) => {
    ctx.body = await addressesOf(String(ctx.params['host']))
  })

  router.get('/probes/:probe', (ctx) => {
    const answer = gossip.respondToProbe(Buffer.from(String(ctx.params['probe']), 'base64url'))
    if (answer === undefined) throw new AtelierError('NOT_FOUND')
    ctx.body = Buffer.from(answer)
  })

  peerExaminationRoutes(router, examination)

  router.get('/reports', (ctx) => {
    const lines = new PassThrough()
    ctx.type = 'application/x-ndjson'
    ctx.body = lines
    // A node without sessions sends nothing; the headers show the listener that the stream is open.
    ctx.flushHeaders()
    const tell = () => {
      timer.refresh()
      // Skip updates for a peer that reads too slowly instead of buffering them.
      if (lines.writableNeedDrain) return
      lines.write(
        reports
          .own()
          .map((report) => `${JSON.stringify(report)}\n`)
          .join(''),
      )
    }
    const end = () => void lines.end()
    const timer = setInterval(tell, EVERY_MS)
    usage.on('measured', tell)
    // Runs even if the node is already stopping: a peer that lost its stream reconnects on the same
    // connection.
    const stopped = addAbortListener(stopping, end)
    lines.once('close', () => {
      clearInterval(timer)
      usage.off('measured', tell)
      stopped[Symbol.dispose]()
    })
    tell()
  })
  return router
}
