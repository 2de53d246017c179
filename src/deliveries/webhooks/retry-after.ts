/** The longest wait that a receiver can ask for, so that all attempts still take about a day. */
const MAX_WAIT_MS = 60 * 60_000

const HTTP_DATE = /^(Mon|Tue|Wed|Thu|Fri|Sat|Sun).* \d\d:\d\d:\d\d /

/**
 * Returns the wait in ms that the header Retry-After asks for, in seconds or as a date (RFC 9110, 10.2.3). Returns
 * undefined if the header is missing or invalid, or asks for no wait.
 */
export function parseRetryAfter(header: unknown, now: number): number | undefined {
  const text = typeof header === 'string' ? header.trim() : ''
  // The oldest form of dates names no zone, and means GMT.
  const date = HTTP_DATE.test(text) ? Date.parse(text.replace(/( GMT)?$/, ' GMT')) : NaN
  const wait = /^\d+$/.test(text) ? Number(text) * 1000 : date - now
  return wait > 0 ? Math.min(wait, MAX_WAIT_MS) : undefined
}
