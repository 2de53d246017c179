import { setTimeout as delay } from 'node:timers/promises'
import { asAtelierError } from '../../errors.ts'
import { HelperUnavailable } from '../../sessions/helper/helper-error.ts'
import type { Need } from '../../sessions/helper/next-helper-step.ts'

const RETRY_INTERVAL_MS = 250
/** How long to wait for `sent`, in ms. Its reader has other work, which may hang. */
const SENT_MS = 3000

/** Access to files with the permissions of a user. */
export interface UserFiles {
  /** Opens a file for reading. Throws FILE_NOT_FOUND, FILE_CLOSED, and LAUNCHER_UNAVAILABLE. */
  open(
    user: string,
    request: { readonly operation: string; readonly ask: object; readonly need: Need },
  ): Promise<{ readonly body: AsyncIterable<Buffer> }>
  /** Returns a whole file if that is cheaper than `open`. After undefined, `open` reads it or names the problem. */
  readSmall?(user: string, path: string): Promise<Buffer | undefined>
}

/** The beginning of a file, or why it is not known. `unknown` means that the user's files did not respond. */
export type Head =
  | { readonly kind: 'read'; readonly head: Buffer }
  | { readonly kind: 'missing' | 'closed'; readonly message: string }
  /** `isDown` if the Launcher has failed, unlike a helper that waits in its cluster. */
  | { readonly kind: 'unknown'; readonly isDown?: boolean }

interface WantedHead {
  readonly user: string
  readonly path: string
  readonly bytes: number
  /** How long to wait, in ms. */
  readonly patience: number
  readonly need: Need
  /** True to retry while the Launcher restarts. */
  readonly retries: boolean
  /** The whole file, if another reader gets it. */
  readonly sent?: Promise<Buffer | undefined> | undefined
}

/** Reads the first bytes of a script through its user's file server. Never throws. */
export async function readHead(files: UserFiles, wanted: WantedHead): Promise<Head> {
  const deadline = performance.now() + wanted.patience
  for (;;) {
    const head = await readOnce(files, {
      ...wanted,
      patience: Math.max(0, deadline - performance.now()),
    })
    const isDown = head.kind === 'unknown' && head.isDown
    if (!isDown || !wanted.retries || deadline - performance.now() < 2 * RETRY_INTERVAL_MS)
      return head
    await delay(RETRY_INTERVAL_MS)
  }
}

async function readOnce(files: UserFiles, wanted: WantedHead): Promise<Head> {
  const waiting = new AbortController()
  const late = delay(wanted.patience, undefined, { signal: waiting.signal }).catch(() => undefined)
  try {
    const head = await Promise.race([read(files, wanted), late])
    return head === undefined ? { kind: 'unknown' } : { kind: 'read', head }
  } catch (error) {
    const { code, message } = asAtelierError(error)
    if (code === 'FILE_NOT_FOUND' || code === 'FOLDER_NOT_FOUND')
      return { kind: 'missing', message }
    if (code === 'FILE_CLOSED') return { kind: 'closed', message }
    return {
      kind: 'unknown',
      isDown: code === 'LAUNCHER_UNAVAILABLE' && !(error instanceof HelperUnavailable),
    }
  } finally {
    waiting.abort()
  }
}

async function read(
  files: UserFiles,
  { user, path, bytes, need, sent }: WantedHead,
): Promise<Buffer> {
  const shared = sent && (await Promise.race([sent, delay(SENT_MS, undefined, { ref: false })]))
  const small = shared ?? (await files.readSmall?.(user, path))
  if (small !== undefined) return small.subarray(0, bytes)
  const ask = { path, range: `bytes=0-${bytes - 1}` }
  const chunks: Buffer[] = []
  let size = 0
  for await (const chunk of (await files.open(user, { operation: 'read', ask, need })).body) {
    chunks.push(chunk)
    size += chunk.length
    // The user can change what the file server sends.
    if (size > bytes) break
  }
  return Buffer.concat(chunks).subarray(0, bytes)
}
