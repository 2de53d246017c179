import { succeeds, tryOr } from '../../system/fallbacks.ts'

/** A text that the browser keeps. If the browser refuses storage, reads return null and writes do nothing. */
export function storedText(area: 'localStorage' | 'sessionStorage', key: string) {
  return {
    read: (): string | null => tryOr(() => window[area].getItem(key), null),
    write: (text: string): void => void succeeds(() => window[area].setItem(key, text)),
    remove: (): void => void succeeds(() => window[area].removeItem(key)),
  }
}
