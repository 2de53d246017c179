import { createHash } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import type { Origin } from '../../audit/audit-event.ts'
import type { Audit } from '../../audit/audit-event.ts'
import {
  codeGrant,
  endpointsOf,
  type OAuthAttempt,
  type OAuthTokens,
  requestTokens,
  revokeTokens,
} from '../../auth/oauth/oauth-client.ts'
import type { CredentialTable } from '../../config/tables/credentials-table.ts'
import { AtelierError, errorMessage } from '../../errors.ts'
import type { Kept, KeptContent, KeptDeps } from '../kept-credentials.ts'
import type { Log } from '../../log.ts'
import type { Task } from '../../system/task.ts'
import { renewalTimes } from './renewal-times.ts'

/** The scopes with which Git can read and write. */
export const GIT_SCOPES: Readonly<Record<string, readonly string[]>> = {
  github: ['repo', 'workflow'],
  gitlab: ['write_repository'],
  gitea: ['write:repository'],
}

/** How often and how long a request waits for the renewal of another one, which may have died. */
const WAITS = { times: 175, ms: 200 }
/** How long a renewal may take: nearly all of its hold, because a lost answer costs the connection. */
const RENEWAL_SECONDS = 25
/** When the task tries a failed renewal again. */
const RETRY_MS = 600_000

/** The content of a connection. It names its service, so that a changed address gets no tokens of the earlier one. */
interface Connection extends OAuthTokens {
  readonly service: string
  readonly redirectUri: string
  /** When the tokens arrived, in ms since 1970. Release 0.3.0 does not store it. */
  readonly receivedAt?: number
}

type Named = readonly [name: string, table: CredentialTable]

interface ConnectionsDeps extends KeptDeps {
  /** Returns the configured OAuth services. */
  readonly services: () => readonly Named[]
  readonly audit: Audit
  readonly log: Pick<Log, 'warn'>
}

/** Keeps the OAuth tokens of users, and renews them. Every method throws DATABASE_UNAVAILABLE and SERVICE_FAILED. */
export class Connections implements Task {
  readonly name = 'keep-connections-alive'
  readonly period = 10_000
  readonly #deps: ConnectionsDeps

  constructor(deps: ConnectionsDeps) {
    this.#deps = deps
  }

  /** Exchanges the code with which the service has sent the user back. */
  async connect(
    user: string,
    [name, table]: Named,
    attempt: OAuthAttempt,
    code: string,
    origin?: Origin,
  ) {
    const tokens = await requestTokens(table, codeGrant(attempt, code))
    if (tokens === undefined) {
      throw new AtelierError('SERVICE_FAILED', `${name} has refused the code. Connect again.`)
    }
    const connection = { ...tokens, service: serviceOf(table), redirectUri: attempt.redirectUri }
    await this.#deps.store.put(user, name, await this.#contentOf(connection), origin)
  }

  /** Revokes the tokens of a connection that was just removed. */
  async revoke(kept: Kept): Promise<void> {
    const [, table] = this.#deps.services().find(([name]) => name === kept.name) ?? []
    const connection = table && (await this.#open(kept, table))
    if (table === undefined || connection === undefined) return
    await revokeTokens(table, connection).catch((error: unknown) => {
      const message = `Atelier has deleted your tokens, but could not revoke them: ${errorMessage(error)} Revoke the access in your settings at the service.`
      throw new AtelierError('SERVICE_FAILED', message)
    })
  }

  /**
   * Returns an access token. `refused` has the first 8 digits of the SHA-256 of a token that the service has just refused.
   * Throws NOT_CONNECTED and CONNECTION_LAPSED.
   */
  async tokenOf(user: string, [name, table]: Named, refused?: string): Promise<string> {
    const { store } = this.#deps
    for (let tries = 0; tries < WAITS.times; tries += 1) {
      const kept = await store.find(user, name)
      if (kept === undefined)
        throw new AtelierError('NOT_CONNECTED', advice(`You have not connected ${name}.`))
      const connection = await this.#open(kept, table)
      if (connection === undefined || Number(kept.endsAt ?? Infinity) < Date.now()) {
        throw new AtelierError(
          'CONNECTION_LAPSED',
          advice(`Your connection to ${name} has lapsed.`),
        )
      }
      const { access_token: current, receivedAt = 0, expires_in: life = 0 } = connection
      const isRefused = createHash('sha256').update(current).digest('hex').slice(0, 8) === refused
      if (!isRefused && Number(kept.renewAt ?? Infinity) > Date.now()) return current
      try {
        // A refresh token may work only once, so only one request in the cluster uses it.
        const token = (await store.hold(kept))
          ? await this.#renew(kept, table, connection)
          : await delay(WAITS.ms)
        if (token !== undefined) return token
      } catch (error) {
        if (isRefused || receivedAt + life * 1000 <= Date.now()) throw error
        return current
      }
    }
    throw new AtelierError('SERVICE_FAILED', `The renewal of ${name} takes too long.`)
  }

  /** Renews the connections that no run has used for a while. */
  async run(signal: AbortSignal): Promise<void> {
    const { store, services, log } = this.#deps
    for (const [name, table] of services()) {
      for (const kept of await store.unused(name)) {
        if (signal.aborted) return
        if (!(await store.hold(kept))) continue
        const connection = await this.#open(kept, table)
        const renewal = connection ? this.#renew(kept, table, connection) : this.#postpone(kept)
        await renewal.catch((err: unknown) => log.warn({ err, name }, 'cannot renew a connection'))
      }
    }
  }

  /** Returns the content of a connection; undefined if it has lapsed or belongs to another service. */
  async #open({ sealed }: Kept, table: CredentialTable): Promise<Connection | undefined> {
    const text = sealed === null ? undefined : await this.#deps.seal.open(sealed)
    const connection = text === undefined ? undefined : (JSON.parse(text) as Connection)
    return connection?.service === serviceOf(table) ? connection : undefined
  }

  /** Replaces the tokens of a held connection, and returns the access token; undefined if the connection has lapsed. */
  async #renew(kept: Kept, table: CredentialTable, old: Connection): Promise<string | undefined> {
    const { store, audit } = this.#deps
    const { refresh_token = '', redirectUri: redirect_uri } = old
    const grant = { grant_type: 'refresh_token', refresh_token, redirect_uri }
    const request = refresh_token === '' ? undefined : requestTokens(table, grant, RENEWAL_SECONDS)
    const tokens = await request?.catch(async (error: unknown) => {
      await this.#postpone(kept)
      throw error
    })
    if (tokens === undefined) {
      await store.update(kept.id, { sealed: null, renewAt: null, endsAt: new Date() })
      audit.record({ action: 'credential.lapsed', user: kept.user, details: { name: kept.name } })
    } else await store.update(kept.id, await this.#contentOf({ ...old, ...tokens }))
    return tokens?.access_token
  }

  async #postpone(kept: Kept): Promise<void> {
    await this.#deps.store.update(kept.id, {
      ...kept,
      keepAliveAt: new Date(Date.now() + RETRY_MS),
    })
  }

  async #contentOf(connection: Connection): Promise<KeptContent> {
    const receivedAt = Date.now()
    const sealed = await this.#deps.seal.seal(JSON.stringify({ ...connection, receivedAt }))
    return { sealed, ...renewalTimes(connection, receivedAt) }
  }
}

function serviceOf(table: CredentialTable): string {
  return `${endpointsOf(table).token} ${table.client_id}`
}

function advice(problem: string): string {
  return `${problem} Choose "Connect" on the page Settings of Atelier.`
}
