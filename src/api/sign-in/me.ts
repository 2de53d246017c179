import type { UserAccess } from '../../auth/users/user-access.ts'
import type { Api } from '../api.ts'
import { meAnswer } from './me-json.ts'
import { type SignInWays, withProvider } from './sign-in-ways.ts'

/** Dependencies of the route for the signed-in user. */
export interface MeParts {
  readonly host: string
  readonly version: string
  readonly ways: () => SignInWays
  readonly accounts: Pick<UserAccess, 'accessEnd'>
}

/** Returns the signed-in user with role and sign-in method, and the server. */
export function meRoutes(api: Api, { host, version, ways, accounts }: MeParts): void {
  api.add(
    'read',
    {
      id: 'getMe',
      method: 'get',
      path: '/me',
      summary: 'Get the signed-in user and the server',
      answers: { 200: { description: 'The user and the server.', body: meAnswer } },
    },
    ({ user, role }) => ({
      status: 200,
      body: {
        user,
        role,
        host,
        version,
        signIn: withProvider(ways()),
        accessEndsAt: accounts.accessEnd(user)?.toISOString() ?? null,
      },
    }),
  )
}
