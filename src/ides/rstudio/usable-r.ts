import { existsSync } from 'node:fs'
import { join } from 'node:path'

/** The oldest R that RStudio 2024.04 supports. */
const OLDEST_R = '3.6'
/** The newest R that has all functions of its rsession. */
const SUPPORTED_R = '4.4'

/** The newest R that Atelier's RStudio can run, with the library of r-contexts.c. */
export const NEWEST_R = '4.5'
/** That library. The loader finds it by this name in the folder `env/lib` of rsession's build. */
export const R_LIBRARY = `libatelier-r-${NEWEST_R}.so`

/** Returns the path of `R_LIBRARY` in a build. */
export function rLibraryIn(build: string): string {
  return join(build, 'env/lib', R_LIBRARY)
}

/** Returns the newest R for the rsession of a build. Builds of earlier releases lack the library. */
export function newestR(hasLibrary: boolean): string {
  return hasLibrary ? NEWEST_R : SUPPORTED_R
}

/** Returns `newestR` for a build on this host. */
export function newestRIn(build: string): string {
  return newestR(existsSync(rLibraryIn(build)))
}

/** Returns the minor version, such as 4.4 for 4.4.3. */
export function seriesOf(version: string): string | undefined {
  return /^\d+\.\d+/.exec(version)?.[0]
}

/** Says in a clause why an rsession that runs R up to `newest` cannot run this one. Returns undefined if it can. */
export function problemWithR(
  r: { version: string; static?: boolean },
  newest: string,
): string | undefined {
  const compare = (other: string) =>
    (seriesOf(r.version) ?? '0').localeCompare(other, 'en', { numeric: true })
  if (compare(OLDEST_R) < 0 || compare(newest) > 0) {
    return `RStudio needs R ${OLDEST_R} to ${newest} on this server`
  }
  return r.static ? 'RStudio needs an R that was built with --enable-R-shlib' : undefined
}

/** Says in a clause why this version of RStudio Server cannot run this R. Returns undefined if it can, or is unknown. */
export function problemWithServer(
  r: { version: string },
  serverVersion: string | null,
): string | undefined {
  const isOlder = (version: string, other: string) =>
    version.localeCompare(other, 'en', { numeric: true }) < 0
  if (serverVersion === null || isOlder(r.version, '4.6')) return undefined
  return isOlder(serverVersion, '2026.04')
    ? `RStudio Server ${serverVersion} runs R only up to 4.5, and newer ones need 2026.04`
    : undefined
}

/** Returns the library that rsession must preload for this version of R; empty if it needs none. */
export function preloadFor(version: string): string {
  return seriesOf(version) === NEWEST_R ? R_LIBRARY : ''
}
