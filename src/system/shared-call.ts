/**
 * Returns a function whose callers in one turn of the event loop share one call of `call`. That call starts after all of
 * them, so no caller gets an older result than it would get alone.
 */
export function sharedCall<Result>(call: () => Promise<Result>): () => Promise<Result> {
  let next: Promise<Result> | undefined
  return () =>
    (next ??= new Promise((resolve) => setImmediate(resolve)).then(() => {
      next = undefined
      return call()
    }))
}
