import type { Notices } from './notices.ts'
import type { Task } from '../system/task.ts'

/** Publishes notices when they begin or end. */
export class PublishNotices implements Task {
  readonly name = 'tell-notices'
  readonly period = 1000
  readonly #notices: Pick<Notices, 'look'>

  constructor({ notices }: { notices: Pick<Notices, 'look'> }) {
    this.#notices = notices
  }

  /** Uses the cache, which is refreshed regularly. */
  async run(): Promise<void> {
    await this.#notices.look()
  }
}
