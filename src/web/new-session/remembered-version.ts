import type { Language } from '../../environments/language-version.ts'
import type { Settings } from '../settings/settings.ts'
import { storedText } from '../shell/storage.ts'

const stored = storedText('localStorage', 'atelier-r')

/** Remembers the R of the last session in this browser; empty for the default. The server remembers Python, for each folder. */
export function rememberR(id: string): void {
  stored.write(id)
}

/** Returns the version to preselect for a session: the one in the settings, or else the last chosen one; empty for the default. */
export function firstVersion(language: Language, settings: Settings): string {
  return settings[language] ?? (language === 'r' ? (stored.read() ?? '') : '')
}
