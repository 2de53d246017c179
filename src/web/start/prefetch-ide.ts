import { useEffect } from 'react'
import { isBuiltIn } from '../../config/ide-names.ts'

/** Browsers open six connections to a host. The page needs the others for its events. */
const AT_ONCE = 4

/** The latest prefetch. It outlasts the dialog for a new session, so that the session's page does not begin again. */
let latest: { readonly ide: string; readonly stop: AbortController } | undefined

/** Loads the static files of an IDE into the browser's cache. Choosing another IDE cancels the downloads. */
export function usePrefetchedIde(ide: string | undefined): void {
  useEffect(() => {
    if (ide === undefined || !isBuiltIn(ide) || ide === latest?.ide) return
    latest?.stop.abort()
    latest = { ide, stop: new AbortController() }
    // The IDE's page loads whatever is missing.
    prefetch(ide, latest.stop.signal).catch(() => undefined)
  }, [ide])
}

async function prefetch(ide: string, signal: AbortSignal): Promise<void> {
  const response = await fetch(`/ide-files/start/${ide}`, { signal })
  const list = await response.text()
  // Reading the files from the cache would only take processor time.
  const key = `atelier-prefetched-${ide}`
  if (window.localStorage.getItem(key) === list) return
  const left = (JSON.parse(list) as string[]).values()
  const load = async (): Promise<void> => {
    for (const address of left) {
      const file = await fetch(address, { priority: 'low', redirect: 'manual', signal })
      await file.blob()
    }
  }
  await Promise.all(Array.from({ length: AT_ONCE }, load))
  window.localStorage.setItem(key, list)
}
