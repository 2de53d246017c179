import type { BrowserContext, Request } from 'playwright-core'

/** Smaller messages of WebSockets are not recorded. */
const LARGE_MESSAGE_BYTES = 10_000

/** Records the requests and moments of a visit, to find out what the browser waits for. */
export class Timeline {
  readonly #lines: { readonly at: number; readonly text: string }[] = []
  readonly #began = Date.now()

  /** Records all requests of the browser's pages from now on. */
  watch(context: BrowserContext): void {
    const record = async (request: Request) => {
      const { startTime, requestStart, responseStart, responseEnd } = request.timing()
      const { responseBodySize } = await request.sizes()
      const numbers = [requestStart, responseStart, responseEnd, Math.max(responseBodySize, 0)]
      const { pathname, search } = new URL(request.url())
      const text = `${numbers.map(column).join('')}  ${request.method()} ${pathname}${search}`
      this.#lines.push({ at: startTime, text: text.slice(0, 180) })
    }
    // The browser may close before it has reported the sizes.
    context.on('requestfinished', (request) => void record(request).catch(() => undefined))
    context.on('requestfailed', (request) =>
      this.note(`failed: ${new URL(request.url()).pathname}`),
    )
    for (const page of context.pages()) {
      page.on('websocket', (socket) => {
        this.note(`WebSocket ${new URL(socket.url()).pathname}`)
        socket.on('framereceived', ({ payload }) => {
          if (payload.length < LARGE_MESSAGE_BYTES) return
          const start = String(payload.slice(0, 140)).replaceAll(/[^ -~]/g, '.')
          this.note(`received ${payload.length} bytes after decompression: ${start}`)
        })
      })
    }
  }

  note(what: string): void {
    this.#lines.push({ at: Date.now(), text: `  === ${what}` })
  }

  /** Returns one line for each request: its start in ms, the ms from there to each later step, and its bytes. */
  text(): string {
    const head = ['start', 'sent', 'headers', 'end', 'bytes'].map((name) => name.padStart(8))
    const lines = this.#lines
      .toSorted((a, b) => a.at - b.at)
      .map(({ at, text }) => column(at - this.#began) + text)
    return `${[head.join(''), ...lines].join('\n')}\n`
  }
}

function column(value: number): string {
  return String(Math.round(value)).padStart(8)
}
