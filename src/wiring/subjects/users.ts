import { type PersonalDataParts, personalDataRoutes } from '../../api/users/personal-data.ts'
import { sessionLogRoutes } from '../../api/users/session-log.ts'
import { userChangeRoutes } from '../../api/users/user-changes.ts'
import { userRoutes } from '../../api/users/users.ts'
import { namedClusters } from '../../config/launcher-clusters.ts'
import type { PostgresUsageStore } from '../../database/stores/monitoring/usage-store.ts'
import type { Schedules } from '../../jobs/schedules/schedules.ts'
import { findAccount } from '../../system/accounts/accounts.ts'
import type { Teams } from '../../teams/teams.ts'
import type { OpenedNode } from '../joined-cluster.ts'
import type { Shared } from '../shared-services.ts'
import type { Subject } from '../subject.ts'

type Parts = Shared<
  'signInServices' | 'apiTokens' | 'sessions' | 'workbenchJobs' | 'runningJobs' | 'launcher'
> & { readonly schedules: Schedules; readonly pastUse: PostgresUsageStore; readonly teams: Teams }

/** What administrators see of users and do with them. */
export function wireUsers(
  { live }: OpenedNode,
  {
    signInServices,
    apiTokens,
    sessions,
    workbenchJobs,
    runningJobs,
    launcher,
    schedules,
    pastUse,
    teams,
  }: Parts,
): Subject {
  const { users, accounts, claims, roles, clientOf } = signInServices
  const { userAdministration, personalData } = signInServices
  const routeParts: PersonalDataParts = {
    live,
    users,
    accounts,
    claims,
    roles,
    userAdministration,
    personalData,
    isAssigned: signInServices.isAssigned,
    apiTokens,
    sessions,
    workbenchJobs,
    runningJobs,
    schedules,
    pastUse,
    clientOf,
    homes: {
      clusters: Object.fromEntries(namedClusters(live.config)),
      homeOf: async (user) => (await findAccount(user))?.home,
      offersOf: async (user, cluster) => (await launcher.as(user).clusterInfo(cluster))['offers'],
    },
  }
  return {
    routes(api) {
      userRoutes(api, routeParts)
      sessionLogRoutes(api, { sessions })
      userChangeRoutes(api, routeParts, teams)
      personalDataRoutes(api, routeParts, teams)
    },
  }
}
