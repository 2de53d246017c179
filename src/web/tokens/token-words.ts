import type { Scope } from '../../auth/api-token.ts'
import type { TokenView } from './token-view.ts'

export const SCOPE_WORDS: readonly { scope: Scope; title: string; allows: string }[] = [
  {
    scope: 'read',
    title: 'Read',
    allows:
      'See your sessions and jobs, their output, the names of your files, and the IDEs and versions on the server.',
  },
  {
    scope: 'sessions',
    title: 'Sessions',
    allows: 'Start, rename and stop your sessions.',
  },
  {
    scope: 'jobs',
    title: 'Jobs',
    allows: 'Run, schedule and stop your jobs. A job can read and change your files.',
  },
  {
    scope: 'files',
    title: 'Files',
    allows: 'Read, upload, rename and remove your files.',
  },
  {
    scope: 'ssh',
    title: 'SSH',
    allows: 'Connect to your sessions with SSH, which can read and change your files.',
  },
  {
    scope: 'admin',
    title: 'Admin',
    allows:
      'Create and revoke your tokens, and manage the cluster if you are an administrator. Few programs need this.',
  },
]

/** The lifetimes of a token in days; null means that it never expires. */
export const LIFETIMES: readonly { days: number | null; label: string }[] = [
  { days: 30, label: '30 days' },
  { days: 90, label: '90 days' },
  { days: 365, label: '1 year' },
  { days: null, label: 'Never' },
]

const DAY_MS = 24 * 60 * 60 * 1000
const SOON_DAYS = 7

/** Returns the expiry status of a token; `now` is the server's time in ms. */
export function expiryOf(
  { expiresAt }: Pick<TokenView, 'expiresAt'>,
  now: number,
): 'never' | 'later' | 'soon' | 'expired' {
  if (expiresAt === null) return 'never'
  const left = Date.parse(expiresAt) - now
  if (left <= 0) return 'expired'
  return left < SOON_DAYS * DAY_MS ? 'soon' : 'later'
}

/** Returns a command that tests a token; it reads the token from a variable, to keep it out of the shell history. */
export function curlExample(origin: string): string {
  return `curl -H "Authorization: Bearer $ATELIER_TOKEN" ${origin}/api/v1/sessions`
}
