import type { LiveConfig } from '../../config/live-config.ts'
import { groupsOfRoles } from '../../config/tables/roles-table.ts'
import type { Task } from '../../system/task.ts'
import type { AccountCache } from '../account-access.ts'

/** Stores which unfinished sessions and jobs ran while their owner was in a group. Every method throws DATABASE_UNAVAILABLE. */
export interface RoleWorkStore {
  /** Returns the users with sessions or jobs that have not ended. */
  owners(): Promise<readonly string[]>
  /** Adds the present work of these members, and forgets work that has ended. */
  note(members: readonly { readonly user: string; readonly group: string }[]): Promise<void>
  list(
    groups: readonly string[],
  ): Promise<readonly { readonly id: string; readonly user: string }[]>
}

interface NoteRoleWorkDeps {
  readonly live: Pick<LiveConfig, 'config'>
  readonly accounts: Pick<AccountCache, 'account'>
  readonly store: RoleWorkStore
}

/** Returns the task that notes the work of the groups that roles cover. A role then keeps it if its owner leaves the group. */
export function noteRoleWork({ live, accounts, store }: NoteRoleWorkDeps): Task {
  return {
    name: 'note-role-work',
    period: 10_000,
    async run() {
      const { covered } = groupsOfRoles(live.config.roles)
      if (covered.length === 0) return
      const members = await Promise.all(
        (await store.owners()).map(async (user) => {
          const { groups = [] } = (await accounts.account(user)) ?? {}
          return groups.filter((group) => covered.includes(group)).map((group) => ({ user, group }))
        }),
      )
      await store.note(members.flat())
    },
  }
}
