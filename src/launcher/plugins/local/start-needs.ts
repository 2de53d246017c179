import { execFile } from 'node:child_process'
import { accessSync, constants, statfsSync } from 'node:fs'
import { env as environment } from 'node:process'
import { errorMessage } from '../../../errors.ts'
import { runningTime } from '../../../system/running-time.ts'

/** Room for the files of a few jobs. */
const MIN_FREE_BYTES = 4 * 2 ** 20
const MIN_FREE_FILES = 100
/** How long the file server of the homes may be silent, in ms. */
const SILENT_MS = 10_000

/** Returns why jobs cannot keep their files in this folder, which is on a local disk; null if they can. */
export function diskProblem(folder: string): string | null {
  try {
    accessSync(folder, constants.W_OK)
    const { bavail, bsize, files, ffree } = statfsSync(folder)
    if (bavail * bsize < MIN_FREE_BYTES) return `The disk is full at ${folder}.`
    // Some file systems do not count files.
    return files > 0 && ffree < MIN_FREE_FILES ? `The disk has no free inodes at ${folder}.` : null
  } catch (error) {
    return `The Launcher cannot write to ${folder} (${errorMessage(error)}).`
  }
}

/** Checks the marker of mounted homes in another process, because a call of node:fs would hang on a dead mount. */
export class HomesCheck {
  readonly #marker: string
  readonly #now: () => number
  #problem: string | null = null
  /** When the check began that has not ended yet. */
  #runningSince: number | undefined

  constructor(marker: string, now = runningTime) {
    this.#marker = marker
    this.#now = now
  }

  /** Returns the problem that the last check has found, or null, and begins the next check. Never waits. */
  problem(): string | null {
    if (this.#runningSince === undefined) this.#begin()
    else if (this.#now() - this.#runningSince > SILENT_MS) {
      this.#problem = `The home directories do not respond at ${this.#marker}.`
    }
    return this.#problem
  }

  #begin(): void {
    const env = { PATH: environment['PATH'], LC_ALL: 'C' }
    // A check may hang on a mount that an administrator has replaced since.
    const options = { env, cwd: '/', timeout: 3 * SILENT_MS, killSignal: 'SIGKILL' } as const
    // With -f, NFS asks its server instead of its cache.
    execFile('stat', ['-f', '--', this.#marker], options, (error, _, stderr) => {
      this.#runningSince = undefined
      // A check that was killed or could not run proves nothing.
      if (error === null || stderr !== '') this.#problem = markerProblem(this.#marker, stderr)
    })
    this.#runningSince = this.#now()
  }
}

/** Returns what the error output of stat(1) says about the homes; null if they are mounted. */
export function markerProblem(marker: string, stderr: string): string | null {
  const cause = stderr.trim().split(': ').at(-1)
  // With root squash, a file server may refuse root what it allows users.
  if (cause === '' || cause === 'Permission denied') return null
  return cause === 'No such file or directory'
    ? `The home directories are not mounted: ${marker} is missing.`
    : `The home directories cannot be read at ${marker}: ${cause}.`
}
