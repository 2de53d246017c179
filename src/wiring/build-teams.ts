import type { Audit } from '../audit/audit-event.ts'
import { teamStore } from '../database/stores/teams/team-store.ts'
import type { LauncherClient } from '../launcher/service/client.ts'
import { findGroups, nameService } from '../system/accounts/accounts.ts'
import { ReconcileTeams } from '../teams/reconcile-teams.ts'
import type { TeamParts } from '../teams/team-parts.ts'
import { Teams } from '../teams/teams.ts'
import type { OpenedNode } from './joined-cluster.ts'

/** The services of team folders. Nothing is started. */
export type TeamServices = ReturnType<typeof buildTeams>

/** Creates the services of team folders. Members need accounts and groups of the system, because the kernel checks them. */
export function buildTeams(
  { live, database, log }: OpenedNode,
  more: Pick<TeamParts, 'reconcile'> & { launcher: LauncherClient; audit: Audit },
) {
  const parts: TeamParts = {
    reconcile: more.reconcile,
    store: teamStore(database),
    live,
    order: (order, signal) => more.launcher.orderForTeam(order, signal),
    groupsOf: async (user) => (await findGroups(user)) ?? [],
    async identify(member) {
      if (member.startsWith('@')) {
        const group = await nameService.findGroup(member.slice(1))
        return group && { name: `@${group.name}`, id: group.gid }
      }
      const account = await nameService.resolve(member)
      return account && { name: account.name, id: account.uid }
    },
  }
  const task = new ReconcileTeams({ ...parts, audit: more.audit, log })
  return { teams: new Teams(parts), directory: live.config.teams.directory, task }
}
