/** Returns the result of a synchronous function, or `fallback` if the function throws. */
export function tryOr<T, F = T>(read: () => T, fallback: F): T | F {
  try {
    return read()
  } catch {
    return fallback
  }
}

/** Runs a synchronous function, and returns false if it throws. */
export function succeeds(action: () => unknown): boolean {
  try {
    action()
    return true
  } catch {
    return false
  }
}

/** Parses JSON. Returns undefined if the text is invalid. */
export function tryJson(text: string): unknown {
  return tryOr(() => JSON.parse(text), undefined)
}
