import type { OutgoingHttpHeader, OutgoingHttpHeaders, ServerResponse } from 'node:http'

type Headers = OutgoingHttpHeaders | OutgoingHttpHeader[]

/** The head of a response, with the names of its headers in lower case. */
interface Head {
  readonly status: number
  readonly headers: OutgoingHttpHeaders
}

/**
 * Returns the head that a browser gets for a session's answer at a user's own address. Only that browser may cache the
 * file. If the session does not deliver it, the browser is redirected to `next`, which asks another session.
 */
export function ownHead({ status, headers }: Head, next: string | undefined): Head {
  const uncached = { ...headers, 'cache-control': 'no-store' }
  if (status >= 400 && next !== undefined) {
    return { status: 307, headers: { ...uncached, location: next } }
  }
  const isKept =
    status === 200 &&
    /\bimmutable\b/.test(String(headers['cache-control'])) &&
    !/html/i.test(String(headers['content-type']))
  const kept = { ...headers, 'cache-control': 'private, max-age=31536000, immutable' }
  return { status, headers: isKept ? kept : uncached }
}

/** Makes a response pass its head through `change` before it sends the head. */
export function changeHead(response: ServerResponse, change: (head: Head) => Head): void {
  const writeHead = response.writeHead.bind(response)
  response.writeHead = (status: number, second?: string | Headers, third?: Headers) => {
    const given = (typeof second === 'string' ? third : second) ?? {}
    const head = change({ status, headers: byName(given) })
    return writeHead(head.status, head.headers)
  }
}

function byName(headers: Headers): OutgoingHttpHeaders {
  const flat = Array.isArray(headers) ? headers : Object.entries(headers).flat()
  const named = new Map<string, string[]>()
  for (let at = 0; at < flat.length; at += 2) {
    const name = String(flat[at]).toLowerCase()
    named.set(name, [...(named.get(name) ?? []), ...[flat[at + 1] ?? []].flat().map(String)])
  }
  return Object.fromEntries(named)
}
