import { createHash } from 'node:crypto'

/** Returns an id that depends only on these texts, so that repeating an action finds the row that it has written. */
export function deriveId(...texts: readonly string[]): string {
  const hash = createHash('sha256').update(JSON.stringify(texts)).digest('hex')
  return BigInt(`0x${hash}`).toString(36).slice(-12)
}
