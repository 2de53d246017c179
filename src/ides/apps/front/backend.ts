import type { IncomingMessage, RequestListener } from 'node:http'
import type { Duplex } from 'node:stream'

/** How the front serves one kind of app. None of the functions throws. */
export interface Backend {
  isReady(): Promise<boolean>
  readonly respond: RequestListener
  readonly upgrade: (request: IncomingMessage, socket: Duplex, head: Buffer) => void
}
