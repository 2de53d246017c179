/**
 * Returns `wanted` if it is a path of this site, else null.
 * Accepts only a single leading slash, because `//host` and its variants lead to other sites.
 */
export function nextPath(wanted: string | null, origin: string): string | null {
  if (wanted === null || !wanted.startsWith('/')) return null
  if (!URL.canParse(wanted, origin)) return null
  const url = new URL(wanted, origin)
  if (url.origin !== origin || url.pathname.startsWith('//')) return null
  return url.pathname.startsWith('/sign-in') ? null : url.pathname + url.search + url.hash
}
