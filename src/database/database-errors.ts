import pg from 'pg'
import { AtelierError, systemCode } from '../errors.ts'

/**
 * SQLSTATEs (PostgreSQL manual, appendix A) of temporary problems and of problems that an
 * administrator can fix: no connection (08), authentication (28, 3D000), server starting or
 * stopping (57P), too many connections, out of memory, timeouts.
 */
const UNAVAILABLE = /^(08...|28...|3D000|57P0[1-5]|57014|53000|53200|53300|25P03|55P03|58...)$/

/** Messages without a code from `pg` and its pool when a connection is lost, closed or too slow. */
const CONNECTION_WORDS =
  /^(Connection terminated|timeout e|Query read timeout|Client (has|was) |Cannot use a pool|The server does not support SSL)/

/** The SQLSTATE of `atelier.require_access`. */
const ACCESS_ENDED = 'AT001'

export const WRITE_REFUSALS = ['read-only', 'disk-full'] as const

export type WriteRefusal = (typeof WRITE_REFUSALS)[number]

/** Returns why the server has refused a statement, if it would refuse other writes too. */
export function findWriteRefusal(error: unknown): WriteRefusal | undefined {
  const code = systemCode(error)
  if (code === '25006') return 'read-only'
  return code === '53100' ? 'disk-full' : undefined
}

/**
 * Converts an error to ACCOUNT_REFUSED, DISK_FULL or DATABASE_UNAVAILABLE with the original as its cause, or returns
 * it unchanged.
 */
export function databaseError(error: unknown): unknown {
  if (error instanceof AtelierError) return error
  const code = systemCode(error)
  if (code === ACCESS_ENDED) {
    const message = 'Your access ended during this request. Sign in again.'
    return new AtelierError('ACCOUNT_REFUSED', message, { cause: error })
  }
  const refusal = findWriteRefusal(error)
  if (refusal === 'read-only') {
    const message = "Atelier's database is read-only. If this lasts, please tell an administrator."
    return new AtelierError('DATABASE_UNAVAILABLE', message, { cause: error })
  }
  if (refusal === 'disk-full') {
    const message =
      "The disk of Atelier's database is full. An administrator must free some space there."
    return new AtelierError('DISK_FULL', message, { cause: error })
  }
  if (!isUnavailable(error, code)) return error
  return new AtelierError('DATABASE_UNAVAILABLE', undefined, { cause: error })
}

/** True if a statement, the wait for a lock or the wait for a connection took too long. */
export function isTimeout(error: unknown): boolean {
  if (error instanceof pg.DatabaseError) return error.code === '57014' || error.code === '55P03'
  return error instanceof Error && error.message.includes('timeout')
}

/** Formats a database error for the log, with code and message only. */
export function describeError(error: unknown): string {
  if (!(error instanceof Error)) return 'unknown error'
  return [systemCode(error), error.message].filter(Boolean).join(': ')
}

function isUnavailable(error: unknown, code: string | undefined): boolean {
  if (error instanceof pg.DatabaseError) return code !== undefined && UNAVAILABLE.test(code)
  // Other codes come from sockets, DNS or TLS, except ERR_INVALID…, which indicates a bug.
  if (code !== undefined) return !code.startsWith('ERR_INVALID')
  return error instanceof Error && CONNECTION_WORDS.test(error.message)
}
