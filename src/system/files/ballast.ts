import { execFileSync } from 'node:child_process'
import { existsSync, rmSync, statfsSync } from 'node:fs'
import { join } from 'node:path'
import type { Log } from '../../log.ts'

/** Enough for Postgres to recover and to begin a few files of its log, which have 16 MiB each. */
const BALLAST_BYTES = 96 * 2 ** 20
/** With less free space than this, a start uses the ballast. */
const MIN_FREE_BYTES = 48 * 2 ** 20
/** The ballast is only taken from this much free space. */
const AMPLE_BYTES = 3 * BALLAST_BYTES
const RENEW_EVERY_MS = 60_000

/**
 * Holds back some space in a file of `directory`, and frees it if the disk is full at a start. A database on that disk
 * can then start, so that people can sign in and delete files. It is not freed later, because the program that has
 * filled the disk would take this space too.
 */
export function keepBallast(directory: string, log: Log): void {
  const file = join(directory, 'ballast')
  const free = () => {
    const { bavail, bsize } = statfsSync(directory)
    return bavail * bsize
  }
  const renew = () => {
    try {
      if (existsSync(file) || free() < AMPLE_BYTES) return
      execFileSync('fallocate', ['--length', String(BALLAST_BYTES), file], { stdio: 'ignore' })
    } catch (error) {
      log.debug({ err: error, file }, 'cannot hold back space for a start on a full disk')
    }
  }
  if (existsSync(file) && free() < MIN_FREE_BYTES) {
    rmSync(file)
    log.warn({ directory }, 'the disk is full; freed the space that was held back for a start')
  }
  renew()
  setInterval(renew, RENEW_EVERY_MS).unref()
}
