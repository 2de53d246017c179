import type { Config } from '../../config.ts'
import { renewsOffline, usesProvider } from '../../config/tables/auth-table.ts'
import { OVERDUE_MS, type User } from './user.ts'

/** The sentences for administrators about users whom the identity provider does not confirm, by cause. */
export const UNCONFIRMED = {
  method: 'The user has not signed in at the identity provider since auth.method changed.',
  issuer: 'The user has not signed in since auth.openid_issuer changed.',
  renewal: 'Atelier has no working refresh token for the user.',
  doubt: 'The user may have left the identity provider, and must sign in again to keep access.',
} as const

/** Returns why Atelier would not notice that the provider has disabled a user, although the configuration promises it. */
export function whyUnconfirmed(
  { person, confirmedAt, uncheckedSince, doubtedAt, renewal }: User,
  auth: Pick<
    Config['auth'],
    'method' | 'oauth_service' | 'openid_issuer' | 'openid_scopes' | 'openid_renew_seconds'
  >,
  now: number,
): keyof typeof UNCONFIRMED | undefined {
  if (!usesProvider(auth.method)) return undefined
  if (uncheckedSince !== null) return 'method'
  if (doubtedAt !== undefined) return 'doubt'
  if (auth.method !== 'openid' || confirmedAt === null) return undefined
  if (person !== null && bare(person.issuer) !== bare(auth.openid_issuer ?? '')) return 'issuer'
  if (!renewsOffline(auth)) return undefined
  const isOverdue = now - confirmedAt.getTime() > auth.openid_renew_seconds * 1000 + OVERDUE_MS
  return renewal === null || isOverdue ? 'renewal' : undefined
}

function bare(issuer: string): string {
  return issuer.replace(/\/+$/, '')
}
