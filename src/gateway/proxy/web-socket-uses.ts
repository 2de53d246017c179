import type { IncomingHttpHeaders } from 'node:http'
import { constants, inflateRawSync } from 'node:zlib'
import { type BrowserFrame, FRAME_START_BYTES } from '../../ides/ide.ts'
import { FrameReader } from './frame-reader.ts'

const DEFLATE = /^\s*permessage-deflate\s*(;|$)/i
const INDEPENDENT = 'client_no_context_takeover'
const MAX_INFLATED_BYTES = 1024 * 1024
/** After a use, the frames of this time are not examined. */
const USED_MS = 1000

/**
 * Reads what a browser sends on a WebSocket, and calls `onUsed` for the actions of a user, at most
 * once a second.
 */
export function webSocketUses(deps: {
  /** The path as the IDE sees it, without any prefix. */
  readonly path: string
  readonly isUse: (frame: BrowserFrame) => boolean
  readonly onUsed: () => void
}): FrameReader {
  const { path, isUse, onUsed } = deps
  let usedAt = -Infinity
  return new FrameReader({
    startBytes: FRAME_START_BYTES,
    isWanted: () => performance.now() - usedAt >= USED_MS,
    onFrame: ({ compressed, length, start }) => {
      const inflated = compressed ? inflateStart(start) : undefined
      const frame = {
        path,
        compressed: compressed && inflated === undefined,
        length,
        start: inflated?.subarray(0, 8 * FRAME_START_BYTES) ?? start,
      }
      if (!isUse(frame)) return
      usedAt = performance.now()
      onUsed()
    },
  })
}

/**
 * Adjusts the headers of an IDE's WebSocket response so that browsers compress each message
 * independently (RFC 7692, 7.1.1.2). Every IDE supports that, and the proxy can then read a message
 * without the previous ones.
 */
export function compressedIndependently(headers: IncomingHttpHeaders): IncomingHttpHeaders {
  const name = 'sec-websocket-extensions'
  const extensions = headers[name]
  if (extensions === undefined || !DEFLATE.test(extensions) || extensions.includes(INDEPENDENT)) {
    return headers
  }
  return { ...headers, [name]: `${extensions}; ${INDEPENDENT}` }
}

/** Decompresses the beginning of a message; undefined if the bytes are not compressed data. */
export function inflateStart(start: Buffer): Buffer | undefined {
  try {
    return inflateRawSync(start, {
      finishFlush: constants.Z_SYNC_FLUSH,
      maxOutputLength: MAX_INFLATED_BYTES,
    })
  } catch {
    return undefined
  }
}
