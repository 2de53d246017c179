import type { LiveConfig } from '../../config/live-config.ts'
import { AtelierError } from '../../errors.ts'
import { explainFailure } from '../openid/failures.ts'
import { KnownMetadata } from '../openid/known-metadata.ts'
import { ownOptions } from './own-side.ts'
import { metadataSource, type ProviderMetadata, readMetadata } from './provider-metadata.ts'
import { UnknownSignature, verifyResponse } from './response.ts'
import type { XmlElement } from './xml.ts'

/** How long the provider's metadata is used, and with it a certificate that the provider has withdrawn. */
const FRESH_MS = 60_000

export interface SamlProviderDeps {
  readonly live: Pick<LiveConfig, 'config'>
  /** Replaces `verifyResponse`, which blocks the thread of its caller. */
  readonly verify?: typeof verifyResponse
}

/**
 * The configured SAML identity provider. Every method throws SIGN_IN_UNAVAILABLE if the provider's metadata or Atelier's own
 * key cannot be used.
 */
export class SamlProvider {
  readonly #deps: SamlProviderDeps
  readonly #cache = new KnownMetadata(readMetadata)

  constructor(deps: SamlProviderDeps) {
    this.#deps = deps
  }

  /** Returns the metadata with which administrators register Atelier at the provider. It needs no provider yet. */
  async ownMetadata(): Promise<string> {
    return this.#explained(async () => {
      const { generateServiceProviderMetadata } = await import('./libraries.ts')
      const options = { ...ownOptions(this.#deps.live.config), wantAssertionsSigned: true }
      return generateServiceProviderMetadata(options)
    })
  }

  /**
   * Returns the provider's page with a request of this id, which also comes back as RelayState. With `mayChange`, the provider
   * asks for the password again, so that the user can choose another account.
   */
  async begin(requestId: string, { mayChange }: { readonly mayChange: boolean }): Promise<string> {
    return this.#explained(async () => {
      const { SAML } = await import('./libraries.ts')
      const { signInUrl, certificates } = await this.#metadata(0)
      const saml = new SAML({
        ...ownOptions(this.#deps.live.config),
        entryPoint: signInUrl,
        idpCert: [...certificates],
        generateUniqueId: () => requestId,
        forceAuthn: mayChange,
        // The library would demand a password, and providers then refuse users with a passkey or Kerberos.
        disableRequestedAuthnContext: true,
      })
      return saml.getAuthorizeUrlAsync(requestId, {})
    })
  }

  /** Returns the verified assertion of the response to a request. Throws SIGN_IN_FAILED. */
  async finish(
    requestId: string,
    response: string,
  ): Promise<{ readonly issuer: string; readonly assertion: XmlElement }> {
    const { live, verify = verifyResponse } = this.#deps
    const verifyWith = async (provider: ProviderMetadata) => ({
      issuer: provider.entityId,
      assertion: await verify(response, requestId, { config: live.config, provider }),
    })
    return this.#explained(async () => {
      const known = await this.#metadata(FRESH_MS)
      return verifyWith(known).catch(async (error: unknown) => {
        if (!(error instanceof UnknownSignature)) throw error
        // The provider may sign with a certificate that it has published just now.
        const current = await this.#metadata(0)
        if (current.certificates.every((each) => known.certificates.includes(each))) throw error
        return verifyWith(current)
      })
    })
  }

  /** Reads Atelier's own key and returns the provider's metadata, for a check. */
  async check(): Promise<ProviderMetadata> {
    return this.#explained(() => {
      ownOptions(this.#deps.live.config)
      return this.#metadata(0)
    })
  }

  async #explained<T>(attempt: () => Promise<T>): Promise<T> {
    try {
      return await attempt()
    } catch (error) {
      if (error instanceof AtelierError) throw error
      throw explainFailure(error, { openid_issuer: this.#deps.live.config.auth.saml_metadata_url })
    }
  }

  /** Returns the provider's metadata, at most `age` ms old. */
  async #metadata(age: number): Promise<ProviderMetadata> {
    return this.#cache.at(metadataSource(this.#deps.live.config.auth), age)
  }
}
