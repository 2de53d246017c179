import { keepBallast } from '../system/files/ballast.ts'
import { makeDataDirectory } from '../system/files/data-directory.ts'
import { dataLock } from './data-lock.ts'
import type { StartContext, Stops } from './start-context.ts'

/**
 * Locks the data directory, starts parts with `start`, and stops them in reverse order when the signal comes. If
 * `start` throws, it stops the parts and throws the same error.
 */
export async function runUntilStopped(
  { live, log, print, signal }: StartContext,
  start: (stops: Stops) => Promise<void>,
): Promise<void> {
  makeDataDirectory(live.config.data.directory)
  keepBallast(live.config.data.directory, log)
  const lock = dataLock(live.config)
  await lock.acquire()
  const stops: Stops = []
  try {
    await start(stops)
    if (!signal.aborted) {
      await new Promise((resolve) => signal.addEventListener('abort', resolve, { once: true }))
    }
    print('Stopping. Sessions keep running and are available again after the next start.')
  } finally {
    for (const stop of stops.reverse()) {
      await stop().catch((error: unknown) => log.error({ err: error }, 'a component did not stop'))
    }
    await lock.release()
  }
}
