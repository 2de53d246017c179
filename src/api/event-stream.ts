import { PassThrough } from 'node:stream'
import type { Context } from 'koa'

const KEEP_ALIVE_MS = 15_000
const MAX_BUFFERED_BYTES = 1024 * 1024

/** An open stream of server-sent events (WHATWG HTML, 9.2). */
export interface EventStream {
  /**
   * Sends an event, by default a `message`. A client that reconnects sends the `id` of the last
   * event it received.
   */
  send(data: unknown, event?: string, id?: string): void
  /** Resolves when the client has read everything sent so far. */
  drained(): Promise<void>
  end(): void
  /** Aborted when the client disconnects or the stream ends. */
  readonly signal: AbortSignal
}

/**
 * Responds with an event stream that is kept alive every 15 s. A client that lets 1 MiB accumulate
 * unread is disconnected.
 */
export function eventStream(ctx: Context): EventStream {
  const stream = new PassThrough()
  const gone = new AbortController()
  ctx.set('Content-Type', 'text/event-stream; charset=utf-8')
  ctx.set('Cache-Control', 'no-store')
  ctx.set('X-Accel-Buffering', 'no')
  ctx.status = 200
  ctx.body = stream
  stream.write(':\n\n')
  const keepAlive = setInterval(() => stream.write(':\n\n'), KEEP_ALIVE_MS)
  stream.on('close', () => {
    clearInterval(keepAlive)
    gone.abort()
  })
  return {
    signal: gone.signal,
    send(data, event, id) {
      if (stream.destroyed || stream.writableEnded) return
      if (stream.writableLength > MAX_BUFFERED_BYTES) return void stream.destroy()
      const name = event === undefined ? '' : `event: ${event}\n`
      const place = id === undefined ? '' : `id: ${id}\n`
      stream.write(`${name}${place}data: ${JSON.stringify(data)}\n\n`)
    },
    async drained() {
      if (!stream.writableNeedDrain) return
      await new Promise<void>((resolve) => {
        stream.once('drain', resolve)
        stream.once('close', resolve)
      })
    },
    end() {
      stream.end()
    },
  }
}

/** Maximum number of event streams that a user can have open. */
export const MAX_STREAMS = 100

/**
 * Limits the open event streams of each user. Above `most`, the oldest is closed, so that a
 * forgotten program cannot exhaust the server.
 */
export class OpenStreams {
  readonly #max: number
  readonly #ofUser = new Map<string, Set<Pick<EventStream, 'end'>>>()

  constructor({ most }: { most: number }) {
    this.#max = most
  }

  /** Counts a stream until it ends. */
  opened(user: string, stream: Pick<EventStream, 'end' | 'signal'>): void {
    const open = this.#ofUser.get(user) ?? new Set()
    this.#ofUser.set(user, open)
    const closed = () => {
      open.delete(stream)
      if (open.size === 0 && this.#ofUser.get(user) === open) this.#ofUser.delete(user)
    }
    stream.signal.addEventListener('abort', closed)
    const [oldest] = open
    open.add(stream)
    if (open.size <= this.#max || oldest === undefined) return
    // The browser may take a while to notice the end; do not count the stream until then.
    open.delete(oldest)
    oldest.end()
  }
}
