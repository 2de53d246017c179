import { z } from 'zod'
import type { ProviderUsers } from '../../auth/openid/users.ts'
import { RIGHTS } from '../../config/tables/roles-table.ts'
import type { Api } from '../api.ts'
import { type Caller, reachOf } from '../others.ts'

const listRealNames = {
  id: 'listRealNames',
  method: 'get',
  path: '/real-names',
  summary: 'List the names that the identity provider has sent for the users whom you administer',
  description: 'The list is empty without a role, and for a token without the scope "admin".',
  errors: ['NAME_SERVICE_UNAVAILABLE'],
  responses: {
    200: {
      description: 'The users who have such a name.',
      body: z.object({ items: z.array(z.object({ user: z.string(), realName: z.string() })) }),
    },
  },
} as const

/** The route from which pages add real names to their lists of users. */
export function realNameRoutes(
  api: Api,
  { claims }: { readonly claims: Pick<ProviderUsers, 'all'> },
): void {
  api.add('read', listRealNames, async (request) => {
    const isCovered = await coveredByAnyRight(request)
    const items = [...(await claims.all()).values()].flatMap(({ user, realName }) =>
      realName !== undefined && isCovered(user) ? { user, realName } : [],
    )
    return { status: 200, body: { items } }
  })
}

async function coveredByAnyRight(caller: Caller): Promise<(user: string) => boolean> {
  const covered = new Set<string>()
  for (const reach of RIGHTS.flatMap((right) => reachOf({ ...caller, right }) ?? [])) {
    const names = await reach.names()
    if (names === undefined) return () => true
    for (const name of names) covered.add(name)
  }
  return (user) => covered.has(user)
}
