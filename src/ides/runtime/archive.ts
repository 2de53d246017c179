// A job may wait in a queue while the nodes are upgraded, so later releases must keep what this file defines.
import { createHash } from 'node:crypto'

/** The files of a runtime as JSON: an object with the text for each path. */
export type RuntimeArchive = Buffer

/** The status of a session that waits for a runtime. The body is the id, and a PUT request delivers the archive. */
export const WANTS_RUNTIME = 424

/** Returns the name of a runtime's folder. */
export function runtimeId(archive: RuntimeArchive): string {
  return createHash('sha256').update(archive).digest('hex').slice(0, 32)
}
