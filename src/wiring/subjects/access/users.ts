import type { Api } from '../../../api/api.ts'
import { type PersonalDataDeps, personalDataRoutes } from '../../../api/users/personal-data.ts'
import { realNameRoutes } from '../../../api/users/real-names.ts'
import { sessionLogRoutes } from '../../../api/users/session-log.ts'
import { userChangeRoutes } from '../../../api/users/user-changes.ts'
import { userRoutes } from '../../../api/users/users.ts'
import type { Audit } from '../../../audit/audit-event.ts'
import { chainKey } from '../../../audit/chain.ts'
import type { ApiTokens } from '../../../auth/api-tokens.ts'
import type { Clients } from '../../../auth/clients.ts'
import { PersonalData } from '../../../auth/users/personal-data.ts'
import { UserAdministration } from '../../../auth/users/user-administration.ts'
import { namedClusters } from '../../../config/launcher-clusters.ts'
import { PostgresAuditStore } from '../../../database/stores/audit/audit-store.ts'
import type { PostgresUsageStore } from '../../../database/stores/monitoring/usage-store.ts'
import { PostgresPersonalRows } from '../../../database/stores/users/personal-rows.ts'
import { PostgresUserChanges } from '../../../database/stores/users/user-changes.ts'
import type { Jobs } from '../../../jobs/jobs.ts'
import type { RunningJobs } from '../../../jobs/running-jobs.ts'
import type { Schedules } from '../../../jobs/schedules/schedules.ts'
import type { LauncherClient } from '../../../launcher/service/client.ts'
import type { Limits } from '../../../placement/limits.ts'
import type { Sessions } from '../../../sessions/sessions.ts'
import { findAccount } from '../../../system/accounts/accounts.ts'
import type { Teams } from '../../../teams/teams.ts'
import type { OpenedNode } from '../../joined-cluster.ts'
import type { SignInSubject } from './sign-in.ts'

interface UsersDeps {
  readonly signIn: SignInSubject
  readonly apiTokens: ApiTokens
  readonly sessions: Sessions
  readonly workbenchJobs: Jobs
  readonly runningJobs: RunningJobs
  readonly launcher: LauncherClient
  readonly schedules: Schedules
  readonly pastUse: PostgresUsageStore
  readonly userLimits: Limits
  readonly teams: Teams
  readonly audit: Audit
  readonly clientOf: Clients['clientOf']
}

/** What administrators see of users and do with them. */
export function wireUsers({ live, database, clusterKey }: OpenedNode, deps: UsersDeps) {
  const { apiTokens, sessions, workbenchJobs, runningJobs, launcher } = deps
  const { schedules, pastUse, userLimits, teams, audit, clientOf } = deps
  const { users, accounts, claims, roles, signIns, assigned, isAssigned, nameOf } = deps.signIn
  const changes = new PostgresUserChanges({ database })
  const userAdministration = new UserAdministration({
    users,
    store: changes,
    signIns,
    findAccount,
    isAssigned,
    createsAccounts: () =>
      assigned !== undefined || live.config.launcher.account_program !== undefined,
    nameOf,
    audit,
  })
  const personalData = new PersonalData({
    rows: new PostgresPersonalRows({ database }),
    entries: new PostgresAuditStore({ database }),
    store: changes,
    users,
    signIns,
    key: chainKey(clusterKey),
    audit,
  })
  const routeParts: PersonalDataDeps = {
    live,
    users,
    accounts,
    claims,
    roles,
    userAdministration,
    personalData,
    isAssigned,
    apiTokens,
    sessions,
    workbenchJobs,
    runningJobs,
    schedules,
    pastUse,
    userLimits,
    clientOf,
    newUsers: { assigned, users, audit },
    homes: {
      clusters: Object.fromEntries(namedClusters(live.config)),
      homeOf: async (user) => (await findAccount(user))?.home,
      offersOf: async (user, cluster) => (await launcher.as(user).clusterInfo(cluster))['offers'],
    },
  }
  return {
    userAdministration,
    personalData,
    routes(api: Api) {
      userRoutes(api, routeParts)
      realNameRoutes(api, { claims })
      sessionLogRoutes(api, { sessions })
      userChangeRoutes(api, routeParts, teams)
      personalDataRoutes(api, routeParts, teams)
    },
  }
}
