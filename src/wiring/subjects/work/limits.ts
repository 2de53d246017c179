import type { Api } from '../../../api/api.ts'
import { profileRoutes } from '../../../api/sessions/profiles.ts'
import { Grants, Profiles } from '../../../placement/grants.ts'
import { Limits } from '../../../placement/limits.ts'
import { groupsOf } from '../../../system/accounts/accounts.ts'
import type { OpenedNode } from '../../joined-cluster.ts'

export type LimitsSubject = ReturnType<typeof wireLimits>

/** The limits of users, and the resource profiles that they can choose. */
export function wireLimits({ live }: OpenedNode) {
  const userLimits = new Limits({ configured: () => live.config, groupsOf })
  const profiles = new Profiles({ configured: () => live.config.profiles, limits: userLimits })
  return {
    userLimits,
    profiles,
    grants: new Grants({ limits: userLimits, profiles }),
    routes: (api: Api) => profileRoutes(api, { profiles }),
  }
}
