import type { Origin } from '../../audit/audit-event.ts'

interface KeySource {
  derive(purpose: string): Buffer
}

/** The seeds from which a user's secrets are derived. */
export interface SecretSeeds {
  readonly seed: string
  /** The previous seed, while it is still used for signatures. */
  readonly before: string | null
}

export interface SecretStore {
  /** Returns the user's seeds, and creates one on first use. */
  of(user: string, origin?: Origin): Promise<SecretSeeds>
  /** Creates a new seed. The previous one stays valid for a day. */
  replace(user: string, origin?: Origin): Promise<SecretSeeds>
}

/**
 * Provides the secrets that sign each user's webhooks. They are derived from the cluster key and a
 * random seed in the database, so neither alone reveals them.
 */
export class WebhookSecrets {
  readonly #deps

  constructor(deps: { store: SecretStore; clusterKey: KeySource }) {
    this.#deps = deps
  }

  /**
   * Returns the user's secrets, 32 bytes each: the current one and, for a day after a replacement,
   * the previous one.
   */
  async of(user: string, origin?: Origin): Promise<readonly [Buffer, ...Buffer[]]> {
    return this.#derived(user, await this.#deps.store.of(user, origin))
  }

  async replace(user: string, origin?: Origin): Promise<readonly [Buffer, ...Buffer[]]> {
    return this.#derived(user, await this.#deps.store.replace(user, origin))
  }

  #derived(user: string, { seed, before }: SecretSeeds): readonly [Buffer, ...Buffer[]] {
    const secretOf = (from: string) =>
      this.#deps.clusterKey.derive(`webhooks ${JSON.stringify([user, from])}`)
    return before === null ? [secretOf(seed)] : [secretOf(seed), secretOf(before)]
  }
}
