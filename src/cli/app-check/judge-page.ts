/** The response to a request for a page or file. */
export interface PageAnswer {
  readonly status: number
  readonly location: string | null
  readonly text: string
}

const MOST_REDIRECTS = 10
const SCRIPT = /<script\b[^<>]*\bsrc=["']([^"'<>]+)/i
const ANY_HOST = 'http://host'

const PATH =
  'keep_path is probably wrong. Either give the app $ATELIER_BASE_PATH and set keep_path = true, or do neither.'

/**
 * Opens the page of an app's session at `url` and its first script, as a browser would. Returns the probable mistake in
 * the app's table, or undefined.
 */
export async function judgePage(
  url: string,
  get: (path: string) => Promise<PageAnswer>,
): Promise<string | undefined> {
  let at = new URL(url, ANY_HOST)
  const isInside = ({ origin, pathname }: URL) =>
    origin === ANY_HOST && `${pathname}/`.startsWith(url)
  for (let redirects = 0; redirects < MOST_REDIRECTS; redirects++) {
    const { status, location, text } = await get(at.pathname + at.search)
    if (status >= 400) return `Its page has the status ${status}. ${causeOf(status)}`
    if (location === null) {
      const script = URL.parse(SCRIPT.exec(text)?.[1] ?? '//elsewhere', at.href)
      if (script?.origin !== ANY_HOST) return undefined
      if (isInside(script) && (await get(script.pathname + script.search)).status < 400)
        return undefined
      return `Its page cannot load ${script.pathname}. ${PATH}`
    }
    at = new URL(location, at)
    if (!isInside(at)) return `Its page leads out of the session, to ${location}. ${PATH}`
    if (/log-?in|sign-?in/i.test(at.pathname.slice(url.length)))
      return `Its page asks for a sign-in. ${causeOf(401)}`
  }
  return `Its page redirects without end. ${PATH}`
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
