import { z } from 'zod'
import { AtelierError } from '../../errors.ts'
import type { Precondition } from '../../sessions/sessions.ts'

/**
 * The query with which a client names the run of a session that it has seen. Nodes of release 0.5.0 ignore it, but they
 * would refuse an unknown field of a body.
 */
export const seenRunQuery = {
  run: z
    .string()
    .regex(/^\d{1,9}$/, 'must be a whole number')
    .optional()
    .describe(
      'The `run` that you have seen. If the session was started again since, nothing changes.',
    ),
}

/** Returns a precondition that throws STATE_CHANGED if the session has a later run than this one. */
export function requireRun(run: string | undefined): Precondition {
  return ({ epoch }) => {
    // The cache of this node may be behind the client. The change then fails to compare its version, and is retried.
    if (run === undefined || epoch <= Number(run)) return true
    const message = 'This session was started again since you saw it, so nothing was changed.'
    throw new AtelierError('STATE_CHANGED', message)
  }
}
