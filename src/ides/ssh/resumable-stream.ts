import { EventEmitter } from 'node:events'
import type { Readable, Writable } from 'node:stream'
import type { WebSocket } from 'ws'
import { tryJson } from '../../system/fallbacks.ts'

/** How much one end sends before the other has written it. It is twice the window of an SSH channel. */
const WINDOW_BYTES = 4 * 1024 * 1024
/** An end confirms after this much data or this many pieces, and with each heartbeat. */
const [CONFIRM_BYTES, CONFIRM_PIECES] = [WINDOW_BYTES / 4, 256]
const HEARTBEAT_MS = 4000
/** A WebSocket is dead after this many heartbeats without a message. */
const SILENT_BEATS = 3
/** The close code after the end of the stream. With any other code, a node or balancer has only closed the WebSocket. */
const FINISHED = 4000

/** The options of both ends' WebSockets. SSH's data cannot be compressed, and a pipe gives at most 64 KiB at once. */
export const SOCKET_OPTIONS = { perMessageDeflate: false, maxPayload: 1024 * 1024 } as const

/** A text message. Binary messages are the pieces of the stream, which both ends count from its beginning. */
interface Control {
  /** First on each WebSocket: how many pieces have arrived. The other end continues after them. */
  readonly received?: unknown
  /** How many pieces were written to the output. The other end can forget them. */
  readonly written?: unknown
  /** Follows the last piece, with a reason for the user or empty. */
  readonly end?: unknown
  /** A sentence for the user's terminal. */
  readonly warning?: unknown
}

/**
 * One end of a byte stream that outlives its WebSockets. It emits `detached` when it needs a new WebSocket, and `closed`
 * once when the stream is over, with a reason for the user or an empty text. Each end keeps what the other has not
 * confirmed, so any node can continue the stream.
 */
export class ResumableStream extends EventEmitter<{
  detached: []
  closed: [reason: string]
  warning: [text: string]
}> {
  readonly #input: Readable
  readonly #output: Writable
  #socket: WebSocket | undefined
  /** True once the other end has said where to continue on this WebSocket. */
  #isSending = false
  /** The pieces that the other end has not written yet, and the number of those before them. */
  readonly #kept: Buffer[] = []
  #keptBytes = 0
  #forgotten = 0
  #received = 0
  #written = 0
  #unconfirmed = { bytes: 0, pieces: 0 }
  #ending: string | undefined
  #isClosed = false

  constructor(deps: { input: Readable; output: Writable }) {
    super()
    this.#input = deps.input.on('data', (piece: Buffer) => this.#send(piece))
    this.#output = deps.output
  }

  /** Continues on this open WebSocket, and drops the previous one. */
  attach(socket: WebSocket): void {
    this.#socket?.terminate()
    this.#socket = socket
    this.#isSending = false
    let silentBeats = 0
    const heartbeat = setInterval(() => {
      if (silentBeats++ === SILENT_BEATS) socket.terminate()
      else if (socket === this.#socket) this.#confirm()
    }, HEARTBEAT_MS)
    // Every error is followed by 'close'.
    socket.on('error', () => {})
    socket.on('message', (data: Buffer, isBinary) => {
      silentBeats = 0
      if (socket !== this.#socket || this.#isClosed) return
      const isValid = isBinary ? this.#write(data) : this.#obey(parsed(data))
      if (!isValid) this.close('The other end of the connection does not follow its protocol.')
    })
    socket.once('close', (code) => {
      clearInterval(heartbeat)
      if (socket !== this.#socket) return
      this.#socket = undefined
      this.#isSending = false
      if (code === FINISHED) this.close()
      else if (!this.#isClosed) this.emit('detached')
    })
    this.#sendControl({ received: this.#received, written: this.#written })
  }

  /** Closes the stream after all of its input has arrived. The other end gets the reason. */
  end(reason = ''): void {
    this.#ending = reason
    if (this.#isSending) this.#sendControl({ end: reason })
  }

  /** Makes the other end emit `warning`. Returns false while that end is away. */
  warn(warning: string): boolean {
    if (this.#isSending) this.#sendControl({ warning })
    return this.#isSending
  }

  /** Closes the stream at once, and ends the output. */
  close(reason = ''): void {
    if (this.#isClosed) return
    this.#isClosed = true
    this.#kept.length = 0
    this.#input.resume()
    this.#output.end()
    this.#socket?.close(FINISHED)
    this.emit('closed', reason)
  }

  #send(piece: Buffer): void {
    if (this.#isClosed) return
    this.#kept.push(piece)
    this.#keptBytes += piece.length
    if (this.#isSending) this.#socket?.send(piece)
    if (this.#keptBytes >= WINDOW_BYTES) this.#input.pause()
  }

  /** Returns false if the other end ignores the window. */
  #write(piece: Buffer): boolean {
    this.#received += 1
    this.#output.write(piece, () => {
      this.#written += 1
      const bytes = (this.#unconfirmed.bytes += piece.length)
      const pieces = (this.#unconfirmed.pieces += 1)
      if (bytes >= CONFIRM_BYTES || pieces >= CONFIRM_PIECES) this.#confirm()
    })
    return this.#output.writableLength <= WINDOW_BYTES + SOCKET_OPTIONS.maxPayload
  }

  /** Returns false for a message that cannot be true. */
  #obey(control: Control | undefined): boolean {
    if (control === undefined) return false
    const { received, written, end, warning } = control
    if (written !== undefined) {
      if (!this.#isKeptCount(written)) return false
      for (const piece of this.#kept.splice(0, written - this.#forgotten))
        this.#keptBytes -= piece.length
      this.#forgotten = written
      if (this.#keptBytes < WINDOW_BYTES) this.#input.resume()
    }
    if (received !== undefined) {
      if (this.#isSending || !this.#isKeptCount(received)) return false
      this.#isSending = true
      for (const piece of this.#kept.slice(received - this.#forgotten)) this.#socket?.send(piece)
      if (this.#ending !== undefined) this.end(this.#ending)
    }
    if (typeof warning === 'string') this.emit('warning', warning)
    if (typeof end === 'string') this.close(end)
    return true
  }

  #isKeptCount(count: unknown): count is number {
    const kept = Number(count) - this.#forgotten
    return Number.isInteger(count) && kept >= 0 && kept <= this.#kept.length
  }

  #confirm(): void {
    this.#unconfirmed = { bytes: 0, pieces: 0 }
    this.#sendControl({ written: this.#written })
  }

  #sendControl(control: Control): void {
    this.#socket?.send(JSON.stringify(control))
  }
}

function parsed(data: Buffer): Control | undefined {
  return (tryJson(data.toString()) as Control | null) ?? undefined
}
