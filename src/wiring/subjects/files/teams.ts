import type { Api } from '../../../api/api.ts'
import { teamRoutes } from '../../../api/teams/teams.ts'
import type { Audit } from '../../../audit/audit-event.ts'
import { teamStore } from '../../../database/stores/teams/team-store.ts'
import { assignedIds } from '../../../database/stores/users/assignment-store.ts'
import type { LauncherClient } from '../../../launcher/service/client.ts'
import { findGroups, nameService } from '../../../system/accounts/accounts.ts'
import { ReconcileTeams } from '../../../teams/reconcile-teams.ts'
import type { TeamDeps } from '../../../teams/team-parts.ts'
import { Teams } from '../../../teams/teams.ts'
import type { OpenedNode } from '../../joined-cluster.ts'
import type { NodeControls } from '../../subject.ts'

interface TeamsDeps {
  readonly launcher: LauncherClient
  readonly audit: Audit
  readonly hint: NodeControls['hint']
}

/** Team folders. Members need accounts and groups of the system, because the kernel checks them. */
export function wireTeams(
  { live, database, log }: OpenedNode,
  { launcher, audit, hint }: TeamsDeps,
) {
  const store = teamStore(database)
  const order: TeamDeps['order'] = (wanted, signal) => launcher.orderForTeam(wanted, signal)
  const reconcile: TeamDeps['reconcile'] = (team) => hint('reconcile-teams', team)
  const groupsOf = async (user: string) => (await findGroups(user)) ?? []
  const teams = new Teams({ store, live, order, identify, groupsOf, reconcile })
  const task = new ReconcileTeams({
    store,
    live,
    order,
    identify,
    groupsOf,
    reconcile,
    assignedIds: async () =>
      live.config.accounts.uids === undefined ? new Map() : assignedIds(database),
    audit,
    log,
  })
  return {
    teams,
    routes: (api: Api) => teamRoutes(api, { teams, directory: live.config.teams.directory }),
    tasks: [task],
  }
}

async function identify(member: string): ReturnType<TeamDeps['identify']> {
  if (member.startsWith('@')) {
    const group = await nameService.findGroup(member.slice(1))
    return group && { name: `@${group.name}`, id: group.gid }
  }
  const account = await nameService.resolve(member)
  return account && { name: account.name, id: account.uid }
}
