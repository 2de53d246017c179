import { setTimeout as delay } from 'node:timers/promises'
import { AtelierError } from '../errors.ts'
import type { Log } from '../log.ts'
import { connectDatabase, type Database } from './connect.ts'
import { describeError } from './database-errors.ts'

const RETRY_MS = 500

/**
 * Connects to a database, and waits if it does not respond yet. Logs each new reason. Throws all
 * other errors, and the reason of `signal`.
 */
export async function awaitDatabase({
  signal,
  onWait,
  source,
  ...options
}: {
  /** Returns the URL, whose password may change during the wait. */
  readonly source: () => string
  readonly applicationName: string
  readonly log: Log
  readonly signal: AbortSignal
  /** Called with each new reason to wait. */
  readonly onWait?: (reason: string) => void
}): Promise<Database> {
  let reported: string | undefined
  for (;;) {
    try {
      return await connectDatabase({ ...options, source: source() })
    } catch (error) {
      if (!(error instanceof AtelierError) || error.code !== 'DATABASE_UNAVAILABLE') throw error
      if (signal.aborted) throw error
      const reason = describeError(error.cause)
      if (reason !== reported) {
        options.log.warn({ reason }, 'waiting for the database, which does not respond yet')
        onWait?.(reason)
        reported = reason
      }
      await delay(RETRY_MS, undefined, { signal })
    }
  }
}
