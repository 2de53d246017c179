import { SIGN_IN_PATH } from '../../ides/apps/front/protocol.ts'
import { pageParts, findWebSocketPath } from './page-parts.ts'

/** The response to a request for a page or file. */
export interface PageResponse {
  readonly status: number
  readonly location: string | null
  readonly text: string
}

/** A signed-in browser at `origin`, which follows no redirect. */
export interface Visitor {
  readonly origin: string
  get(path: string): Promise<PageResponse>
  /** Returns the status of the handshake. */
  openWebSocket(path: string): Promise<number>
}

/** The probable mistakes in the table of an app, and the path of the WebSocket that was tried. */
export interface Verdict {
  readonly problems: readonly string[]
  readonly webSocket?: string | undefined
}

const MAX_REDIRECTS = 10
const MAX_FILES = 200
const MAX_LINKS = 20
const LOOPBACK = /^(?:localhost|127\.0\.0\.1|0\.0\.0\.0|\[::1\])$/

const ADDRESS = 'Give the app its public address, $ATELIER_ORIGIN$ATELIER_BASE_PATH.'
const PATH =
  'keep_path is probably wrong. Either give the app $ATELIER_BASE_PATH and set keep_path = true, or do neither.'

/**
 * Opens the page of the session at `path` with its styles, scripts, links and WebSocket. Requests nothing outside of the
 * session.
 */
export async function judgePage(
  path: string,
  visitor: Visitor,
  namedSocket?: string,
): Promise<Verdict> {
  const home = new URL(path, visitor.origin)
  const isInside = ({ host, pathname }: URL) =>
    host === home.host && `${pathname}/`.startsWith(path)
  const isOurs = ({ host, hostname }: URL) => host === home.host || LOOPBACK.test(hostname)
  const shown = (url: URL) => (url.host === home.host ? url.pathname : url.origin + url.pathname)
  const adviceFor = (url: URL) => (url.host === home.host ? PATH : ADDRESS)

  /** Follows redirects. There is no answer if they leave the session or never end. */
  const follow = async (
    at: URL,
    left = MAX_REDIRECTS,
  ): Promise<{ at: URL; answer?: PageResponse }> => {
    if (left === 0 || !isInside(at)) return { at }
    const answer = await visitor.get(at.pathname + at.search)
    const next = answer.location === null ? null : URL.parse(answer.location, at.href)
    return next === null ? { at, answer } : follow(next, left - 1)
  }
  const judgeFile = async (url: URL) => {
    const { at, answer } = await follow(url)
    if (answer ? answer.status < 400 : !isOurs(at)) return undefined
    return `Its page cannot load ${shown(url)}. ${answer ? causeOf(answer.status) : adviceFor(at)}`
  }
  const judgeLink = async (url: URL) => {
    const { at, answer } = await follow(url)
    if (answer?.status === 404) return `Its link to ${shown(url)} has the status 404. ${PATH}`
    if (answer || !isOurs(at) || at.href === `${home.origin}/`) return undefined
    // A link to Atelier may be intended, unless the app itself has that page.
    const own = await follow(new URL(`.${at.pathname.replace(path, '/')}${at.search}`, home))
    if ((own.answer?.status ?? 0) >= 400) return undefined
    return `Its link to ${shown(at)} leads out of the session. ${adviceFor(at)}`
  }

  const { at, answer } = await follow(home)
  const only = (problem: string) => ({ problems: [problem] })
  if (!isInside(at))
    return only(`Its page leads out of the session, to ${shown(at)}. ${adviceFor(at)}`)
  if (SIGN_IN_PATH.test(at.pathname.slice(path.length)))
    return only(`Its page asks for a sign-in. ${causeOf(401)}`)
  if (answer === undefined) return only(`Its page redirects without end. ${PATH}`)
  if (answer.status >= 400)
    return only(`Its page has the status ${answer.status}. ${causeOf(answer.status)}`)

  const { files, links, roots } = pageParts(answer.text, at)
  const root = roots.find((url) => isOurs(url) && !isInside(url))
  const webSocket = namedSocket?.replace(/^\//, '') ?? findWebSocketPath(answer.text)
  const problems = [
    await firstProblem(files.filter(isOurs).slice(0, MAX_FILES), judgeFile),
    root && `Its scripts send their requests out of the session, to ${root.href}. ${ADDRESS}`,
    webSocket === undefined
      ? undefined
      : await judgeWebSocket(visitor, new URL(`./${webSocket}`, home)),
    // Last, because a link may sign out of the app.
    await firstProblem(links.filter(isOurs).slice(0, MAX_LINKS), judgeLink),
  ]
  return { problems: problems.filter((problem) => problem !== undefined), webSocket }
}

async function firstProblem(
  urls: readonly URL[],
  judge: (url: URL) => Promise<string | undefined>,
): Promise<string | undefined> {
  for (const url of urls) {
    const problem = await judge(url)
    if (problem !== undefined) return problem
  }
  return undefined
}

async function judgeWebSocket(
  visitor: Visitor,
  { pathname, search }: URL,
): Promise<string | undefined> {
  const status = await visitor.openWebSocket(pathname + search)
  return status === 101
    ? undefined
    : `Its WebSocket ${pathname} has the status ${status}. ${causeOf(status)}`
}

function causeOf(status: number): string {
  if (status === 404) return PATH
  if (status === 401)
    return 'secret_header is probably wrong, or the app does not read $ATELIER_SECRET_FILE.'
  if (status === 400 || status === 403 || status === 421) {
    return 'The app probably has to allow $ATELIER_ORIGIN, or secret_header is wrong.'
  }
  return 'Its output may say why.'
}
