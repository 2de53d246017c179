import type { Origin } from '../audit/audit-event.ts'
import type { Config } from '../config.ts'
import { AtelierError } from '../errors.ts'

/** Stores which terms of use each user has accepted. Both methods throw DATABASE_UNAVAILABLE. */
export interface AcceptedTerms {
  versionOf(user: string): Promise<string | null>
  /** Returns false if the user had already accepted this version. */
  accept(user: string, version: string, origin?: Origin): Promise<boolean>
}

interface TermsDeps {
  readonly live: { readonly config: Pick<Config, 'site'> }
  readonly store: AcceptedTerms
}

/** The site's terms of use, which each user accepts once for each version. */
export class Terms {
  readonly #deps: TermsDeps

  constructor(deps: TermsDeps) {
    this.#deps = deps
  }

  /** Returns the present terms, and whether the user has accepted them; null if the site has none. */
  async of(user: string): Promise<{ version: string; text: string; accepted: boolean } | null> {
    const { config } = this.#deps.live
    const { terms: text, terms_version: version } = config.site
    if (text === undefined) return null
    return { version, text, accepted: (await this.#deps.store.versionOf(user)) === version }
  }

  /**
   * Returns false if the user had already accepted them. Throws VERSION_CONFLICT unless `version` is the present one, and
   * TERMS_NOT_ACCEPTED if a program tries to accept for its user.
   */
  async accept(user: string, version: string, origin: Origin | undefined): Promise<boolean> {
    const { terms, terms_version: present } = this.#deps.live.config.site
    if (terms === undefined || version !== present) {
      throw new AtelierError('VERSION_CONFLICT', 'The terms of use have changed. Read them again.')
    }
    if (origin?.means !== 'browser') throw new AtelierError('TERMS_NOT_ACCEPTED')
    return this.#deps.store.accept(user, version, origin)
  }

  /** Throws TERMS_NOT_ACCEPTED unless the user has accepted the present terms. */
  async require(user: string): Promise<void> {
    if ((await this.of(user))?.accepted === false) throw new AtelierError('TERMS_NOT_ACCEPTED')
  }
}
