import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import type { Log } from '../../../log.ts'
import { tryOr } from '../../../system/fallbacks.ts'
import { ownCommand } from '../../../system/own-command.ts'
import { type OpenSession, SESSION_FILE } from '../../../system/pam/job-login.ts'
import { hasService } from '../../../system/pam/service-files.ts'
import { Semaphore } from '../../../system/semaphore.ts'
import type { Login } from './job-command.ts'
import { bootId } from '../kit/processes.ts'

const AT_ONCE = 16
/** In ms. The program has its own, shorter limit. */
const CLOSE_LIMIT = 40_000

/** Decides whether jobs get PAM sessions, and closes these sessions. */
export class PamSessions {
  readonly #configured: Login
  readonly #log: Log
  readonly #semaphore = new Semaphore({ atOnce: AT_ONCE })
  #isMissed = false

  constructor({ login, log }: { login: Login; log: Log }) {
    this.#configured = login
    this.#log = log
  }

  /** How the next job switches to its account. There is no PAM session if the PAM service does not exist. */
  get login(): Login {
    const { pam } = this.#configured
    if (pam === undefined || hasService(pam.service)) return this.#configured
    if (!this.#isMissed) {
      this.#isMissed = true
      this.#log.warn(
        { service: pam.service },
        `The PAM service does not exist, so jobs start without a PAM session. To create it, run as root: ${ownCommand('pam install')}`,
      )
    }
    return { ...this.#configured, pam: undefined }
  }

  /** Closes the PAM session of a job without running processes, if it has one. Failures are only logged. */
  async close(directory: string): Promise<void> {
    const { pam } = this.#configured
    const session = openSession(directory)
    if (session === undefined || pam === undefined) return
    // All sessions of an earlier boot have ended, and their ids may be in use again.
    if (session.bootId !== bootId()) return
    const [program = '', ...args] = pam.program
    try {
      await this.#semaphore.take(() =>
        promisify(execFile)(program, [...args, 'close', directory], {
          env: {},
          timeout: CLOSE_LIMIT,
          killSignal: 'SIGKILL',
        }),
      )
    } catch (error) {
      this.#log.warn({ err: error, directory }, 'Cannot close the PAM session of a job')
    }
  }
}

function openSession(directory: string): OpenSession | undefined {
  return tryOr(() => JSON.parse(readFileSync(join(directory, SESSION_FILE), 'utf8')), undefined)
}
