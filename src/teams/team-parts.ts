import type { Config } from '../config.ts'
import type { TeamOrder, TeamReport } from '../launcher/service/team-folders.ts'
import type { Member, TeamStore } from './team.ts'

/** Dependencies of `Teams` and its task. */
export interface TeamDeps {
  readonly store: TeamStore
  readonly live: { readonly config: Pick<Config, 'teams' | 'launcher'> }
  readonly order: (order: TeamOrder, signal: AbortSignal) => AsyncIterable<TeamReport>
  /** Returns a user or `@group` as the name service spells it. Throws NAME_SERVICE_UNAVAILABLE. */
  readonly identify: (member: string) => Promise<Pick<Member, 'name' | 'id'> | undefined>
  readonly groupsOf: (user: string) => Promise<readonly string[]>
  /** Runs the task that changes the folders. */
  readonly reconcile: (team: string) => void
}
