import { createHash } from 'node:crypto'
import type { IncomingHttpHeaders } from 'node:http'
import type { Session } from '../../sessions/session.ts'

/** The beginning of the addresses that all users share. */
export const IDE_FILES = '/ide-files/'
/**
 * The beginning of the addresses of one user. Sessions answer there, and only below /s/ do load balancers not blame the
 * node for a slow or failed answer.
 */
export const OWN_FILES = '/s/~'

/**
 * The header that offers these addresses to a session, with each request for a page. It has the user's own prefix, and
 * then the ids of the folders that the node shares, separated by spaces.
 */
export const OFFER_HEADER = 'atelier-files'

export interface FileAddress {
  /** Identifies the content of the folder. */
  readonly id: string
  /** The path below the folder, as the browser sent it. */
  readonly path: string
  /** The query with its question mark, or an empty text. */
  readonly query: string
  /** The `ownPrefix` of a user; undefined for the address that all users share. */
  readonly owner: string | undefined
  /** The number of the user's sessions that did not have the file. */
  readonly tried: number
}

const FILE =
  /^(?:(\/s\/~[0-9a-f]{24})(?:\.([1-9]))?|\/ide-files)\/([0-9a-f]{24})\/([^?#]+)(\?[^#]*)?$/
/** Browsers follow at most 20 redirects. */
const MAX_SESSIONS = 10

/** Parses the address of a file; undefined for other addresses. */
export function parseFileAddress(url: string): FileAddress | undefined {
  const [, owner, tried = '0', id, path, query = ''] = FILE.exec(url) ?? []
  if (id === undefined || path === undefined) return undefined
  return { id, path, query, owner, tried: Number(tried) }
}

/** Returns the address of a file for one user. */
export function ownAddress({ id, path, query, tried }: FileAddress, user: string): string {
  return `${ownPrefix(user)}${tried === 0 ? '' : `.${tried}`}/${id}/${path}${query}`
}

/** Returns the beginning of a user's own addresses. They differ by user, because users may share a browser and its cache. */
export function ownPrefix(user: string): string {
  return `${OWN_FILES}${createHash('sha256').update(user).digest('hex').slice(0, 24)}`
}

/** Returns where a session serves a file. IDEs do not count paths below /static/ as use. */
export function sessionAddress({ id, path }: FileAddress, sessionId: string): string {
  return `/s/${sessionId}/static/atelier-files/${id}/${path}`
}

/** Returns the id of the session to whose IDE a path leads; undefined for web apps and all other paths. */
export function sessionOfPath(path: string): string | undefined {
  return /^\/s\/([\w-]{1,64})\/(?!(?:[pa]|\.app)\/)/.exec(path)?.[1]
}

/** Returns the address of the page that has sent a request, if it is at Atelier's own host. */
export function ownReferrer({ referer, host }: IncomingHttpHeaders): URL | undefined {
  const page = referer !== undefined && URL.canParse(referer) ? new URL(referer) : undefined
  return page?.host === host?.toLowerCase() ? page : undefined
}

/**
 * Returns the ids of the sessions to ask for a file of this user: that of the requesting page, then the newest ones.
 * Workers and style sheets do not name their page.
 */
export function sourceSessions(
  sessions: readonly Pick<Session, 'id' | 'user' | 'state' | 'stateAt'>[],
  user: string,
  headers: IncomingHttpHeaders,
): readonly string[] {
  const ofPage = sessionOfPath(ownReferrer(headers)?.pathname ?? '')
  return sessions
    .filter((each) => each.user === user && (each.state === 'Active' || each.state === 'Idle'))
    .toSorted(
      (a, b) =>
        Number(b.id === ofPage) - Number(a.id === ofPage) ||
        b.stateAt.getTime() - a.stateAt.getTime(),
    )
    .slice(0, MAX_SESSIONS)
    .map(({ id }) => id)
}
