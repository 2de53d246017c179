import { z } from 'zod'
import type { UserAccess } from '../../auth/users/user-access.ts'
import type { LiveConfig } from '../../config/live-config.ts'
import { RIGHTS } from '../../config/tables/roles-table.ts'
import type { Api } from '../api.ts'
import { reachOf } from '../others.ts'
import { meResponse } from './me-json.ts'
import { type SignInWays, withProvider } from './sign-in-ways.ts'

export interface MeDeps {
  readonly host: string
  readonly live: Pick<LiveConfig, 'config'>
  readonly version: string
  readonly ways: () => SignInWays
  readonly accounts: Pick<UserAccess, 'accessEnd' | 'isDoubted'>
  readonly homeOf: (user: string) => Promise<string>
}

const homeResponse = z.object({
  path: z.string().describe('The absolute path for which `~` stands.'),
})

/** Returns the signed-in user with role and sign-in method, and the server; and the user's home directory. */
export function meRoutes(api: Api, { host, live, version, ways, accounts, homeOf }: MeDeps): void {
  api.add(
    'read',
    {
      id: 'getMe',
      method: 'get',
      path: '/me',
      summary: 'Get the signed-in user and the server',
      forReaders: true,
      responses: { 200: { description: 'The user and the server.', body: meResponse } },
    },
    (request) => ({
      status: 200,
      body: {
        user: request.user,
        role: request.role,
        ...(request.onlyReads && { onlyReads: true as const }),
        roles: request.roles?.names ?? [],
        rights: RIGHTS.filter((right) => reachOf({ ...request, right }) !== undefined),
        ...(request.roles?.reachOf('secrets') && {
          secretGroups: request.roles.groupsFor('secrets'),
        }),
        host,
        version,
        signIn: withProvider(ways()),
        ...(Object.keys(live.config.credentials).length > 0 && { hasCredentials: true as const }),
        ...(live.config.mail.host !== undefined && { hasMail: true as const }),
        accessEndsAt: accounts.accessEnd(request.user)?.toISOString() ?? null,
        mustSignInAgain: accounts.isDoubted(request.user),
      },
    }),
  )

  // Not a field of /me, which must respond while the name service does not.
  api.add(
    'read',
    {
      id: 'getHome',
      method: 'get',
      path: '/me/home',
      summary: 'Get the path of your home directory',
      responses: { 200: { description: 'The home directory.', body: homeResponse } },
    },
    async ({ user }) => ({ status: 200, body: { path: await homeOf(user) } }),
  )
}
