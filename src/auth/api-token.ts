import type { Origin } from '../audit/audit-event.ts'
import { AtelierError } from '../errors.ts'

/** What a request may do. */
export const SCOPES = ['read', 'sessions', 'jobs', 'files', 'ssh', 'admin'] as const

export type Scope = (typeof SCOPES)[number]

/** The scopes and the lifetime of the token that `atelier login` gets. */
export const CLIENT_SCOPES: readonly Scope[] = ['read', 'sessions', 'jobs', 'ssh']
export const CLIENT_DAYS = 90

const MEANINGS: Readonly<Record<Scope, string>> = {
  read: 'only view',
  sessions: 'start, change and stop sessions',
  jobs: 'submit, schedule and stop jobs',
  files: 'read and change files',
  ssh: 'connect to sessions with SSH',
  admin: 'create and revoke tokens, and manage the cluster',
}

/** Explains every scope, for the API document and the command line. */
export const SCOPE_HELP = SCOPES.map((scope) => `${scope}: ${MEANINGS[scope]}.`).join(' ')

/** Throws FORBIDDEN_SCOPE unless a request with these scopes has the needed one. */
export function requireScope(scopes: readonly Scope[], needed: Scope): void {
  if (scopes.includes(needed)) return
  throw missingScope(needed)
}

export function missingScope(scope: Scope): AtelierError {
  const message = `This requires the scope "${scope}", which your API token does not have. Create a token with that scope in your browser, on the page "API tokens". In a session, put it into ATELIER_TOKEN.`
  return new AtelierError('FORBIDDEN_SCOPE', message)
}

/** An API token without the token itself. */
export interface ApiToken {
  readonly id: string
  readonly user: string
  readonly name: string
  readonly scopes: readonly Scope[]
  readonly createdAt: Date
  /** Null if the token never expires. */
  readonly expiresAt: Date | null
  /** Accurate to a minute; null before the first use. */
  readonly lastUsedAt: Date | null
}

/** Returns whether all tokens that a user had at this time are revoked. */
export type IsRevoked = (user: string, issuedAt: Date) => boolean

/** A new token for the database, which adds the times. */
export interface NewApiToken extends Pick<ApiToken, 'id' | 'user' | 'name' | 'scopes'> {
  readonly hash: Buffer
  readonly expiresInDays: number | null
  readonly origin?: Origin | undefined
}

/** Stores API tokens. Every method throws DATABASE_UNAVAILABLE if the database does not answer. */
export interface ApiTokenStore {
  /** Stores a token, and deletes tokens that expired more than 30 days ago. */
  insert(token: NewApiToken): Promise<ApiToken>
  /** Returns the user's tokens, oldest first, including recently expired ones. */
  list(user: string): Promise<readonly ApiToken[]>
  /** Returns the token with this hash unless it has expired. */
  find(hash: Buffer): Promise<ApiToken | undefined>
  /** Deletes the user's token and notifies the other nodes. Returns false if there is no token with this id. */
  remove(user: string, id: string, origin?: Origin): Promise<boolean>
  /** Records a use of the token, at most once a minute. */
  touch(id: string): Promise<void>
}
