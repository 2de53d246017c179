import type { IncomingMessage } from 'node:http'

/** True if a user opens a page with this request; false for requests of scripts and programs. */
export function isNavigation({ method, headers }: Pick<IncomingMessage, 'method' | 'headers'>) {
  if (method !== 'GET' && method !== 'HEAD') return false
  const mode = headers['sec-fetch-mode']
  return mode === undefined ? /\btext\/html\b/.test(headers.accept ?? '') : mode === 'navigate'
}
