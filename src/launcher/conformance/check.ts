import type { Bench } from './bench.ts'
import type { Conversation } from './conversation.ts'
import type { Jobs } from './jobs.ts'

/** What a check works with: the shared plugin, and jobs that are stopped after the check. */
export interface CheckDeps {
  readonly bench: Bench
  readonly plugin: Conversation
  readonly jobs: Jobs
}

export interface Check {
  /** A short name, for the options --only and --skip. */
  readonly name: string
  /** What the plugin must do, as the end of the sentence “The plugin …”. */
  readonly behaviour: string
  /** The rule in the protocol. */
  readonly says: string
  /**
   * Resolves if the plugin meets the requirement. Throws CheckFailure if it does not, and NotSupported if the plugin
   * reports that it does not support it.
   */
  run(deps: CheckDeps): Promise<void>
}
