import { useEffect } from 'react'
import { isBuiltIn } from '../../config/ide-names.ts'

/** Browsers open six connections to a host. The page needs the others for its events. */
const AT_ONCE = 4

/** The longest time for which downloads delay the IDE, in ms. */
const FINISH_MS = 10_000

/** The downloads for one IDE. */
interface Prefetch {
  readonly ide: string
  readonly stop: AbortController
  /** Set when no further download may begin. */
  isFinishing?: true
  ended?: Promise<void>
}

/** The latest prefetch. It outlasts the dialog for a new session, so that the session's page does not begin again. */
let latest: Prefetch | undefined

/** Loads the static files of an IDE into the browser's cache. Choosing another IDE cancels the downloads. */
export function usePrefetchedIde(ide: string | undefined): void {
  useEffect(() => {
    if (ide === undefined || !isBuiltIn(ide) || ide === latest?.ide) return
    latest?.stop.abort()
    latest = { ide, stop: new AbortController() }
    // The IDE's page loads whatever is missing.
    latest.ended = download(latest).catch(() => undefined)
  }, [ide])
}

/** Resolves when the running downloads for this IDE have ended. Leaving the page would cancel them, and the IDE would begin them again. */
export async function finishPrefetch(ide: string): Promise<void> {
  if (latest?.ide !== ide) return
  latest.isFinishing = true
  await Promise.race([latest.ended, new Promise((resolve) => setTimeout(resolve, FINISH_MS))])
}

async function download(prefetch: Prefetch): Promise<void> {
  const { ide, stop } = prefetch
  const { signal } = stop
  const response = await fetch(`/ide-files/start/${ide}`, { signal })
  const list = await response.text()
  // Reading the files from the cache would only take processor time.
  const key = `atelier-prefetched-${ide}`
  if (window.localStorage.getItem(key) === list) return
  const left = (JSON.parse(list) as string[]).values()
  const load = async (): Promise<void> => {
    for (const address of left) {
      if (prefetch.isFinishing) return
      const file = await fetch(address, { priority: 'low', redirect: 'manual', signal })
      await file.blob()
    }
  }
  await Promise.all(Array.from({ length: AT_ONCE }, load))
  // The IDE itself loads the files that were left.
  window.localStorage.setItem(key, list)
}
