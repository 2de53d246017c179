import { tryOr } from '../../system/fallbacks.ts'
import { parseSettings, type Settings } from './settings.ts'

/** The key of the settings in the browser's storage; public/colour-scheme.js reads it too. */
export const SETTINGS_KEY = 'atelier-settings'

/** Stores the settings in the browser. If storage is blocked, they last until the page is closed. */
export class SettingsStore {
  readonly #storage: () => Pick<Storage, 'getItem' | 'setItem'>
  readonly #listeners = new Set<() => void>()
  #settings: Settings

  /** `storage` may throw if the browser blocks storage. */
  constructor({ storage }: { storage: () => Pick<Storage, 'getItem' | 'setItem'> }) {
    this.#storage = storage
    this.#settings = this.#read()
  }

  /** Returns the current settings; the same object until one changes. */
  readonly current = (): Settings => this.#settings

  /** Changes and stores some settings. */
  change(changes: Partial<Settings>): void {
    this.#settings = { ...this.#settings, ...changes }
    try {
      this.#storage().setItem(SETTINGS_KEY, JSON.stringify(this.#settings))
    } catch {
      // The settings still apply to this page.
    }
    this.#notify()
  }

  /** Reads the settings that another tab has stored. */
  reload(): void {
    this.#settings = this.#read()
    this.#notify()
  }

  /** Calls `listener` after each change; returns a function that unsubscribes. */
  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  #read(): Settings {
    return parseSettings(tryOr(() => this.#storage().getItem(SETTINGS_KEY), null))
  }

  #notify(): void {
    for (const listener of this.#listeners) listener()
  }
}
