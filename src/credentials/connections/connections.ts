import { setTimeout as delay } from 'node:timers/promises'
import type { Audit } from '../../audit/audit-event.ts'
import {
  codeGrant,
  endpointsOf,
  type OAuthAttempt,
  type OAuthTokens,
  requestTokens,
} from '../../auth/oauth/oauth-client.ts'
import type { CredentialTable } from '../../config/tables/credentials-table.ts'
import { AtelierError } from '../../errors.ts'
import type { Kept, KeptContent, KeptParts } from '../kept-credentials.ts'

/** The scopes with which Git can read and write. */
export const GIT_SCOPES: Readonly<Record<string, readonly string[]>> = {
  github: ['repo'],
  gitlab: ['write_repository'],
  gitea: ['write:repository'],
}

/** How often and how long a request waits for the renewal of another one, which may have died. */
const WAITS = { times: 175, ms: 200 }

/** The content of a connection. It names its service, so that a changed address gets no tokens of the earlier one. */
interface Connection extends OAuthTokens {
  readonly service: string
  readonly redirectUri: string
}

type Named = readonly [name: string, table: CredentialTable]

/** Keeps the OAuth tokens of users, and renews them on demand. Every method throws DATABASE_UNAVAILABLE and SERVICE_FAILED. */
export class Connections {
  readonly #parts: KeptParts & { readonly audit: Audit }

  constructor(parts: KeptParts & { readonly audit: Audit }) {
    this.#parts = parts
  }

  /** Exchanges the code with which the service has sent the user back. */
  async connect(user: string, [name, table]: Named, attempt: OAuthAttempt, code: string) {
    const tokens = await requestTokens(table, codeGrant(attempt, code))
    if (tokens === undefined) {
      throw new AtelierError('SERVICE_FAILED', `${name} has refused the code. Connect again.`)
    }
    const connection = { ...tokens, service: serviceOf(table), redirectUri: attempt.redirectUri }
    await this.#parts.store.put(user, name, await this.#contentOf(connection))
  }

  /** Returns an access token with at least half of its life left. Throws NOT_CONNECTED and CONNECTION_LAPSED. */
  async tokenOf(user: string, [name, table]: Named): Promise<string> {
    const { store, seal } = this.#parts
    for (let tries = 0; tries < WAITS.times; tries += 1) {
      const kept = await store.find(user, name)
      if (kept === undefined)
        throw new AtelierError('NOT_CONNECTED', advice(`You have not connected ${name}.`))
      const text = kept.sealed === null ? undefined : await seal.open(kept.sealed)
      const connection = text === undefined ? undefined : (JSON.parse(text) as Connection)
      if (
        connection?.service !== serviceOf(table) ||
        Number(kept.endsAt ?? Infinity) < Date.now()
      ) {
        throw new AtelierError(
          'CONNECTION_LAPSED',
          advice(`Your connection to ${name} has lapsed.`),
        )
      }
      if (kept.renewAt === null || kept.renewAt > new Date()) return connection.access_token
      // A refresh token may work only once, so only one request in the cluster uses it.
      const token = (await store.hold(kept))
        ? await this.#renew(kept, table, connection)
        : await delay(WAITS.ms)
      if (token !== undefined) return token
    }
    throw new AtelierError('SERVICE_FAILED', `The renewal of ${name} takes too long.`)
  }

  async #renew(kept: Kept, table: CredentialTable, old: Connection): Promise<string | undefined> {
    const { store, audit } = this.#parts
    const { refresh_token = '', redirectUri: redirect_uri } = old
    const grant = { grant_type: 'refresh_token', refresh_token, redirect_uri }
    const tokens = await requestTokens(table, grant).catch(async (error: unknown) => {
      await store.update(kept.id, kept)
      throw error
    })
    if (tokens === undefined) {
      await store.update(kept.id, { sealed: null, renewAt: null, endsAt: new Date() })
      audit.record({ action: 'credential.lapsed', user: kept.user, details: { name: kept.name } })
    } else await store.update(kept.id, await this.#contentOf({ ...old, ...tokens }))
    return tokens?.access_token
  }

  async #contentOf(connection: Connection): Promise<KeptContent> {
    const { expires_in: seconds, refresh_token: renews } = connection
    const after = (part: number) => (seconds ? new Date(Date.now() + seconds * 1000 * part) : null)
    const sealed = await this.#parts.seal.seal(JSON.stringify(connection))
    return { sealed, renewAt: renews ? after(0.5) : null, endsAt: renews ? null : after(1) }
  }
}

function serviceOf(table: CredentialTable): string {
  return `${endpointsOf(table).token} ${table.client_id}`
}

function advice(problem: string): string {
  return `${problem} Choose "Connect" on the page Settings of Atelier.`
}
