import type { Language } from '../../ides/environments/language-version.ts'
import type { Settings } from '../settings/settings.ts'

const KEY = 'atelier-r'

/** Remembers the R of the last session in this browser; empty for the default. The server remembers Python, for each folder. */
export function rememberR(id: string): void {
  try {
    window.localStorage.setItem(KEY, id)
  } catch {
    // Without storage, the default is preselected.
  }
}

function rememberedR(): string {
  try {
    return window.localStorage.getItem(KEY) ?? ''
  } catch {
    return ''
  }
}

/** Returns the version to preselect for a session: the one in the settings, or else the last chosen one; empty for the default. */
export function firstVersion(language: Language, settings: Settings): string {
  return settings[language] ?? (language === 'r' ? rememberedR() : '')
}
