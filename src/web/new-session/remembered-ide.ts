import type { IdeStatus } from '../../ides/ide.ts'
import type { IdeName } from '../../config/ide-names.ts'

const KEY = 'atelier-ide'

/** Remembers the last chosen IDE in this browser. */
export function rememberIde(ide: IdeName): void {
  try {
    window.localStorage.setItem(KEY, ide)
  } catch {
    // Without storage, the first installed IDE is preselected.
  }
}

/** Returns the IDE to preselect: the one in the settings or the last chosen one if installed, else the first installed one. */
export function offeredIde(ides: readonly IdeStatus[], wish: IdeName | null): IdeName | null {
  const usable = ides.filter(({ state }) => state === 'installed')
  const last = usable.find(({ name }) => name === (wish ?? lastIde()))
  return (last ?? usable[0])?.name ?? null
}

/** Returns the IDE in the settings or the last chosen one, if it is installed; null for users who have chosen none. */
export function knownIde(ides: readonly IdeStatus[], wish: IdeName | null): IdeName | null {
  const known = wish ?? lastIde()
  return ides.find(({ name, state }) => name === known && state === 'installed')?.name ?? null
}

function lastIde(): string | null {
  try {
    return window.localStorage.getItem(KEY)
  } catch {
    return null
  }
}
