import { storedText } from '../shell/storage.ts'
import { nextPath } from './next-path.ts'

const stored = storedText('sessionStorage', 'atelier-next')

/** Remembers where this tab goes after the sign-in; ignores anything except a path of this site. */
export function rememberNext(wanted: string | null): void {
  const next = nextPath(wanted, window.location.origin)
  if (next !== null) stored.write(next)
}

/** Returns the remembered path and forgets it; `/` if there is none. */
export function takeNext(): string {
  const next = readNext()
  stored.remove()
  return next ?? '/'
}

/** Returns the remembered path, or null if there is none. */
export function readNext(): string | null {
  return nextPath(stored.read(), window.location.origin)
}
