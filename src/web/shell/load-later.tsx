import { type ComponentType, lazy, type LazyExoticComponent, type ReactNode } from 'react'
import { LoadProblem } from './load-problem.tsx'

const WHY = new Error(
  'Atelier was upgraded since you opened this page, or does not respond. "Try again" reloads the page, ' +
    'and text that you have not submitted is lost.',
)

/** The same key as in public/load-again.js, so that the two together reload only once. */
const KEY = 'atelier-loaded-again'
const PAUSE_MS = 60_000

export type TabStorage = Pick<Storage, 'getItem' | 'setItem'>

interface ReloadDeps {
  /** Returns the storage of this tab; may throw if the browser blocks it. */
  readonly storage: () => TabStorage
  /** Returns the time in ms since 1970. */
  readonly now: () => number
  /** Checks that the server responds. If not, a reload would end at the browser's error page. */
  readonly isServerUp: () => Promise<boolean>
  readonly reload: () => void
}

/** Loads a part of a page when it is first shown. On failure, shows a message with a button that reloads the page. */
export function partLater<P extends object>(
  load: () => Promise<ComponentType<P>>,
): LazyExoticComponent<ComponentType<P>> {
  return lazy(async () => ({ default: await load().catch(() => NotLoaded) }))
}

/**
 * Loads a whole page when it is first shown. On failure, reloads the browser page once. The failure is usual after an upgrade,
 * when no node has the old file, and nothing is lost because the user has not typed anything on the new page yet.
 */
export function pageLater<P extends object>(
  load: () => Promise<ComponentType<P>>,
): LazyExoticComponent<ComponentType<P>> {
  return partLater(async () => {
    try {
      return await load()
    } catch (error) {
      // Keeps the loading state until the browser has reloaded the page.
      if (await reloadOnce(browser)) await new Promise(() => undefined)
      throw error
    }
  })
}

const browser = {
  storage: () => window.sessionStorage,
  now: () => Date.now(),
  isServerUp: async () => (await fetch('/', { method: 'HEAD', cache: 'no-store' })).ok,
  reload: () => window.location.reload(),
}

function NotLoaded(): ReactNode {
  return (
    <LoadProblem
      title="This could not be loaded"
      error={WHY}
      onRetry={() => window.location.reload()}
    />
  )
}

/** Reloads the page and returns true, unless this tab did so in the last minute or storage is blocked. */
export async function reloadOnce(deps: ReloadDeps): Promise<boolean> {
  try {
    const last = Number(deps.storage().getItem(KEY))
    if (deps.now() - last < PAUSE_MS || !(await deps.isServerUp())) return false
    deps.storage().setItem(KEY, String(deps.now()))
  } catch {
    return false
  }
  deps.reload()
  return true
}
