import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { kill } from 'node:process'
import { setTimeout as delay } from 'node:timers/promises'
import { isLive, parseStat } from '../../../system/proc-stat.ts'

const CHECK_MS = 50
/** What the command lines of background jobs and of knitting contain. */
const BACKGROUND_JOB = /sourceWithProgress|rmarkdown::render/

/** The rsession that runs now. RStudio Server does not report it, so rsession.sh records it for both backends. */
export class RProcess {
  readonly #record: string

  /** `directory` is the private folder of the session. */
  constructor(directory: string) {
    this.#record = join(directory, 'rstudio', 'process')
  }

  isAlive(): boolean {
    return this.#pid() !== undefined
  }

  /** Returns whether a child of R runs a script or knits a document. */
  hasBackgroundJob(): boolean {
    const pid = this.#pid()
    return readdirSync('/proc').some((name) => {
      try {
        const isChild =
          /^\d/.test(name) && parseStat(readFileSync(`/proc/${name}/stat`, 'utf8'))?.parent === pid
        return isChild && BACKGROUND_JOB.test(readFileSync(`/proc/${name}/cmdline`, 'utf8'))
      } catch {
        return false
      }
    })
  }

  /** Sends a signal to R, and waits until R has ended. SIGTERM interrupts R's code and makes it save its workspace. */
  async end(signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    const pid = this.#pid()
    try {
      if (pid !== undefined) kill(pid, signal)
    } catch {
      // R has just ended.
    }
    while (this.isAlive()) await delay(CHECK_MS)
  }

  #pid(): number | undefined {
    try {
      const recorded = parseStat(readFileSync(this.#record, 'utf8'))
      const now = recorded && parseStat(readFileSync(`/proc/${recorded.pid}/stat`, 'utf8'))
      return now && isLive(now) && now.startTime === recorded?.startTime ? now.pid : undefined
    } catch {
      return undefined
    }
  }
}
