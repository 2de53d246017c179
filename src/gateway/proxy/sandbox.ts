// Everything that an IDE sends is sandboxed, except its own pages. A sandboxed page sends no cookie, so the node redirects it
// to `/s/<id>/.view/<pass>/…`, where its relative links carry the pass. The page can read its pass, so `ides/view-scope` limits it.
import type { IncomingHttpHeaders } from 'node:http'
import { IDE_SANDBOX } from '../../auth/sandbox-policy.ts'
import type { IdePages } from '../../ides/ide.ts'
import type { Part } from '../../ides/view-scope.ts'

/** Browsers show no PDF and start no worker in a sandbox. Neither runs as a page of our origin. */
const EXEMPT_TYPE = /^(?:application\/pdf|(?:application|text)\/javascript)(?:;[^,]*)?$/i
const EXEMPT_NAME = /^[^?]*\.(?:pdf|m?js)(?:\?|$)/i

/** How the proxy treats a response that is not one of the IDE's own pages. */
export interface Sandbox {
  /** Path and query below the session's prefix. */
  readonly rest: string
  readonly part?: Part | undefined
}

export function isOwnPage({ own }: IdePages, rest: string): boolean {
  return own.test(rest.split('?', 1)[0] ?? '')
}

/** Changes the headers of a response, so that browsers give it no origin. */
export function applySandbox(
  headers: IncomingHttpHeaders,
  status: number,
  { rest, part }: Sandbox,
): void {
  if (part !== undefined) {
    // Cookies of the IDE are not for a client that has only a pass.
    delete headers['set-cookie']
    // The IDE's rules for frames would refuse a parent without an origin.
    delete headers['content-security-policy']
    delete headers['x-frame-options']
    headers['cache-control'] = 'private, no-cache'
    if (status === 200) headers['content-type'] = part.type
    if (status === 200 && part.isReadable) headers['access-control-allow-origin'] = '*'
  }
  // A 304 has no type, and its headers replace those in the browser's cache.
  if (status === 304 && EXEMPT_NAME.test(rest)) return
  if (EXEMPT_TYPE.test(String(headers['content-type']))) {
    headers['x-content-type-options'] = 'nosniff'
    return
  }
  const own = headers['content-security-policy']
  // Several values become a list with commas.
  headers['content-security-policy'] =
    own === undefined ? IDE_SANDBOX : `${String(own)}, ${IDE_SANDBOX}`
}
