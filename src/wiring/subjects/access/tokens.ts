import type { Api } from '../../../api/api.ts'
import { tokenRoutes } from '../../../api/sign-in/tokens.ts'
import { ApiTokens } from '../../../auth/api-tokens.ts'
import type { UserAccess } from '../../../auth/users/user-access.ts'
import { PostgresApiTokens } from '../../../database/stores/auth/api-tokens.ts'
import type { OpenedNode } from '../../joined-cluster.ts'

/** API tokens. */
export function wireTokens(
  { database }: OpenedNode,
  { accounts }: { readonly accounts: UserAccess },
) {
  const apiTokens = new ApiTokens({
    store: new PostgresApiTokens({ database }),
    isRevoked: (user, at) => accounts.isRevoked(user, at),
  })
  return { apiTokens, routes: (api: Api) => tokenRoutes(api, { apiTokens }) }
}
