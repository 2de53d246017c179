/** Returns the wait before a retry, in ms. It begins at `firstMs`, and doubles with each earlier retry up to `maxMs`. */
export function backoff(retries: number, firstMs: number, maxMs: number): number {
  return Math.min(firstMs * 2 ** Math.max(0, retries), maxMs)
}
