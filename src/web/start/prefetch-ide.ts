import { useEffect } from 'react'

/** Browsers open six connections to a host. The page needs the others for its events. */
const AT_ONCE = 4

/** Loads the static files of an IDE into the browser's cache while `ide` is defined. */
export function usePrefetchedIde(ide: string | undefined): void {
  useEffect(() => {
    if (ide === undefined) return undefined
    const stop = new AbortController()
    // The IDE's page loads whatever is missing.
    prefetch(ide, stop.signal).catch(() => undefined)
    return () => stop.abort()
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
      if (signal.aborted) return
      const file = await fetch(address, { priority: 'low', redirect: 'manual' })
      await file.blob()
    }
  }
  await Promise.all(Array.from({ length: AT_ONCE }, load))
  if (!signal.aborted) window.localStorage.setItem(key, list)
}
