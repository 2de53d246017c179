import type { IdeName } from '../../config/ide-names.ts'
import { storedText } from '../shell/storage.ts'
import type { IdeOffer } from './ide-offers.ts'

const stored = storedText('localStorage', 'atelier-ide')
const RECENT = 6

/** Remembers the chosen IDEs in this browser. */
export function rememberIde(ide: IdeName): void {
  stored.write([...new Set([ide, ...recentIdes()])].slice(0, RECENT).join(' '))
}

/** Returns the IDE to preselect: the one in the settings or the last chosen one if installed, else the first installed one. */
export function offeredIde(ides: readonly IdeOffer[], request: IdeName | null): IdeName | null {
  const usable = ides.filter(({ state }) => state === 'installed')
  const last = usable.find(({ name }) => name === (request ?? recentIdes()[0]))
  return (last ?? usable[0])?.name ?? null
}

/** Returns the IDE in the settings or the last chosen one, if it is installed; null for users who have chosen none. */
export function knownIde(ides: readonly IdeOffer[], request: IdeName | null): IdeName | null {
  const known = request ?? recentIdes()[0]
  return ides.find(({ name, state }) => name === known && state === 'installed')?.name ?? null
}

/** Returns the IDEs that the user has chosen in this browser, the latest first. */
export function recentIdes(): readonly IdeName[] {
  return stored.read()?.split(' ') ?? []
}
