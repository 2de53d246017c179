import type { Task } from '../system/task.ts'
import type { UsageStore } from './history/usage-report.ts'

/** How many users are looked up at the same time. The name service gathers them into few calls. */
const AT_ONCE = 100

interface BillRunsDeps {
  readonly store: Pick<UsageStore, 'unbilledUsers' | 'bill'>
  /** Returns undefined if the account does not exist. Throws if the name service does not answer. */
  readonly groupsOf: (user: string) => Promise<readonly string[] | undefined>
}

/** Records the groups of their owners in new runs, so that later changes of groups do not change past usage. */
export class BillRuns implements Task {
  readonly name = 'bill-runs'
  readonly period = 10_000
  readonly #deps: BillRunsDeps

  constructor(deps: BillRunsDeps) {
    this.#deps = deps
  }

  /** Leaves out the private group that has the user's name. Calls may overlap. */
  async run(): Promise<void> {
    const { store, groupsOf } = this.#deps
    const users = await store.unbilledUsers()
    for (let at = 0; at < users.length; at += AT_ONCE) {
      const some = users.slice(at, at + AT_ONCE)
      const found = await Promise.all(some.map(groupsOf))
      for (const [index, user] of some.entries()) {
        const groups = found[index]?.filter((group) => group !== user)
        await store.bill(user, groups?.toSorted())
      }
    }
  }
}
