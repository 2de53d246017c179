import { errorMessage } from '../errors.ts'
import type { Log } from '../log.ts'
import {
  type CertificateFiles,
  type CertificatePair,
  overdue,
  readCertificatePair,
} from './certificate-pair.ts'

const CHECK_MS = 10_000

/**
 * Provides the current certificate and reloads it when its files change. If the new files are
 * invalid, it logs that once and keeps the old certificate.
 */
export class LiveCertificate {
  readonly #deps
  readonly #listeners: ((pair: CertificatePair) => void)[] = []
  #pair: CertificatePair
  #timer: NodeJS.Timeout | undefined
  /** The problem found by the last check, and whether it was logged. */
  #problem: { readonly why: string; readonly logged: boolean } | undefined

  /** `pair` is the initial content of the files. */
  constructor(deps: {
    readonly files: CertificateFiles
    readonly pair: CertificatePair
    readonly log: Log
  }) {
    this.#deps = deps
    this.#pair = deps.pair
  }

  get pair(): CertificatePair {
    return this.#pair
  }

  /** When the certificate in use expires. */
  get expiresAt(): Date {
    return this.#pair.expiresAt
  }

  /** Calls `listener` with each new pair. */
  onChange(listener: (pair: CertificatePair) => void): void {
    this.#listeners.push(listener)
  }

  start(): void {
    this.#logExpired()
    this.#timer = setInterval(() => this.check(), CHECK_MS).unref()
  }

  stop(): void {
    clearInterval(this.#timer)
  }

  /**
   * Loads the files if they have changed. A problem is logged when two checks in a row find it,
   * because the key may be replaced a moment before its certificate. If the check was `requested` for,
   * it is logged at once.
   */
  check({ requested = false }: { readonly requested?: boolean } = {}): void {
    try {
      const pair = readCertificatePair(this.#deps.files)
      this.#problem = undefined
      if (pair.cert === this.#pair.cert && pair.key === this.#pair.key) return
      this.#pair = pair
    } catch (error) {
      return this.#report(errorMessage(error), requested)
    }
    for (const listener of this.#listeners) listener(this.#pair)
    this.#deps.log.info({ expiresAt: this.#pair.expiresAt }, 'loaded a new certificate')
    this.#logExpired()
  }

  #report(why: string, requested: boolean): void {
    const before = this.#problem?.why === why ? this.#problem : undefined
    const isTime = before !== undefined || requested
    if (isTime && before?.logged !== true) {
      this.#deps.log.error({ why }, 'cannot use the new certificate; keeping the old one')
    }
    this.#problem = { why, logged: isTime }
  }

  #logExpired(): void {
    const why = overdue(this.#pair, this.#deps.files)
    if (why !== undefined) this.#deps.log.error({ why }, 'the certificate has expired')
  }
}
