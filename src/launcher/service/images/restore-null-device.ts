import { chmodSync, chownSync, statSync } from 'node:fs'
import type { Log } from '../../../log.ts'

/** Returns /dev/null to root, because under 0.5.0 each start in an image gave it to the user. A failure is only logged. */
export function restoreNullDevice(log: Log, path = '/dev/null'): void {
  try {
    const { uid } = statSync(path)
    if (uid === 0) return
    chownSync(path, 0, 0)
    chmodSync(path, 0o666)
    log.warn({ path, uid }, 'A user owned the null device; it belongs to root again')
  } catch (error) {
    // In a user namespace, the device belongs to the host.
    log.debug({ err: error, path }, 'Cannot change the owner of the null device')
  }
}
