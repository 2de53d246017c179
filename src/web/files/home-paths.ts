/** Shortens a path by writing `~` for the home folder. `home` is null while it is unknown. */
export function shortPath(path: string, home: string | null): string {
  return home !== null && path.startsWith(`${home}/`) ? `~${path.slice(home.length)}` : path
}

/** Returns the path that a user means by a typed one, in which a leading `~` stands for the home folder. */
export function fullPath(typed: string, home: string | null): string {
  const rest = /^~(\/.*)?$/s.exec(typed.trim())
  if (rest === null || home === null) return typed
  return rest[1] === undefined ? home : home.replace(/\/$/, '') + rest[1]
}

/** Returns what is wrong with a result of `fullPath`; undefined if it is absolute or empty. */
export function pathProblem(path: string): string | undefined {
  if (/^(?:\/|$)/.test(path.trim())) return undefined
  return /^~(?:\/|$)/.test(path.trim())
    ? 'Your home folder could not be looked up. Enter a path that starts with /.'
    : 'Enter a path that starts with / or ~/.'
}
