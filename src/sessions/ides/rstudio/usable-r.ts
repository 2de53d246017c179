/** The oldest R that RStudio 2024.04 supports. */
export const OLDEST_R = '3.6'

/** The newest R that Atelier's RStudio can run. Its rsession calls functions that R 4.5 does not export. */
export const NEWEST_R = '4.4'

/** Returns whether the rsession that Atelier installs can run this version of R, such as 4.4.3. */
export function canRunR(version: string): boolean {
  const series = /^\d+\.\d+/.exec(version)?.[0]
  if (series === undefined) return false
  const compare = (other: string) => series.localeCompare(other, 'en', { numeric: true })
  return compare(OLDEST_R) >= 0 && compare(NEWEST_R) <= 0
}

/** Says in a clause why that rsession cannot run an R. Returns undefined if it can. */
export function problemWithR(r: { version: string; static?: boolean }): string | undefined {
  if (!canRunR(r.version)) return `RStudio needs R ${OLDEST_R} to ${NEWEST_R} on this server`
  return r.static ? 'RStudio needs an R that was built with --enable-R-shlib' : undefined
}
