import { whyUnconfirmed } from '../../../auth/users/confirmations.ts'
import { findObstacle } from '../../../auth/users/user.ts'
import { usesProvider } from '../../../config/tables/auth-table.ts'
import { PostgresUserStore } from '../../../database/stores/users/user-store.ts'
import { formatCount } from '../../../system/formats/format-count.ts'
import { ownCommand } from '../../../system/own-command.ts'
import { ok, warning, type Check } from '../check.ts'

const CAUSES = {
  method: 'auth.method has changed',
  issuer: 'auth.openid_issuer has changed',
  renewal: 'Atelier has no working refresh token',
  doubt: 'a renewal has left in doubt whether they are still there',
} as const

/** Finds users who keep their access although the identity provider does not confirm them. */
export const confirmations: Check = {
  name: 'confirmations',
  area: 'users',
  looksAt: 'users whom the identity provider does not confirm',
  isFor: ({ auth }) => usesProvider(auth.method),
  async run({ config: { auth }, database }) {
    const now = Date.now()
    const circumstances = {
      uid: undefined,
      claimsLast: auth.lifetime_seconds * 1000,
      plainClaimsLast: auth.confirmation_seconds * 1000,
      doubtLasts: auth.openid_doubt_seconds * 1000,
      now,
    }
    const causes = (await new PostgresUserStore({ database: await database() }).list())
      .filter((user) => findObstacle(user, circumstances) === undefined)
      .flatMap((user) => whyUnconfirmed(user, auth, now) ?? [])
    if (causes.length === 0) return ok('No user with access waits for a confirmation.')
    const why = [...new Set(causes)].map((cause) => CAUSES[cause]).join(', or ')
    return warning(
      `The identity provider does not confirm ${formatCount(causes.length, 'user')} with access, because ${why}.`,
      `Ask them to sign in again before their access ends, and lock those who have left. This marks them as unconfirmed: ${ownCommand('user list')}`,
    )
  },
}
