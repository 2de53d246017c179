/**
 * Returns the key that the server has put into this page, and removes its ticket from the address. The key must stay in
 * memory, because pages of sessions can read all storage of this origin.
 */
export function takePageKey(): string | undefined {
  const { pathname, search, hash } = window.location
  const query = search.replace(/[?&]page-ticket=[\w-]*$/, '')
  if (query !== search)
    window.history.replaceState(window.history.state, '', pathname + query + hash)
  return document.querySelector<HTMLMetaElement>('meta[name="page-key"]')?.content
}
