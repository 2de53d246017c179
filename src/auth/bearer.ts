import { createHash, randomBytes, timingSafeEqual } from 'node:crypto'

// A fixed prefix lets secret scanners recognize published tokens.
const PREFIX = 'atl_'
const RANDOM_BYTES = 32
const TOKEN = /^atl_[A-Za-z0-9_-]{43}$/
const SESSION_TOKEN = /^atl_session\.([a-z0-9]{1,64})\.([1-9]\d{0,8})\.([A-Za-z0-9_-]{43})$/
const BEARER = /^bearer +(\S+)$/i
const OUR_BEARER = /^bearer\s+atl_/i

/** Returns a new API token: `atl_` and 256 random bits in base64url. */
export function newBearerToken(): string {
  return PREFIX + randomBytes(RANDOM_BYTES).toString('base64url')
}

/**
 * Returns the SHA-256 of a token, which is stored and searched. It needs no salt, because 256 random bits cannot be
 * guessed.
 */
export function bearerTokenHash(token: string): Buffer {
  return createHash('sha256').update(token).digest()
}

/** Returns the beginning of the hash of a token, by which the audit log names it. */
export function tokenFingerprint(token: string): string {
  return bearerTokenHash(token).toString('hex').slice(0, 12)
}

/** Returns the API token in an Authorization header (RFC 6750, 2.1), or undefined if there is none. */
export function readBearer(authorization: string): string | undefined {
  const token = BEARER.exec(authorization.trim())?.[1]
  return token !== undefined && TOKEN.test(token) ? token : undefined
}

/** Compares the bearer token in an Authorization header with this secret, in constant time. */
export function isBearerOf(authorization: string, secret: string): boolean {
  const token = BEARER.exec(authorization.trim())?.[1]
  return token !== undefined && timingSafeEqual(bearerTokenHash(token), bearerTokenHash(secret))
}

/**
 * Returns the claims of a session's token in an Authorization header, without verifying them. Undefined for any other
 * header.
 */
export function readSessionBearer(
  authorization: string,
): { readonly id: string; readonly epoch: number; readonly signature: Buffer } | undefined {
  const token = BEARER.exec(authorization.trim())?.[1] ?? ''
  const [, id, epoch, signature] = SESSION_TOKEN.exec(token) ?? []
  if (id === undefined || signature === undefined) return undefined
  return { id, epoch: Number(epoch), signature: Buffer.from(signature, 'base64url') }
}

/** Returns whether an Authorization header has a bearer token, ours or another. */
export function isBearer(authorization: string): boolean {
  return /^bearer(?: |$)/i.test(authorization.trim())
}

/**
 * Returns whether an Authorization header is meant for our API, even if it is invalid. Such a header must never reach
 * other programs.
 */
export function isOurBearer(authorization: string): boolean {
  return OUR_BEARER.test(authorization.trim())
}
