import { ConfigError, type Config } from '../config.ts'
import { planReload } from './reload.ts'

/** What a reload did, for a log or a terminal. */
export interface ReloadReport {
  readonly level: 'info' | 'warn' | 'error'
  readonly text: string
  /** The keys or the mistakes that `text` refers to. */
  readonly about: readonly string[]
}

/** The result of a reload, without values or messages, which may contain secrets. */
export type ReloadOutcome =
  | { readonly changed: readonly string[]; readonly needRestart: readonly string[] }
  | { readonly mistakes: number }

/** The configuration in force, which a reload can change. Read `config` each time, or listen for changes. */
export class LiveConfig {
  readonly #listeners: ((config: Config) => void)[] = []
  readonly #readers: ((config: Config) => void)[] = []
  readonly #witnesses: ((outcome: ReloadOutcome) => void)[] = []
  #config: Config

  constructor(config: Config) {
    this.#config = config
  }

  get config(): Config {
    return this.#config
  }

  /** Calls `listener` with the configuration after each reload that changes a value. */
  onChange(listener: (config: Config) => void): void {
    this.#listeners.push(listener)
  }

  /**
   * Calls `listener` after each reload, even without changed values, because files that the configuration names may
   * have changed.
   */
  onReload(listener: (config: Config) => void): void {
    this.#readers.push(listener)
  }

  /** Calls `listener` with the result of each reload, also of one that was refused. */
  onOutcome(listener: (outcome: ReloadOutcome) => void): void {
    this.#witnesses.push(listener)
  }

  /**
   * Applies the reloadable keys of the configuration that `read` returns, and returns a report. If `read` throws
   * ConfigError, the current configuration stays in force.
   */
  reload(read: () => Config): readonly ReloadReport[] {
    try {
      const { config, changed, needRestart } = planReload(this.#config, read())
      this.#config = config
      for (const listener of this.#witnesses) listener({ changed, needRestart })
      if (changed.length > 0) for (const listener of this.#listeners) listener(config)
      for (const listener of this.#readers) listener(config)
      const reports: ReloadReport[] = [
        { level: 'info', text: 'The configuration was reloaded; changed keys', about: changed },
      ]
      const text = 'These changed keys need a restart'
      if (needRestart.length > 0) reports.push({ level: 'warn', text, about: needRestart })
      return reports
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error
      for (const listener of this.#witnesses) listener({ mistakes: error.problems.length })
      const text = 'The new configuration has mistakes, so the previous one stays in force'
      return [{ level: 'error', text, about: error.problems }]
    }
  }
}
